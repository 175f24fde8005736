package main

import (
	"errors"
	"slices"

	"github.com/spf13/pflag"

	"github.com/celgate/celgate/go/cmd/celgate/internal/verdict"
)

// addClusterFlags adds the flags that describe the cluster.
func addClusterFlags(flags *pflag.FlagSet, cluster *verdict.Cluster) {
	flags.StringArrayVarP(&cluster.Policies, "policies", "p", nil, "file or folder with policies, bindings and params, or \"cluster\" for those of a cluster")
	flags.StringArrayVarP(&cluster.With, "with", "w", nil, "file or folder with other objects that exist: namespaces, roles, definitions of custom resources. \"cluster\" has all but its policies")
	cluster.Connection.AddFlags(flags)
	flags.BoolVar(&cluster.Complete, "complete", false, "answer as a server that has no other objects, instead of saying what is missing")
	flags.StringVarP(&cluster.Namespace, "namespace", "n", "", "namespace of objects that name none. By default that of the cluster's context, or default")
}

// addRequestFlags adds the flags that say what is done with the objects, and by whom.
func addRequestFlags(flags *pflag.FlagSet, cluster *verdict.Cluster, request *verdict.Request) {
	flags.StringVar(&request.User, "as", "", "user that sends the requests. By default an administrator")
	flags.StringArrayVar(&request.Groups, "as-group", nil, "group of the user")
	request.Operation = verdict.Apply
	flags.Var(&request.Operation, "operation", "how objects are sent: apply, create or delete as by these commands of kubectl, update for a change without apply's annotation, or connect")
	flags.BoolVar(&request.ServerSide, "server-side", false, "apply on the server's side, as Flux and Argo CD can")
	flags.BoolVar(&request.ForceConflicts, "force-conflicts", false, "with --server-side, take over the fields of other managers")
	flags.StringVar(&request.FieldManager, "field-manager", "", "name of the manager that owns the fields. By default kubectl's")
	flags.StringArrayVar(&cluster.Old, "old", nil, "file with the former state of the objects, which are then updated")
	flags.StringVar(&request.Subresource, "subresource", "", "subresource of the objects, such as status or 'exec?command=sh'")
	flags.Var((*dryRun)(&request.DryRun), "dry-run", "server: send dry runs, which policies can see. none: simulate a normal request")
	flags.Lookup("dry-run").NoOptDefVal = "server"
}

// dryRun is kubectl's flag. The value "client" is missing: such a run sends nothing to a server.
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

// files are the objects of a command: its arguments, or as kubectl names them.
type files struct{ flag []string }

func (f *files) addFlag(flags *pflag.FlagSet) {
	flags.StringArrayVarP(&f.flag, "filename", "f", nil, "file or folder with objects, the same as an argument")
}

func (f *files) paths(args []string) ([]string, error) {
	paths := slices.Concat(f.flag, args)
	if len(paths) == 0 {
		return nil, errors.New("name the files or folders to check, or \"-\" for a pipe")
	}
	return paths, nil
}
