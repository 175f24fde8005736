package fluxtest

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"net/http"
	"net/http/cgi"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"time"

	"sigs.k8s.io/yaml"
)

// originHost is the address of all sources. It is free in the controllers' network namespace. celgate uses a mirror.
const originHost = "127.0.0.1:5000"

const manifestType = "application/vnd.oci.image.manifest.v1+json"

// origin is the git server, the chart repository and the OCI registry of a case.
type origin struct {
	dir string
	// contents are by URL path, and tags by repository.
	contents map[string][]byte
	tags     map[string][]string
}

func newOrigin(tc *testCase) *origin {
	o := &origin{dir: tc.dir, contents: map[string][]byte{"/v2/": []byte("{}")}, tags: map[string][]string{}}
	for _, dir := range glob(tc.dir, "artifacts/*/*") {
		o.push("artifacts/"+filepath.Base(filepath.Dir(dir)), filepath.Base(dir), "application/vnd.cncf.flux.config.v1+json", []byte("{}"),
			"application/vnd.cncf.flux.content.v1.tar+gzip", pack(dir, "", nil))
	}
	var charts map[string]map[string]string
	for _, file := range glob(tc.dir, "charts.yaml") {
		check(yaml.Unmarshal(must(os.ReadFile(file)), &charts))
	}
	index := map[string][]any{}
	for dir, versions := range charts {
		for tag, version := range versions {
			name, entry := o.publishChart(filepath.Join(tc.repository, dir), tag, version)
			index[name] = append(index[name], entry)
		}
	}
	o.contents["/charts/index.yaml"] = must(yaml.Marshal(map[string]any{"apiVersion": "v1", "entries": index}))
	return o
}

// publishChart returns the chart's entry for the index.
func (o *origin) publishChart(dir, tag, version string) (name string, metadata map[string]any) {
	check(yaml.Unmarshal(must(os.ReadFile(filepath.Join(dir, "Chart.yaml"))), &metadata))
	metadata["version"] = version
	name = metadata["name"].(string)
	config := must(json.Marshal(metadata))
	archive := pack(dir, name, map[string][]byte{"Chart.yaml": config})
	o.push("charts/"+name, tag, "application/vnd.cncf.helm.config.v1+json", config, "application/vnd.cncf.helm.chart.content.v1.tar+gzip", archive)
	file := name + "-" + tag + ".tgz"
	o.contents["/charts/"+file] = archive
	metadata["urls"] = []string{file}
	return name, metadata
}

func (o *origin) push(repository, tag, configType string, config []byte, layerType string, layer []byte) {
	prefix := "/v2/" + repository
	blob := func(mediaType string, content []byte) any {
		o.contents[prefix+"/blobs/"+digestOf(content)] = content
		return map[string]any{"mediaType": mediaType, "digest": digestOf(content), "size": len(content)}
	}
	manifest := must(json.Marshal(map[string]any{
		"schemaVersion": 2, "mediaType": manifestType, "config": blob(configType, config), "layers": []any{blob(layerType, layer)},
	}))
	o.contents[prefix+"/manifests/"+tag] = manifest
	o.contents[prefix+"/manifests/"+digestOf(manifest)] = manifest
	o.tags[repository] = append(o.tags[repository], tag)
	o.contents[prefix+"/tags/list"] = must(json.Marshal(map[string]any{"tags": o.tags[repository]}))
}

func (o *origin) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if strings.HasPrefix(r.URL.Path, "/git/") {
		env := []string{"GIT_PROJECT_ROOT=" + o.dir, "GIT_HTTP_EXPORT_ALL=1"}
		(&cgi.Handler{Path: must(exec.LookPath("git")), Args: []string{"http-backend"}, Env: env, Stderr: io.Discard}).ServeHTTP(w, r)
		return
	}
	content, found := o.contents[r.URL.Path]
	if !found {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", manifestType)
	w.Header().Set("Docker-Content-Digest", digestOf(content))
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(content))
}

func digestOf(content []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(content)) }

// pack returns a .tgz of a directory, in which some files are replaced.
func pack(dir, prefix string, replaced map[string][]byte) []byte {
	var archive bytes.Buffer
	writer := tar.NewWriter(&archive)
	check(fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, isReplaced := replaced[name]
		if !isReplaced {
			content = must(os.ReadFile(filepath.Join(dir, name)))
		}
		check(writer.WriteHeader(&tar.Header{Name: path.Join(prefix, name), Mode: 0o644, Size: int64(len(content))}))
		_, err = writer.Write(content)
		return err
	}))
	check(writer.Close())
	return storedGzip(archive.Bytes())
}

// storedGzip writes one uncompressed block, of less than 64 KiB. Digests are recorded, and the output of compress/gzip may
// change between versions of Go.
func storedGzip(content []byte) []byte {
	packed := []byte{0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff, 1}
	for _, part := range []any{uint16(len(content)), ^uint16(len(content)), content, crc32.ChecksumIEEE(content), uint32(len(content))} {
		packed = must(binary.Append(packed, binary.LittleEndian, part))
	}
	return packed
}
