package helmtest

import (
	"cmp"
	"net/http"
	"os"
	"path"
	"slices"
	"strings"
)

// history is what the tools have done with a pair.
type history struct {
	// Export has the objects that precede the first commit.
	Export []*object
	// Fates has the objects of both commits, by URL path.
	Fates map[string]*fate
	// Methods has the format and the apply method of each command of the second commit.
	Methods []string
	// Refusals are the errors of the tools that do not come from the server.
	Refusals []string
	// Stopped are the commands in which Helm has failed.
	Stopped []command
}

// fate is what the second commit does to an object on the real server.
type fate struct {
	trace
	// Before is nil if the first commit has left no such object.
	Before *object
	// OldDenial is the first commit's finding. CopyDenial is why the server would not create the object after the second.
	OldDenial, CopyDenial string
	// Deployer is the last command that has dealt with the object.
	Deployer command
	// IsDeclared is true if the second commit has the object.
	IsDeclared bool
}

func (f *fate) after() *object { return cmp.Or(f.Written, f.Before) }

func (c *cluster) startForPairs(dir string) {
	c.start(dir, serverPolicies(), "no-legacy")
	waitFor("the mutating policies", func() bool {
		probe, err := c.send("history", http.MethodPost, "/apis/apps/v1/namespaces/default/deployments?dryRun=All", parseObjects(deployment("a", "a", "", ""))[0])
		return err == nil && specField(probe, "revisionHistoryLimit") == 3.0
	})
}

// pairRecorder deploys a pair.
type pairRecorder struct {
	*recorder
	*pair
	history
	dir string
}

// recordPair deploys both commits from dir, and leaves the cluster as it was.
func (c *cluster) recordPair(p *pair, dir string) *history {
	r := &pairRecorder{recorder: newRecorder(c), pair: p, dir: dir}
	defer func() {
		for _, name := range p.namespaces {
			c.removeReleases(name)
		}
		c.removeAll(r.created)
	}()
	r.Export = []*object{c.get(serviceRange)}
	for _, name := range p.namespaces {
		stored := must(c.send(exemptUser, http.MethodPost, "/api/v1/namespaces", parseObjects(namespace(name, ""))[0]))
		r.Export = append(r.Export, stored)
		r.written(pathOf(stored), stored, true)
	}
	p.old.write(dir)
	r.deployOld()
	check(os.RemoveAll(dir))
	p.new.write(dir)
	r.deployNew()
	for _, f := range r.Fates {
		f.CopyDenial = r.denialOfCopy(p.new.user, f.after())
	}
	return &r.history
}

// deployOld ignores validating policies, as objects may be older than those.
func (r *pairRecorder) deployOld() {
	r.user = r.old.mutatedUser
	r.Fates = map[string]*fate{}
	for _, command := range r.old.commands {
		clear(r.traces)
		message := r.deploy(command)
		if command.Format == chartFormat && message != "" {
			panic("helm cannot install the first commit: " + message)
		}
		if unknownKind.MatchString(message) { // kubectl cannot create a CRD and its objects in one run
			r.deploy(command)
		}
		for path, t := range r.traces {
			f := &fate{Before: r.get(path), Deployer: command}
			f.OldDenial = cmp.Or(t.Denial, r.denialOfCopy(r.old.user, f.Before))
			r.Fates[path] = f
		}
	}
}

// deployNew leaves out the deployments whose inputs are the same.
func (r *pairRecorder) deployNew() {
	r.user = r.new.user
	for _, next := range r.new.commands {
		isSame := func(other command) bool { return other.inputs == next.inputs }
		if slices.ContainsFunc(r.old.commands, isSame) {
			for _, f := range r.Fates {
				if isSame(f.Deployer) {
					f.IsDeclared = true
				}
			}
			continue
		}
		r.Methods = append(r.Methods, next.Format+" "+next.Method)
		clear(r.traces)
		message := r.deploy(next)
		isExplained := false
		for path, t := range r.traces {
			f := cmp.Or(r.Fates[path], &fate{})
			f.trace = *t
			f.Deployer = next
			f.IsDeclared = true
			r.Fates[path] = f
			isExplained = isExplained || t.Denial != ""
		}
		if message != "" && !isExplained {
			r.Refusals = append(r.Refusals, message)
		}
		if next.Format == chartFormat {
			r.finishRelease(next, message)
		}
	}
}

// finishRelease corrects IsDeclared: Helm reads the objects that it keeps or deletes, and ignores crds/ in an upgrade.
func (r *pairRecorder) finishRelease(release command, message string) {
	for path, f := range r.Fates {
		if r.traces[path] != nil || release.declares(path) {
			f.IsDeclared = release.declares(path)
		}
	}
	if message != "" {
		r.Stopped = append(r.Stopped, release)
	}
}

// declares reports whether a chart has the object with a URL path.
func (c command) declares(urlPath string) bool {
	_, rest, _ := strings.Cut(path.Dir(urlPath), "/namespaces/")
	return (rest == "" || path.Dir(rest) == c.Namespace) && slices.Contains(c.Names, path.Base(urlPath))
}

// deploy returns the tool's error message, or "".
func (r *pairRecorder) deploy(command command) string {
	defer func() {
		for _, o := range r.Export { // tools read namespaces
			delete(r.traces, pathOf(o))
		}
	}()
	if command.Format == chartFormat {
		return r.helm(r.dir, command.args)
	}
	if result := r.runTool(os.Getenv("CELGATE_KUBECTL"), r.dir, command.args); result.status != 0 {
		return result.stderr
	}
	return ""
}

// denialOfCopy returns why the server would not create an existing object today, or "". Only two kinds have rules that change.
func (r *pairRecorder) denialOfCopy(user string, o *object) string {
	if o == nil || o.GetKind() != "ConfigMap" && o.GetKind() != "Widget" {
		return ""
	}
	o = o.DeepCopy()
	o.SetResourceVersion("")
	if _, err := r.send(user, http.MethodPost, collectionOf(o)+"?dryRun=All", o); err != nil && !strings.HasSuffix(err.Error(), "already exists") {
		return err.Error()
	}
	return ""
}
