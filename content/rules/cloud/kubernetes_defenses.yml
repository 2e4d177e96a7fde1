# Changes to the controls of a Kubernetes cluster, and destruction.
title: Kubernetes admission webhook changed manually
id: 8b2dad46-5d3d-5430-af32-f21e2dd3704e
status: test
description: >
  A user created an admission webhook or changed a mutating one. It can read or modify every object
  that is submitted, including pods and secrets.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1546
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection_mutating:
    verb: [create, update, patch]
    objectRef.resource: mutatingwebhookconfigurations
  selection_validating:
    verb: create
    objectRef.resource: validatingwebhookconfigurations
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: 1 of selection_* and manual
falsepositives:
  - Installation of operators and policy engines
level: low
---
title: Kubernetes security policy removed
id: 8c09e7b0-eb87-5222-a0f6-7df639fd3a32
status: test
description: >
  A user deleted an admission policy or a network policy, or lifted Pod Security enforcement for a
  namespace. Workloads that were blocked can then run or connect.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1562.001
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection_deleted:
    verb: [delete, deletecollection]
    objectRef.resource:
      - validatingwebhookconfigurations
      - validatingadmissionpolicies
      - validatingadmissionpolicybindings
      - podsecuritypolicies
      - networkpolicies
      - clusterpolicies
      - constrainttemplates
  selection_label:
    verb: [update, patch]
    objectRef.resource: namespaces
    requestObject|re: '"pod-security\.kubernetes\.io/enforce":\s*("privileged"|null)'
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: 1 of selection_* and manual
falsepositives:
  - Removal of an application or an operator
level: low
---
title: Kubernetes cluster DNS or IAM mapping changed manually
id: e0e68fe3-611f-5cfc-8c9a-8e9d9faf83ca
status: test
description: >
  A user changed the CoreDNS settings or the aws-auth map. These can redirect the cluster's traffic
  or admit new administrators.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1565.001
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [update, patch]
    objectRef.resource: configmaps
    objectRef.namespace: kube-system
    objectRef.name: [coredns, coredns-custom, kube-dns, aws-auth]
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: selection and manual
falsepositives:
  - Cluster administration
level: low
---
title: Kubernetes events deleted
id: e5549ddc-1549-58e9-bd75-c3351175ba70
status: test
description: >
  A caller other than the control plane deleted events. They record which pods were started and
  which images were pulled.
author: Watchfire
date: 2026-12-28
tags:
  - attack.defense-evasion
  - attack.t1070
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [delete, deletecollection]
    objectRef.resource: events
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Cleanup scripts
level: medium
---
title: Kubernetes namespace, volume or node deleted by a user
id: f0bf8a9d-22b1-543a-bca7-c78cbc4231c5
name: kubernetes_store_deleted
status: test
description: >
  A user deleted a namespace, a volume, a stateful set or a node. This is a building block for a
  correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [delete, deletecollection]
    objectRef.resource: [namespaces, persistentvolumes, persistentvolumeclaims, statefulsets, nodes]
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: selection and manual
falsepositives:
  - Ordinary use
level: informational
---
title: Kubernetes mass deletion
id: 9c26e9a3-33a7-59fd-9130-deee56a7f570
status: test
description: >
  One user deleted at least 15 namespaces, volumes, stateful sets or nodes within five minutes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1485
  - watchfire.dual-use
correlation:
  type: event_count
  rules:
    - kubernetes_store_deleted
  group-by:
    - user
  timespan: 5m
  condition:
    gte: 15
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Cleanup of test environments
level: medium
