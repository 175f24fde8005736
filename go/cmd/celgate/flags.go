package main

import (
	"errors"
	"slices"

	"github.com/spf13/pflag"

	"github.com/celgate/celgate/go/cmd/celgate/internal/kubeversion"
	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

// addClusterFlags adds the flags that describe the cluster.
func addClusterFlags(flags *pflag.FlagSet, cluster *verdict.Cluster) {
	flags.StringArrayVarP(&cluster.Policies, "policies", "p", nil,
		"File or directory with policies, bindings and params, or \"cluster\" to read them from the cluster")
	flags.StringArrayVarP(&cluster.With, "with", "w", nil,
		"File or directory with other existing objects, such as namespaces, roles and CRDs, or \"cluster\" for everything in it except policies")
	cluster.Connection.AddFlags(flags)
	flags.StringVar(&cluster.Snapshot, "snapshot", "", "Directory that celgate snapshot has written, to use in place of the cluster")
	flags.BoolVar(&cluster.Complete, "complete", false, "Assume that the cluster has no other objects, instead of reporting missing ones as unknown")
	flags.StringVarP(&cluster.Namespace, "namespace", "n", "",
		"Namespace for objects that specify none. Defaults to the namespace of the cluster's context, or \"default\"")
}

// addRequestFlags adds the flags that describe the request and its user.
func addRequestFlags(flags *pflag.FlagSet, cluster *verdict.Cluster, request *verdict.Request) {
	flags.StringVar(&request.User, "as", "", "User to send the requests as. Defaults to an administrator")
	flags.StringArrayVar(&request.Groups, "as-group", nil, "Group of the user. Can be repeated")
	request.Operation = verdict.Apply
	flags.Var(&request.Operation, "operation",
		"How to send objects: apply, create or delete (like the kubectl commands), update (without apply's annotation), or connect")
	flags.BoolVar(&request.ServerSide, "server-side", false, "Use server-side apply, as Flux and Argo CD can")
	flags.BoolVar(&request.ForceConflicts, "force-conflicts", false, "With --server-side, take ownership of fields from other field managers")
	flags.StringVar(&request.FieldManager, "field-manager", "", "Name of the manager used to track field ownership. Defaults to kubectl's")
	flags.StringArrayVar(&cluster.Old, "old", nil, "File with the old version of the objects. They are then checked as updates")
	flags.StringVar(&request.Subresource, "subresource", "", "Subresource to send the request to, such as status or 'exec?command=sh'")
	flags.Var((*dryRun)(&request.DryRun), "dry-run",
		"Must be \"server\" (send dry-run requests, which policies can detect) or \"none\" (simulate a normal request)")
	flags.Lookup("dry-run").NoOptDefVal = "server"
}

// dryRun is kubectl's --dry-run flag without the value "client", which sends nothing to a server.
type dryRun bool

// Set implements pflag.Value.
func (d *dryRun) Set(text string) error {
	if text != "server" && text != "none" {
		return errors.New("it must be server or none")
	}
	*d = text == "server"
	return nil
}

func (d *dryRun) String() string {
	if *d {
		return "server"
	}
	return "none"
}

// Type implements pflag.Value.
func (*dryRun) Type() string { return "mode" }

// versionFlag is a version of Kubernetes. It is zero unless it is set.
type versionFlag struct{ minor kubeversion.Minor }

// Set implements pflag.Value.
func (v *versionFlag) Set(text string) error {
	if text == "" {
		return nil
	}
	return v.minor.UnmarshalText([]byte(text))
}

func (v *versionFlag) String() string {
	if v.minor == 0 {
		return ""
	}
	return v.minor.String()
}

// Type implements pflag.Value.
func (*versionFlag) Type() string { return "version" }

// choose makes all answers those of the version, if it is set.
func (v *versionFlag) choose() error {
	if v.minor == 0 {
		return nil
	}
	return kubeversion.Select(v.minor)
}

// files are the manifests that a command reads: its arguments, or --filename as in kubectl.
type files struct{ flag []string }

func (f *files) addFlag(flags *pflag.FlagSet) {
	flags.StringArrayVarP(&f.flag, "filename", "f", nil, "File or directory with the objects to check. Equivalent to a positional argument")
}

func (f *files) paths(args []string) ([]string, error) {
	paths := slices.Concat(f.flag, args)
	if len(paths) == 0 {
		return nil, errors.New("specify the files or directories to check, or \"-\" for stdin")
	}
	return paths, nil
}
