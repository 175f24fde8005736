package apiserver

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strconv"

	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/apiserver/pkg/registry/rest"
	api "k8s.io/kubernetes/pkg/apis/core"
	"k8s.io/kubernetes/pkg/apis/networking"
	"k8s.io/kubernetes/pkg/registry/core/service/ipallocator"
	"k8s.io/kubernetes/pkg/registry/core/service/portallocator"
	servicestore "k8s.io/kubernetes/pkg/registry/core/service/storage"
)

// nodePortRange is kube-apiserver's default of --service-node-port-range.
var nodePortRange = utilnet.PortRange{Base: 30000, Size: 2768}

// fallbackRanges are the Service IP ranges if no ServiceCIDR is known. The first is kubeadm's default.
var fallbackRanges = []netip.Prefix{netip.MustParsePrefix("10.96.0.0/12"), netip.MustParsePrefix("fd00:10:96::/112")}

var anyAddress = Assumption{Fact: "the cluster is dual-stack and allows any Service address", Reader: "a Service", Advice: "Add its ServiceCIDR with --with FILE"}

// useServiceCIDRs allocates Service IPs from the known ServiceCIDRs, if there are any.
func (s *Server) useServiceCIDRs() error {
	var ranges []netip.Prefix
	for _, object := range s.list(networking.Resource("servicecidrs")) {
		var own []netip.Prefix
		for _, text := range object.(*networking.ServiceCIDR).Spec.CIDRs {
			if prefix, err := netip.ParsePrefix(text); err == nil {
				own = append(own, prefix.Masked())
			}
		}
		// The first range of the default ServiceCIDR has the primary family.
		if object.(*networking.ServiceCIDR).Name == "kubernetes" {
			ranges = append(own, ranges...)
		} else {
			ranges = append(ranges, own...)
		}
	}
	if slices.Equal(ranges, s.serviceRanges) {
		return nil
	}
	s.serviceRanges = ranges
	s.groups.handlersLock.Lock()
	defer s.groups.handlersLock.Unlock()
	delete(s.groups.handlers, api.Resource("services"))
	group, err := s.group("")
	if err != nil {
		return err
	}
	return s.addServices(group.VersionedResourcesStorageMap["v1"], ranges)
}

// addServices adds the REST storage of Services. Ranges are empty if they are not known.
func (s *Server) addServices(served map[string]rest.Storage, ranges []netip.Prefix) error {
	known := len(ranges) > 0
	if !known {
		ranges = fallbackRanges
	}
	allocators := map[api.IPFamily]ipallocator.Interface{}
	for _, prefix := range ranges {
		family := familyOf(prefix)
		if allocators[family] == nil {
			allocators[family] = &addresses{server: s, known: known}
		}
		a := allocators[family].(*addresses)
		a.ranges = append(a.ranges, prefix)
	}
	services, status, proxy, err := servicestore.NewREST(s, familyOf(ranges[0]), allocators, nodePorts{server: s}, nil,
		served["pods"].(servicestore.PodStorage), http.DefaultTransport)
	if err == nil {
		served["services"] = services
		served["services/status"] = status
		served["services/proxy"] = connected{proxy, proxy}
	}
	return err
}

func familyOf(prefix netip.Prefix) api.IPFamily {
	if prefix.Addr().Is4() {
		return api.IPv4Protocol
	}
	return api.IPv6Protocol
}

// taken has a key for each address and node port that an existing Service or the current request has. The value is
// false if this server has picked it. A real server would pick another, so a later Service may ask for this one.
func (s *Server) taken() map[string]bool {
	taken := map[string]bool{}
	for _, stored := range s.list(api.Resource("services")) {
		service := stored.(*api.Service)
		values := append(slices.Clip(service.Spec.ClusterIPs), strconv.Itoa(int(service.Spec.HealthCheckNodePort)))
		for _, port := range service.Spec.Ports {
			values = append(values, strconv.Itoa(int(port.NodePort)))
		}
		for _, value := range values {
			taken[value] = taken[value] || !slices.Contains(s.arbitrary[service.UID], value)
		}
	}
	for _, port := range s.current.Load().ports {
		taken[strconv.Itoa(port)] = true
	}
	return taken
}

func (s *Session) notePicked(value string) { s.picked = append(s.picked, value) }

// addresses allocates the cluster IPs of one family. It is stateless: an IP is taken if an existing Service has it.
type addresses struct {
	ipallocator.Interface // nil: methods that are not overridden must not be called

	server *Server
	ranges []netip.Prefix
	// known is true if the ranges come from the cluster. Otherwise every address is accepted.
	known bool
}

// Allocate implements ipallocator.Interface, with the errors of upstream's MetaAllocator.
func (a *addresses) Allocate(ip net.IP) error {
	if !a.known {
		a.server.current.Load().recordAssumption(anyAddress)
		return nil
	}
	address, _ := netip.AddrFromSlice(ip)
	if !slices.ContainsFunc(a.ranges, func(prefix netip.Prefix) bool { return isUsable(prefix, address.Unmap()) }) {
		return ipallocator.ErrMismatchedNetwork
	}
	if a.server.taken()[ip.String()] {
		return ipallocator.ErrAllocated
	}
	return nil
}

// isUsable reports whether address is in prefix and is neither its network nor its broadcast address.
func isUsable(prefix netip.Prefix, address netip.Addr) bool {
	return prefix.Contains(address) && address != prefix.Addr() && (address.Is6() || prefix.Contains(address.Next()))
}

// AllocateNext implements ipallocator.Interface.
func (a *addresses) AllocateNext() (net.IP, error) {
	if !a.known && a.IPFamily() == api.IPv6Protocol {
		a.server.current.Load().recordAssumption(anyAddress)
	}
	taken := a.server.taken()
	for _, prefix := range a.ranges {
		// The first address is reserved for the "kubernetes" Service.
		for address := prefix.Addr().Next().Next(); isUsable(prefix, address); address = address.Next() {
			if !taken[address.String()] {
				a.server.session.Load().notePicked(address.String())
				return address.AsSlice(), nil
			}
		}
	}
	return nil, ipallocator.ErrFull
}

// Release implements ipallocator.Interface.
func (*addresses) Release(net.IP) error { return nil }

// IPFamily implements ipallocator.Interface.
func (a *addresses) IPFamily() api.IPFamily { return familyOf(a.ranges[0]) }

// DryRun implements ipallocator.Interface.
func (a *addresses) DryRun() ipallocator.Interface { return a }

// nodePorts allocates node ports. A port is taken if an existing Service or the current request has it.
type nodePorts struct {
	portallocator.Interface // nil: methods that are not overridden must not be called

	server *Server
}

// Has implements portallocator.Interface.
func (n nodePorts) Has(port int) bool { return n.server.taken()[strconv.Itoa(port)] }

// Allocate implements portallocator.Interface.
func (n nodePorts) Allocate(port int) error {
	if !nodePortRange.Contains(port) {
		return &portallocator.ErrNotInRange{ValidPorts: nodePortRange.String()}
	}
	if n.Has(port) {
		return portallocator.ErrAllocated
	}
	current := n.server.current.Load()
	current.ports = append(current.ports, port)
	return nil
}

// AllocateNext implements portallocator.Interface. A real server picks at random. This one starts near the end of the
// range, with ports that manifests rarely request.
func (n nodePorts) AllocateNext() (int, error) {
	taken := n.server.taken()
	for port := nodePortRange.Base + nodePortRange.Size - 7; nodePortRange.Contains(port); port-- {
		if _, isUsed := taken[strconv.Itoa(port)]; !isUsed { // the updated Service itself may have it
			n.server.session.Load().notePicked(strconv.Itoa(port))
			return port, n.Allocate(port)
		}
	}
	return 0, portallocator.ErrFull
}

// Release implements portallocator.Interface.
func (nodePorts) Release(int) error { return nil }
