package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"
)

// auditEvent has the fields of an audit event that the demo needs.
type auditEvent struct {
	AuditID     string            `json:"auditID"`
	Stage       string            `json:"stage"`
	Annotations map[string]string `json:"annotations"`
}

// annotations returns the audit annotations that policies and webhooks made for a request. It waits for them, as the
// server writes the log after it has answered.
func annotations(ctx context.Context, log, auditID string) (map[string]string, error) {
	deadline := time.Now().Add(2 * time.Minute)
	for {
		found, ok, err := findEvent(log, auditID)
		if err != nil || ok {
			return found, err
		}
		if ctx.Err() != nil || time.Now().After(deadline) {
			return nil, fmt.Errorf("no audit event %s in %s", auditID, log)
		}
		time.Sleep(20 * time.Millisecond)
	}
}

func findEvent(log, auditID string) (map[string]string, bool, error) {
	file, err := os.Open(log)
	if err != nil {
		return nil, false, err
	}
	defer file.Close()
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		var event auditEvent
		if !strings.Contains(lines.Text(), auditID) || json.Unmarshal(lines.Bytes(), &event) != nil {
			continue
		}
		if event.AuditID != auditID || event.Stage != "ResponseComplete" {
			continue
		}
		var annotations map[string]string
		for key, value := range event.Annotations {
			if strings.HasPrefix(key, "authorization.k8s.io/") || strings.HasPrefix(key, "pod-security.kubernetes.io/") {
				continue
			}
			if annotations == nil {
				annotations = map[string]string{}
			}
			annotations[key] = value
		}
		return annotations, true, nil
	}
	return nil, false, lines.Err()
}

// metrics has sums of the server's metrics.
type metrics struct {
	// evaluated counts the requests that the core decided, and matched those for which it matched webhooks.
	evaluated, matched float64
	// compared counts the answers of celgate's that were compared with upstream's, and same those that were equal.
	compared, same float64
}

func (c *client) metrics(ctx context.Context) (metrics, error) {
	var m metrics
	res, err := c.do(ctx, "", "GET", c.host+"/metrics", nil)
	if err != nil {
		return m, err
	}
	for line := range strings.Lines(string(res.body)) {
		name, value, ok := strings.Cut(strings.TrimSpace(line), " ")
		if !ok || strings.HasPrefix(line, "#") {
			continue
		}
		if cut := strings.LastIndexByte(value, ' '); cut >= 0 {
			value = value[cut+1:]
		}
		number, err := strconv.ParseFloat(value, 64)
		if err != nil {
			continue
		}
		switch {
		case strings.HasPrefix(name, "celgate_requests_total"):
			m.evaluated += number
		case name == "celgate_webhook_matching_seconds_count":
			m.matched = number
		case strings.HasPrefix(name, "celgate_verify_requests_total"):
			m.compared += number
			if strings.Contains(name, `"same"`) || strings.Contains(name, `"unmatched"`) {
				m.same += number
			}
		}
	}
	return m, nil
}
