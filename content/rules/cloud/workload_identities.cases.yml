# Events that the rules in workload_identities.yml must match, and events that they must not match.
- rule: Kubernetes service account used from a desktop
  fires:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
     objectRef: {resource: pods, namespace: shop}, userAgent: 'kubectl/v1.33.4 (darwin/arm64)
     kubernetes/74cdb42'}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
     objectRef: {resource: pods, namespace: shop}, userAgent: 'kubectl.exe/v1.33.4 (windows/amd64)
     kubernetes/74cdb42'}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
     objectRef: {resource: pods, namespace: shop}, userAgent: 'Mozilla/5.0 (X11; Linux x86_64)'}
  - {protoPayload: {serviceName: k8s.io, methodName: io.k8s.core.v1.pods.list,
     authenticationInfo: {principalEmail: 'system:serviceaccount:shop:web'},
     requestMetadata: {callerSuppliedUserAgent: 'kubectl/v1.33.4 (darwin/arm64)
     kubernetes/74cdb42'}}}
  quiet:
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
     objectRef: {resource: pods, namespace: shop}, userAgent: 'kubectl/v1.33.4 (linux/amd64)
     kubernetes/74cdb42'}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: pods,
     namespace: shop}, userAgent: 'kubectl/v1.33.4 (darwin/arm64) kubernetes/74cdb42'}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: 'system:serviceaccount:shop:web'},
     objectRef: {resource: pods, namespace: shop}, userAgent: 'kube-proxy.exe/v1.33.4
     (windows/amd64) kubernetes/74cdb42'}
  - {apiVersion: audit.k8s.io/v1, verb: list, user: {username: ann}, objectRef: {resource: pods,
     namespace: shop}, impersonatedUser: {username: 'system:serviceaccount:shop:web'},
     userAgent: 'kubectl/v1.33.4 (darwin/arm64) kubernetes/74cdb42'}

- rule: GCP default service account used from a desktop
  fires:
  - {protoPayload: {serviceName: compute.googleapis.com, methodName: v1.compute.instances.list,
     authenticationInfo: {principalEmail: 123456789012-compute@developer.gserviceaccount.com},
     requestMetadata: {callerSuppliedUserAgent: 'google-cloud-sdk gcloud/546.0.0 environment/None
     (Macintosh; Intel Mac OS X 23.4.0),gzip(gfe)'}}}
  - {protoPayload: {serviceName: compute.googleapis.com, methodName: v1.compute.instances.list,
     authenticationInfo: {principalEmail: example@appspot.gserviceaccount.com},
     requestMetadata: {callerSuppliedUserAgent: 'google-cloud-sdk gcloud/546.0.0 environment/None
     (Windows NT 10.0.22621),gzip(gfe)'}}}
  - {protoPayload: {serviceName: compute.googleapis.com, methodName: v1.compute.instances.list,
     authenticationInfo: {principalEmail: 123456789012-compute@developer.gserviceaccount.com},
     requestMetadata: {callerSuppliedUserAgent: 'Mozilla/5.0 (X11; Linux x86_64)'}}}
  - {protoPayload: {serviceName: compute.googleapis.com, methodName: v1.compute.instances.list,
     authenticationInfo: {principalEmail: 123456789012-compute@developer.gserviceaccount.com,
     serviceAccountDelegationInfo: [{firstPartyPrincipal: {principalEmail: service-123456789012@compute-system.iam.gserviceaccount.com}}]},
     requestMetadata: {callerSuppliedUserAgent: 'google-cloud-sdk gcloud/546.0.0 environment/None
     (Macintosh; Intel Mac OS X 23.4.0),gzip(gfe)'}}}
  - window: {api.new_network: 1}
    record:
    - {protoPayload: {serviceName: compute.googleapis.com, methodName: v1.compute.instances.list,
       authenticationInfo: {principalEmail: 123456789012-compute@developer.gserviceaccount.com},
       requestMetadata: {callerSuppliedUserAgent: 'google-cloud-sdk gcloud/546.0.0 environment/GCE
       (Windows NT 10.0.22621),gzip(gfe)'}}}
  quiet:
  - {protoPayload: {serviceName: compute.googleapis.com, methodName: v1.compute.instances.list,
     authenticationInfo: {principalEmail: 123456789012-compute@developer.gserviceaccount.com},
     requestMetadata: {callerSuppliedUserAgent: 'google-cloud-sdk gcloud/546.0.0 environment/GCE
     (Linux 5.10.0-32-cloud-amd64),gzip(gfe)'}}}
  - {protoPayload: {serviceName: compute.googleapis.com, methodName: v1.compute.instances.list,
     authenticationInfo: {principalEmail: 123456789012-compute@developer.gserviceaccount.com},
     requestMetadata: {callerSuppliedUserAgent: 'google-cloud-sdk gcloud/546.0.0 environment/GCE
     (Windows NT 10.0.22621),gzip(gfe)'}}}
  - {protoPayload: {serviceName: compute.googleapis.com, methodName: v1.compute.instances.list,
     authenticationInfo: {principalEmail: ann@example.com},
     requestMetadata: {callerSuppliedUserAgent: 'google-cloud-sdk gcloud/546.0.0 environment/None
     (Macintosh; Intel Mac OS X 23.4.0),gzip(gfe)'}}}
  - {protoPayload: {serviceName: compute.googleapis.com, methodName: v1.compute.instances.list,
     authenticationInfo: {principalEmail: 123456789012-compute@developer.gserviceaccount.com,
     serviceAccountDelegationInfo: [{firstPartyPrincipal: {principalEmail: ann@example.com}}]},
     requestMetadata: {callerSuppliedUserAgent: 'google-cloud-sdk gcloud/546.0.0 environment/None
     (Macintosh; Intel Mac OS X 23.4.0),gzip(gfe)'}}}
  - {protoPayload: {serviceName: storage.googleapis.com, methodName: storage.objects.get,
     authenticationInfo: {principalEmail: 123456789012-compute@developer.gserviceaccount.com},
     requestMetadata: {callerSuppliedUserAgent: 'Mozilla/5.0 (X11; Linux x86_64)'}}}
