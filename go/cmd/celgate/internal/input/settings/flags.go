package settings

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/kubeversion"
)

// arguments are the values of flags that Resolve has to complete.
type arguments struct {
	filenames, exclude []string
	config, root       string
	noConfig           bool
}

// AddVersionFlag adds --kubernetes.
func (s *Settings) AddVersionFlag(flags *pflag.FlagSet) {
	parse := func(text string) error {
		s.KubernetesText = text
		return VersionFlag(&s.Kubernetes).Set(text)
	}
	flags.Var(&parsedFlag{"version", "", parse}, "kubernetes", fmt.Sprintf(
		"Version of Kubernetes to answer as, from %s to %s. Defaults to that of %s, then of the snapshot or the cluster, then to the one in --version",
		kubeversion.Oldest, kubeversion.Newest, FileName))
}

// AddConfigFlags adds the flags that select celgate.yaml and the repository.
func (s *Settings) AddConfigFlags(flags *pflag.FlagSet) {
	flags.StringVar(&s.arguments.config, "config", "", "File with settings. Defaults to the closest "+FileName)
	flags.BoolVar(&s.arguments.noConfig, "no-config", false, "Ignore "+FileName)
	flags.StringVar(&s.arguments.root, "root", "", "Directory that symlinks and builds may reach, besides the git checkout. Without git, the root of the repository")
}

// AddOutputFlag adds --output. The first format is the default.
func (s *Settings) AddOutputFlag(flags *pflag.FlagSet, formats ...string) {
	flags.StringVarP(&s.Output, "output", "o", formats[0], "Output format. One of: "+strings.Join(formats, ", "))
	flags.Lookup("output").Annotations = map[string][]string{"formats": formats}
}

// AddBuildFlags adds the flags that allow and limit builds. They have no keys, as celgate.yaml is as untrusted as the builds.
func (s *Settings) AddBuildFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&s.Kustomize.Remote, "enable-remote", false, "Let kustomize download remote bases and files itself, instead of using what celgate pull has cached")
	flags.BoolVar(&s.Kustomize.Helm, "enable-helm", false, "Let kustomize run the helm in PATH for helmCharts, instead of using what celgate pull has cached")
	flags.BoolVar(&s.Kustomize.Plugins, "enable-plugins", false, "Let kustomize run plugins. They can run any program, so trust the files")
	memory := &parsedFlag{"size", resource.NewQuantity(s.Workers.Memory, resource.BinarySI).String(), s.parseMemory}
	flags.Var(memory, "worker-memory", "Memory limit for building a kustomization or rendering a chart")
	flags.DurationVar(&s.Workers.Time, "worker-timeout", s.Workers.Time, "Time limit for building a kustomization or rendering a chart")
}

// AddPipelineFlags adds the flags of the subcommands that deploy a repository.
func (s *Settings) AddPipelineFlags(flags *pflag.FlagSet) {
	s.AddConfigFlags(flags)
	s.AddBuildFlags(flags)
	s.addClusterFlags(flags)
	s.addRequestFlags(flags)
	flags.StringArrayVarP(&s.arguments.filenames, "filename", "f", nil, "File or directory with the objects to check. Equivalent to a positional argument")
	flags.StringArrayVar(&s.arguments.exclude, "exclude", nil, "Files and directories to skip, written as in .gitignore. Can be repeated")
	flags.BoolVar(&s.NoIgnore, "no-ignore", false, "Check the files that git ignores, too")
	flags.BoolVar(&s.SkipUnknown, "skip-unknown", false, "Skip custom resources whose CRD is unknown")
	flags.StringSliceVar(&s.SkipKinds, "skip-kind", nil, "Kind to skip, as Kind, Kind.group or apiVersion/Kind. Can be repeated")
}

// AddBaseFlag adds --base. The subcommand must call OpenBase.
func (s *Settings) AddBaseFlag(flags *pflag.FlagSet) {
	flags.StringVar(&s.BaseRef, "base", "", "Branch or commit that the change will be merged into. The files are checked as an update of the merge base")
}

func (s *Settings) addClusterFlags(flags *pflag.FlagSet) {
	flags.StringArrayVarP(&s.Policies, "policies", "p", nil,
		"File or directory with policies, bindings and params, or \"cluster\" to read them from the cluster")
	flags.StringArrayVarP(&s.With, "with", "w", nil,
		"File or directory with other existing objects, such as namespaces, roles and CRDs, or \"cluster\" for everything in it except policies")
	s.Connection.AddFlags(flags)
	flags.StringVar(&s.Snapshot, "snapshot", "", "Directory that celgate snapshot has written, to use in place of the cluster")
	flags.BoolVar(&s.Complete, "complete", false, "Assume that the cluster has no other objects, instead of reporting missing ones as unknown")
	flags.StringVarP(&s.Namespace, "namespace", "n", "",
		"Namespace for objects that specify none. Defaults to the namespace of the cluster's context, or \"default\"")
}

func (s *Settings) addRequestFlags(flags *pflag.FlagSet) {
	request := &s.Request
	flags.StringVar(&request.User, "as", "", "User to send the requests as. Defaults to an administrator")
	flags.StringArrayVar(&request.Groups, "as-group", nil, "Group of the user. Can be repeated")
	flags.StringVar(&request.UID, "as-uid", "", "UID of the user")
	flags.Var(&parsedFlag{"key=value", "", s.parseExtra}, "as-user-extra", "Entry of the user's extra. Can be repeated, also for one key")
	flags.Var(&request.Operation, "operation",
		"How to send objects: apply, create or delete (like the kubectl commands), update (without apply's annotation), or connect")
	flags.BoolVar(&request.ServerSide, "server-side", false, "Use server-side apply, as Flux and Argo CD can")
	flags.BoolVar(&request.ForceConflicts, "force-conflicts", false, "With --server-side, take ownership of fields from other field managers")
	flags.BoolVar(&s.HelmClientSide, "helm-client-side", false, "Install and upgrade charts with client-side apply, as for releases that Helm 3 has installed")
	flags.StringVar(&request.FieldManager, "field-manager", "", "Name of the manager used to track field ownership. Defaults to kubectl's")
	flags.StringArrayVar(&s.Old, "old", nil, "File or directory with the old version of the objects. They are then checked as updates")
	flags.StringVar(&request.Subresource, "subresource", "", "Subresource to send the request to, such as status or 'exec?command=sh'")
	flags.Var(&parsedFlag{"mode", "none", s.parseDryRun}, "dry-run",
		"Must be \"server\" (send dry-run requests, which policies can detect) or \"none\" (simulate a normal request)")
	flags.Lookup("dry-run").NoOptDefVal = "server"
}

// parsedFlag is like a flag of pflag.Func, but its help names a type and a default.
type parsedFlag struct {
	typeName, text string
	parse          func(string) error
}

// Set implements pflag.Value.
func (f *parsedFlag) Set(text string) error {
	f.text = text
	return f.parse(text)
}

func (f *parsedFlag) String() string { return f.text }

// Type implements pflag.Value.
func (f *parsedFlag) Type() string { return f.typeName }

// parseDryRun takes kubectl's values except "client", which sends nothing to a server.
func (s *Settings) parseDryRun(text string) error {
	if text != "server" && text != "none" {
		return errors.New("it must be server or none")
	}
	s.Request.DryRun = text == "server"
	return nil
}

// parseExtra lowers the key, as a server does with the header that kubectl sends.
func (s *Settings) parseExtra(text string) error {
	key, value, ok := strings.Cut(text, "=")
	if !ok || key == "" {
		return errors.New("it must be key=value")
	}
	key = strings.ToLower(key)
	s.Request.Extra[key] = append(s.Request.Extra[key], value)
	return nil
}

func (s *Settings) parseMemory(text string) error {
	quantity, err := resource.ParseQuantity(text)
	if err != nil || quantity.CmpInt64(256<<20) < 0 || quantity.CmpInt64(1<<40) > 0 {
		return errors.New("it must be a size from 256Mi to 1Ti, such as 2Gi")
	}
	s.Workers.Memory = quantity.Value()
	return nil
}

// VersionFlag returns a flag for a version of Kubernetes. An empty text leaves the version as it is.
func VersionFlag(version *kubeversion.Minor) pflag.Value {
	return &parsedFlag{"version", "", func(text string) error {
		if text == "" {
			return nil
		}
		return version.UnmarshalText([]byte(text))
	}}
}
