package argotest

import (
	"encoding/json"
	"os"
	"os/exec"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
)

// result is an element of celgate's JSON output.
type result struct {
	Kind, Namespace, Name, Decision, Cause, Message, Phase string
	Existing                                               bool
	Warnings                                               []string
	Chain                                                  []struct{ Name string }
	Effect                                                 struct{ Type, Reason string }
}

func (r result) application() string {
	if len(r.Chain) == 0 {
		return "root"
	}
	return r.Chain[len(r.Chain)-1].Name
}

// isHypothetical reports whether a denial is about a new cluster, and not about the sync.
func (r result) isHypothetical() bool {
	return strings.HasPrefix(r.Effect.Reason, "it could not be created again")
}

// report is what celgate says about a pair. Its maps are by ID.
type report struct {
	status  int
	results map[string]result
	stored  map[string]*object
	// unchecked has the objects that are listed under "Not checked".
	unchecked map[string]bool
}

func (c *comparison) runCelgate() {
	c.run("git", "init")
	c.run("git", "remote", "add", "origin", repositoryURL)
	for _, version := range []*commit{c.old, c.new} {
		c.run("git", "rm", "-r", "--ignore-unmatch", ".")
		writeFiles(c.dir, version.files)
		c.run("git", "add", ".")
		c.run("git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--allow-empty", "--message=Deploy")
	}
	c.report = report{results: map[string]result{}, stored: map[string]*object{}, unchecked: map[string]bool{}}
	text, status := c.run(os.Getenv("CELGATE_COMMAND"), "check", "--base=HEAD~", "--output=json", ".")
	c.status = status
	var output struct {
		Results []result
		Summary struct {
			Unchecked []struct{ What, Message string }
		}
	}
	if err := json.Unmarshal([]byte(text), &output); err != nil {
		c.Fatalf("celgate exits with %d, and has no JSON output: %s", status, err)
	}
	for _, r := range output.Results {
		id := id(r.Kind, r.Namespace, r.Name)
		if first, ok := c.results[id]; ok {
			c.Errorf("%s is both %s and %s", id, first.Effect.Type, r.Effect.Type)
		}
		c.results[id] = r
		if r.Effect.Type == "unknown" || r.Cause != "" {
			c.unchecked[id] = true
		}
	}
	for _, u := range output.Summary.Unchecked {
		if u.What == "contents" {
			c.Errorf("an Application is not built: %s", u.Message)
		}
	}
	text, _ = c.run(os.Getenv("CELGATE_COMMAND"), "check", "--base=HEAD~", "--output=yaml", ".")
	for _, o := range must(storedtest.Parse(text)) {
		removeState(o)
		c.stored[idOf(o)] = o
	}
}

// run returns the output and the exit status of a program. A status of git must be 0.
func (c *comparison) run(program string, args ...string) (string, int) {
	command := exec.Command(program, args...)
	command.Dir = c.dir
	command.Env = []string{"HOME=" + c.dir, "PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1", "GOGC=1000"}
	var stderr strings.Builder
	command.Stderr = &stderr
	output, err := command.Output()
	status := command.ProcessState.ExitCode()
	if err != nil && (program == "git" || status < 0) {
		c.Fatalf("%s: %s\n%s", command, err, &stderr)
	}
	return string(output), status
}
