package main

import (
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/testing/examples"
)

// demo has the counts of one run.
type demo struct {
	options *options
	client  *client
	// webhooks is the server that the scenarios' webhooks call.
	webhooks *webhookServer
	sent     int
	// counted are the requests whose evaluations the server's metrics must count. The core evaluates a request again after
	// each mutation, so requests with mutating policies are not among them.
	counted    int
	exempt     int
	webhooked  int
	unexpected int
}

func isPolicy(object *unstructured.Unstructured) bool {
	return object.GroupVersionKind().Group == "admissionregistration.k8s.io"
}

// apply creates the objects of all scenarios, policies, bindings and webhooks last, and waits until these have an
// effect.
func (d *demo) apply(ctx context.Context, scenarios []*examples.Scenario) error {
	for _, policies := range []bool{false, true} {
		if policies && d.options.withoutPolicies {
			break
		}
		for _, s := range scenarios {
			for _, object := range s.Setup {
				if isPolicy(object) != policies {
					continue
				}
				err := d.webhooks.adopt(object)
				if err == nil {
					err = d.client.apply(ctx, object)
				}
				if err != nil {
					return fmt.Errorf("%s: %w", s.Name, err)
				}
			}
		}
	}
	if d.options.withoutPolicies {
		return nil
	}
	for _, s := range scenarios {
		if err := d.waitForPolicies(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// waitForPolicies repeats the requests that a scenario's policies or webhooks act on, until they do. The server reads
// new policies once a second.
func (d *demo) waitForPolicies(ctx context.Context, s *examples.Scenario) error {
	deadline := time.Now().Add(time.Minute)
	for i := range s.Requests {
		request := &s.Requests[i]
		if request.Expect == examples.Allowed {
			continue
		}
		for {
			got, err := d.ask(ctx, request)
			if err != nil {
				return fmt.Errorf("%s: %w", s.Name, err)
			}
			if got.Verdict() == request.Expect {
				break
			}
			if time.Now().After(deadline) {
				// The table will show the difference.
				fmt.Printf("%s: the policies have no effect yet: %q is %s\n", s.Name, request.Name, got.Verdict())
				return nil
			}
			time.Sleep(100 * time.Millisecond)
		}
	}
	return nil
}

// ask sends a request and returns the whole answer.
func (d *demo) ask(ctx context.Context, request *examples.Request) (examples.Answer, error) {
	res, err := d.client.send(ctx, request.As, request.Operation, &unstructured.Unstructured{Object: request.Object}, true)
	if err != nil {
		return examples.Answer{}, fmt.Errorf("%q: %w", request.Name, err)
	}
	got := examples.AnswerOf(request.Name, res.code, res.body, res.warnings)
	got.Annotations, err = annotations(ctx, d.client.server.AuditLog(), res.auditID)
	return got, err
}

// play sends a scenario's requests and prints the answers.
func (d *demo) play(ctx context.Context, s *examples.Scenario, ask func(context.Context, *examples.Request) (examples.Answer, error)) error {
	fmt.Printf("\n%s: %s\n", s.Name, s.Title)
	var answers []examples.Answer
	for i := range s.Requests {
		request := &s.Requests[i]
		got, err := ask(ctx, request)
		if err != nil {
			return err
		}
		d.sent++
		if request.Exempt {
			d.exempt++
		}
		if s.HasWebhooks() {
			d.webhooked++
		}
		answers = append(answers, got)
		d.print(s, i, &got)
	}
	if d.options.record {
		return s.Record(answers)
	}
	return nil
}

func (d *demo) print(s *examples.Scenario, i int, got *examples.Answer) {
	request := &s.Requests[i]
	mark, reason := "ok", ""
	if got.Verdict() != request.Expect {
		mark = "DIFFERS"
	} else if !d.options.record {
		switch {
		case s.Expected == nil:
			mark, reason = "DIFFERS", "no expected.json: write it with `make record`"
		case !reflect.DeepEqual(s.Expected[i], *got):
			mark, reason = "DIFFERS", fmt.Sprintf("upstream's engine: %+v", s.Expected[i])
		}
	}
	if mark != "ok" {
		d.unexpected++
	}
	fmt.Printf("  %-8s %-58s expected %-8s got %-8s\n", mark, request.Name, request.Expect, got.Verdict())
	for _, line := range lines(got) {
		fmt.Printf("           %s\n", line)
	}
	if reason != "" {
		fmt.Printf("           ! %s\n             celgate: %+v\n", reason, *got)
	}
}

// lines returns an answer as lines of text.
func lines(a *examples.Answer) []string {
	var said []string
	if a.Code >= 400 {
		said = append(said, fmt.Sprintf("%d %s: %s", a.Code, a.Reason, a.Message))
	}
	for _, warning := range a.Warnings {
		said = append(said, "warning: "+warning)
	}
	for _, key := range slices.Sorted(maps.Keys(a.Annotations)) {
		said = append(said, "audit: "+key+" = "+strings.ReplaceAll(a.Annotations[key], "\n", " "))
	}
	return said
}

// finish prints a summary, and checks in the server's metrics that the core decided the requests.
func (d *demo) finish(before, after metrics) int {
	evaluated := int(after.evaluated - before.evaluated)
	fmt.Printf("\n%d requests, %d of them with mutating policies", d.sent, d.sent-d.counted)
	if (d.options.engine == "celgate" || d.options.engine == "plain") && !d.options.withoutPolicies {
		// Webhooks also match requests of other scenarios.
		matched := int(after.matched - before.matched)
		fmt.Printf("; %d of the others decided by the Rust core, %d exempt; it matched webhooks for %d", evaluated, d.exempt, matched)
		if evaluated != d.counted-d.exempt {
			fmt.Printf("\nDIFFERS: the Rust core should have decided %d requests", d.counted-d.exempt)
			d.unexpected++
		}
		if matched < d.webhooked {
			fmt.Printf("\nDIFFERS: the Rust core should have matched webhooks for %d requests at least", d.webhooked)
			d.unexpected++
		}
	}
	if d.options.engine == "verify" {
		compared, same := int(after.compared-before.compared), int(after.same-before.same)
		fmt.Printf(", %d of celgate's answers compared, %d the same", compared, same)
		// The server's own requests are compared, too.
		if same != compared || compared < d.counted {
			fmt.Printf("\nDIFFERS: expected at least %d comparisons, all with the same answer", d.counted)
			d.unexpected++
		}
	}
	fmt.Println()
	d.conclude()
	return d.unexpected
}

// conclude prints the result.
func (d *demo) conclude() {
	if d.unexpected == 0 {
		fmt.Println("all answers are as expected")
	} else {
		fmt.Printf("%d unexpected results\n", d.unexpected)
	}
}
