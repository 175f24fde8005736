// Command demo runs the scenarios of examples/ against a real kube-apiserver, and compares every answer with
// upstream's.
//
// It starts bin/kube-apiserver with an embedded etcd, and a server for webhooks. It creates the policies and webhooks
// of all scenarios, sends their requests as dry runs, and prints the expected and the actual answers. It compares
// statuses, messages, warnings and audit annotations. At the end, it measures what a request costs in celgate's plugin
// and in upstream's. If an answer differs, it exits with 1.
//
// With --etcd, it tests a server that is built elsewhere and has only upstream's flags:
//
//	bin/demo --server=kubernetes/_output/bin/kube-apiserver --etcd=bin/etcd
//
// With --without-server, celgate's plugin runs in this process and decides all requests that need no server.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/testing/examples"
	"github.com/celgate/celgate/go/testing/testserver"
)

type options struct {
	server, etcd, examples, engine, dir, port string
	record, withoutPolicies, alone            bool
}

func main() {
	var o options
	flag.StringVar(&o.server, "server", "bin/kube-apiserver", "the server to start")
	flag.StringVar(&o.etcd, "etcd", "", "start this etcd for a server that has only upstream's flags, such as one that is built in a Kubernetes tree")
	flag.StringVar(&o.examples, "examples", "examples", "the directory of scenarios")
	flag.StringVar(&o.engine, "admission-engine", "celgate",
		"the server's engine: celgate, plain (celgate's without its optimizations), upstream, or verify (upstream's decides, and celgate's answers are compared)")
	flag.StringVar(&o.dir, "dir", "build/demo", "the directory for the server's data and logs, which is deleted first")
	flag.StringVar(&o.port, "secure-port", "16443", "the port that the server listens on")
	flag.BoolVar(&o.record, "record", false, "write the answers to expected.json instead of comparing them; needs --admission-engine=upstream")
	flag.BoolVar(&o.withoutPolicies, "without-policies", false, "do not create policies, bindings and webhooks, to test that the demo notices it")
	flag.BoolVar(&o.alone, "without-server", false, "run celgate's plugin in this process, for all scenarios that need no server")
	flag.Parse()
	if flag.NArg() > 0 || (o.record && o.engine != "upstream") || (o.alone && (o.record || o.withoutPolicies || o.engine != "celgate")) ||
		(o.etcd != "" && (o.alone || o.engine != "celgate")) {
		flag.Usage()
		os.Exit(2)
	}
	klog.SetOutput(os.Stderr)
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	unexpected, err := run(ctx, &o)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}
	if unexpected > 0 {
		os.Exit(1)
	}
}

// run runs the demo, and returns the number of unexpected results.
func run(ctx context.Context, o *options) (int, error) {
	scenarios, err := examples.Load(o.examples)
	if err != nil {
		return 0, err
	}
	if o.alone {
		d := &demo{options: o}
		return d.runAlone(ctx, scenarios)
	}
	unexpected, err := runOnServer(ctx, o, scenarios)
	if err != nil || unexpected > 0 || o.engine != "celgate" {
		return unexpected, err
	}
	if s := measurable(scenarios); s != nil {
		err = printCosts(ctx, s)
	}
	return 0, err
}

// server is a running kube-apiserver with an audit log of all requests.
type server interface {
	// Config returns a client configuration for admin, alice or bob. The default is admin.
	Config(user string) (*rest.Config, error)
	AuditLog() string
	Stop()
}

func startServer(ctx context.Context, o *options) (server, error) {
	if o.etcd != "" {
		fmt.Printf("starting %s with %s\n", o.server, o.etcd)
		return startPlain(ctx, o.server, o.etcd, o.dir, o.port)
	}
	fmt.Printf("starting %s with --admission-engine=%s\n", o.server, o.engine)
	return testserver.Start(ctx, testserver.Options{Binary: o.server, Engine: o.engine, Dir: o.dir, Port: o.port, Audit: true})
}

// runOnServer runs all scenarios with a new server.
func runOnServer(ctx context.Context, o *options, scenarios []*examples.Scenario) (unexpected int, err error) {
	webhooks, err := startWebhooks()
	if err != nil {
		return 0, err
	}
	defer webhooks.Close()
	server, err := startServer(ctx, o)
	if err != nil {
		return 0, err
	}
	defer server.Stop()
	client, err := newClient(server)
	if err != nil {
		return 0, err
	}
	d := &demo{options: o, client: client, webhooks: webhooks}
	if err := d.apply(ctx, scenarios); err != nil {
		return 0, err
	}
	before, err := client.metrics(ctx)
	if err != nil {
		return 0, err
	}
	play := func(mutations bool) error {
		for _, s := range scenarios {
			if s.HasMutations() != mutations {
				continue
			}
			if err := d.play(ctx, s, d.ask); err != nil {
				return fmt.Errorf("%s: %w", s.Name, err)
			}
		}
		return nil
	}
	if err := play(false); err != nil {
		return 0, err
	}
	d.counted = d.sent
	after, err := client.metrics(ctx)
	// In verify mode, the server compares answers after it has sent them.
	for tries := 0; o.engine == "verify" && err == nil && int(after.compared-before.compared) < d.sent && tries < 50; tries++ {
		time.Sleep(100 * time.Millisecond)
		after, err = client.metrics(ctx)
	}
	if err != nil {
		return 0, err
	}
	if err := play(true); err != nil {
		return 0, err
	}
	return d.finish(before, after), nil
}
