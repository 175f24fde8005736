// Package cause names the reasons for which something gets no verdict. The names appear in JSON output and in the
// exceptions of celgate.yaml, so they never change.
package cause

// Cause is why an object, a file or a build is not checked.
type Cause string

// The causes.
const (
	NotRendered     Cause = "not-rendered"
	NeedsDownload   Cause = "needs-download"
	NeedsPlugin     Cause = "needs-plugin"
	NeedsHelm       Cause = "needs-helm"
	BuildFailed     Cause = "build-failed"
	OtherEngine     Cause = "other-engine"
	Helmfile        Cause = "helmfile"
	NoCRD           Cause = "no-crd"
	SkippedKind     Cause = "skipped-kind"
	UnknownKind     Cause = "unknown-kind"
	UnknownObject   Cause = "unknown-object"
	UnknownVariable Cause = "unknown-variable"
	UnknownBase     Cause = "unknown-base"
	Race            Cause = "race"
	Encrypted       Cause = "encrypted"
	Unreadable      Cause = "unreadable"
	Unlisted        Cause = "unlisted"
	Undeployed      Cause = "undeployed"
	Unused          Cause = "unused"
	Symlink         Cause = "symlink"
	Other           Cause = "other"
)

// The names of probable mistakes, which exceptions use like causes.
const (
	IgnoredValue    Cause = "ignored-value"
	BrokenReference Cause = "broken-reference"
	FieldConflict   Cause = "field-conflict"
)

// Mistakes describes them. Each text is a sentence without its period.
var Mistakes = []Description{
	{IgnoredValue, "A Helm value has no effect", "Correct its key, or remove it"},
	{BrokenReference, "An object requires something that is missing", "Correct the name, or keep what it names"},
	{FieldConflict, "A controller takes a field from Helm", "Leave the field out"},
}

// Description explains a cause to users.
type Description struct {
	Cause Cause
	// Text completes "not checked, as …". Advice is a sentence without its period.
	Text, Advice string
}

// All describes the causes, in the order of a summary.
var All = []Description{
	{NotRendered, "celgate does not render the source", "Check the whole repository if it has the source. Otherwise pipe the rendered objects into `celgate check -`"},
	{NeedsDownload, "a download is needed", "Run `celgate pull`"},
	{NeedsPlugin, "a plugin of kustomize is needed", "Allow it with --enable-plugins"},
	{NeedsHelm, "helm is not in PATH", "Install helm"},
	{BuildFailed, "the build fails", "Correct the files, or exclude them"},
	{OtherEngine, "celgate does not evaluate the policies of Kyverno and Gatekeeper", "Pipe `celgate check -o yaml` into `kyverno apply` or `gator test`"},
	{Helmfile, "celgate does not render what helmfile deploys", "Pipe `helmfile template` into `celgate check -`"},
	{NoCRD, "the CRD is unknown", "Add it with --with or a snapshot"},
	{SkippedKind, "the kind is skipped", "Remove it from --skip-kind or skipKinds"},
	{UnknownKind, "the server has no such kind or version", "Correct apiVersion or kind"},
	{UnknownObject, "the verdict depends on an unknown object", "Add it with --with or a snapshot"},
	{UnknownVariable, "the verdict depends on a variable", "Give it a value under `variables` in celgate.yaml"},
	{UnknownBase, "one version is not fully known", "Run `celgate pull` with the same --base or --old if it needs a download"},
	{Race, "the result depends on which controller comes first", "Split the change into two commits"},
	{Encrypted, "SOPS has encrypted what the verdict depends on", "Pipe the decrypted file into `celgate check -`"},
	{Unreadable, "the text cannot be read", "Correct the file, or exclude it"},
	{Unlisted, "the surrounding kustomization, chart or snapshot is not known to deploy it", "Name the file to check it, or exclude it"},
	{Undeployed, "no entry point of Flux or Argo CD leads there", "Add it to the `entryPoints` of a cluster, or exclude it"},
	{Unused, "a component or library chart is not built by itself", "Check what uses it, or exclude it"},
	{Symlink, "the symlink is broken or leads to a directory", "Name the directory to check it, or exclude the link"},
	{Other, "the request cannot be made", "The finding says why"},
}
