package pull

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// Options have no keys in celgate.yaml, which a pull request can change.
type Options struct {
	Frozen, Update bool
	// AllowedHosts are patterns. Without any, all hosts are allowed.
	AllowedHosts []string
	// Mirrors have the form PREFIX=REPLACEMENT.
	Mirrors   []string
	PlainHTTP []string
}

// mirrorsVariable is the environment variable with further mirrors, separated by commas or white space.
const mirrorsVariable = "CELGATE_MIRRORS"

// AddMirrorsOfEnvironment adds those of mirrorsVariable. A flag with the same prefix wins.
func (o *Options) AddMirrorsOfEnvironment() {
	o.Mirrors = append(o.Mirrors, strings.Fields(strings.ReplaceAll(os.Getenv(mirrorsVariable), ",", " "))...)
}

// AddFlags adds a flag for each option.
func (o *Options) AddFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&o.Frozen, "frozen", false, "Fail if "+pulled.LockName+" lacks a download, instead of changing the file")
	flags.BoolVar(&o.Update, "update", false, "Resolve version ranges, git refs and the URLs of files again")
	flags.StringSliceVar(&o.AllowedHosts, "allow-host", nil, "Contact only these hosts, such as ghcr.io, '*.github.io' or example.com:8443. Can be repeated")
	flags.StringArrayVar(&o.Mirrors, "mirror", nil, "Replace the beginning of addresses, as in oci://ghcr.io=oci://mirror.example.com/ghcr. Can be repeated")
	flags.StringSliceVar(&o.PlainHTTP, "plain-http", nil, "Host of an OCI registry that has no TLS. Can be repeated")
}

// Validate checks the options after the flags are parsed.
func (o *Options) Validate(flags *pflag.FlagSet) error {
	if o.Frozen && o.Update {
		return errors.New("--frozen and --update are mutually exclusive")
	}
	if flags.Changed("allow-host") && len(o.AllowedHosts) == 0 { // such as an unset variable
		return errors.New("--allow-host is empty. Name a host, or omit the flag to allow all")
	}
	for _, pattern := range slices.Concat(o.AllowedHosts, o.PlainHTTP) {
		if _, err := path.Match(pattern, ""); err != nil || strings.Contains(pattern, "/") {
			return fmt.Errorf("%q is not a host. Write it without a scheme and a path", secrets.StripFromURLs(pattern))
		}
	}
	for _, mirror := range o.Mirrors {
		if prefix, replacement, _ := strings.Cut(mirror, "="); prefix == "" || replacement == "" {
			return fmt.Errorf("the mirror %s must have the form PREFIX=REPLACEMENT. Correct --mirror or $%s", secrets.StripFromURLs(mirror), mirrorsVariable)
		}
	}
	return nil
}

// mirrored applies the mirror with the longest prefix. A prefix matches whole segments.
func (o *Options) mirrored(address string) string {
	result := address
	longest := 0
	for _, mirror := range o.Mirrors {
		prefix, replacement, _ := strings.Cut(mirror, "=")
		prefix = strings.TrimSuffix(prefix, "/")
		if rest, ok := strings.CutPrefix(address, prefix); ok && len(prefix) > longest && (rest == "" || rest[0] == '/') {
			result = strings.TrimSuffix(replacement, "/") + rest
			longest = len(prefix)
		}
	}
	return result
}

// checkHost fails unless a host, which may have a port, may be contacted.
func (o *Options) checkHost(host string) error {
	if len(o.AllowedHosts) > 0 && !matchesHost(o.AllowedHosts, host) {
		return fmt.Errorf("the host %s is not allowed. If you trust it, add it to --allow-host", host)
	}
	return nil
}

// plainHost excludes the zone of an IPv6 address, which can end like any name, and letters such as İ, whose lower case
// is not the one that net/http uses.
var plainHost = regexp.MustCompile(`^[\w.:\[\]-]+$`)

// matchesHost reports whether a pattern matches. One without a port matches all ports.
func matchesHost(patterns []string, host string) bool {
	for _, pattern := range patterns {
		for _, name := range []string{host, hostname(host)} {
			if matches, _ := path.Match(strings.ToLower(pattern), strings.ToLower(name)); matches { // Validate has checked the pattern
				return plainHost.MatchString(host)
			}
		}
	}
	return false
}

func hostname(host string) string { return (&url.URL{Host: host}).Hostname() }

func isLoopback(host string) bool {
	return hostname(host) == "localhost" || net.ParseIP(hostname(host)).IsLoopback()
}
