# Kubernetes 1.36's names for what 1.37 has renamed. `sed -z` reads each Go file as one line.
s|UnconditionalAuthorizer|Authorizer|g
s|DiscoveryInterfaces|DiscoveryInterface|g
s|\(Versioned\(Old\)\?Object\)\.Object()|\1|g
s|\([a-z]*\)\.UpdateObject(|\1.Dirty, \1.VersionedObject = true, (|g
s|library\.Lists(library\.ListsVersion(1))|library.Lists()|
