# Commands run in Kubernetes containers, and services exposed to the outside.
title: Kubernetes shell or attach session in a pod
id: 47dd85fe-2632-5e95-8d0e-9c5ad10bcbb4
status: test
description: >
  A user opened a shell in a container or attached to one, outside development and test namespaces.
  The session can use the pod's secrets and network position.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1609
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection_shell:
    objectRef.resource: pods
    objectRef.subresource: exec
    requestURI|re: 'command=([^&]*(%2[Ff]|/))?((ba|da|a|z|k)?sh|powershell|pwsh|cmd)(\.exe)?(&|$)'
  selection_attach:
    objectRef.resource: pods
    objectRef.subresource: attach
  manual:
    api.status: success
    caller_type: [user, anonymous]
  filter_development:
    objectRef.namespace|re:
      - '(^|-)(dev|development|staging|stage|test|testing|qa|sandbox|preview)(-|$)'
  condition: 1 of selection_* and manual and not filter_development
falsepositives:
  - Debugging
level: low
---
title: Kubernetes command run in a system pod
id: 4d5fceca-0b2b-51cd-ad4d-233b386da3bd
status: test
description: >
  A command was run in a pod in kube-system. These pods often have node access and powerful
  credentials.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1609
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    objectRef.resource: pods
    objectRef.subresource: [exec, attach]
    objectRef.namespace: kube-system
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Debugging of cluster components
level: medium
---
title: Kubernetes credentials read through exec
id: f4385b0b-11f3-58cd-9238-b049ccea3e61
status: test
description: >
  A command in a container named the service account token, cloud credentials or the metadata
  service. The caller can reuse these credentials elsewhere.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1528
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    objectRef.resource: pods
    objectRef.subresource: [exec, attach]
    requestURI|re:
      - '(?i)serviceaccount(%2F|/)token|169\.254\.169\.254|metadata\.google\.internal'
      - '(?i)\.aws(%2F|/)credentials|etc(%2F|/)shadow|\.kube(%2F|/)config'
  succeeded:
    api.status: success
  condition: selection and succeeded
falsepositives:
  - Debugging of workload identity
level: medium
---
title: Kubernetes escape or reverse shell through exec
id: cd333791-8c85-5a6f-ade8-38fda3b47fb5
status: test
description: >
  A command in a container enters the node's namespaces or file system, or starts a reverse shell.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1609
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    objectRef.resource: pods
    objectRef.subresource: [exec, attach]
    requestURI|re:
      - '(?i)nsenter|chroot(&command=|\+|%20)(%2F|/)|-i(\+|%20).*dev(%2F|/)tcp|release_agent'
  succeeded:
    api.status: success
  condition: selection and succeeded
falsepositives:
  - Administrators that debug a node
level: high
---
title: Kubernetes exec request
id: 31c56847-2ed4-54a8-aec9-2668b4c3c682
name: kubernetes_exec
status: test
description: >
  A caller ran a command in a pod. This is a building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1609
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    objectRef.resource: pods
    objectRef.subresource: [exec, attach]
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Ordinary use
level: informational
---
title: Kubernetes commands run in many pods
id: 8d755651-d85c-5edd-b24b-65b0e9d77dec
status: test
description: >
  One caller ran commands in at least ten pods within two minutes. Attackers sweep pods for tokens
  and secrets.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1609
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - kubernetes_exec
  group-by:
    - user
  timespan: 2m
  condition:
    field: objectRef.name
    gte: 10
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Backup hooks
  - CI runners
level: medium
---
title: Kubernetes kubelet reached through the node proxy
id: 02af893f-d22b-512e-951a-7f32b097b0ad
status: test
description: >
  A caller used nodes/proxy to list or enter the pods of a node. This bypasses admission control and
  the audit of the pods themselves.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1609
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    objectRef.resource: nodes
    objectRef.subresource: proxy
    requestURI|re: '/proxy/+(run|exec|attach|portForward|pods|runningpods)\b'
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Debugging of a kubelet
level: medium
---
title: Kubernetes service exposed on node ports
id: 2497ba4b-7371-51f1-bea6-706ea9f22650
status: test
description: >
  A user created a NodePort service, or one with external IP addresses. It can be reached without
  passing the ingress or a load balancer.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1133
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [create, update, patch]
    objectRef.resource: services
  exposed_port:
    requestObject.spec.type: NodePort
  exposed_address:
    requestObject.spec.externalIPs|re: '[0-9]'
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: selection and 1 of exposed_* and manual
falsepositives:
  - Development clusters
level: low
---
title: Kubernetes ingress without TLS
id: 4cb7623e-b67c-55f1-bca9-29c7bd1975c9
status: test
description: >
  A user published a service through an ingress that has no TLS settings. Credentials that pass
  through it may travel in plain text.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1133
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: create
    objectRef.resource: ingresses
    requestObject.spec|exists: true
  manual:
    api.status: success
    caller_type: [user, anonymous]
  filter_tls:
    requestObject|contains: ['"tls"', certificate, ssl-cert]
  condition: selection and manual and not filter_tls
falsepositives:
  - TLS termination at a load balancer
level: low
