# Packages that have moved in Kubernetes 1.38. `sed -z` reads each Go file as one line.
s|"github.com/google/cel-go|"cel.dev/cel-go|g
s|"k8s.io/kubernetes/test/utils/ktesting"|"k8s.io/ktesting"|
/SetupSignalContext\|RequestShutdown/ s|"k8s.io/apiserver/pkg/server"|"k8s.io/apiserver/pkg/server/signals"|
s|"gopkg.in/go-jose/go-jose.v2/jwt"|"github.com/go-jose/go-jose/v4/jwt"|g
/^package \(apiserver\|harness\)\n/ s|"sigs.k8s.io/structured-merge-diff/v6/|"sigs.k8s.io/structured-merge-diff/v7/|g
