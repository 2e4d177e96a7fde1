# Abuse of Kubernetes RBAC and credentials.
title: Kubernetes anonymous request allowed
id: 7f2c6e01-5254-5490-aaf2-a3a608c23fa1
status: test
description: >
  An unauthenticated caller read or changed a resource. The cluster is open to every client that can
  reach the API server.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    caller_type: anonymous
    objectRef.resource|exists: true
  succeeded:
    api.status: success
  filter_bootstrap:
    objectRef.namespace: kube-public
    verb: get
  condition: selection and succeeded and not filter_bootstrap
falsepositives:
  - Clusters that publish resources on purpose
level: high
---
title: Kubernetes cluster-admin role granted
id: 51131a61-b7df-5347-aebc-19dc974a6ffc
status: test
description: >
  A binding grants cluster-admin, or admin across the cluster. Its subjects control all workloads
  and secrets in its scope.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.006
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection_cluster_admin:
    verb: [create, update, patch]
    objectRef.resource: [clusterrolebindings, rolebindings]
    requestObject.roleRef.name: cluster-admin
  selection_admin:
    verb: [create, update, patch]
    objectRef.resource: clusterrolebindings
    requestObject.roleRef.name: admin
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: 1 of selection_* and succeeded and not filter_service
falsepositives:
  - Onboarding of administrators
  - Installation of deployment tools
level: medium
---
title: Kubernetes role granted to anonymous or all users
id: da383379-7d50-50a2-93d1-629095e3a897
status: test
description: >
  A binding grants a role to unauthenticated callers, to every authenticated caller or to every
  service account.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.006
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [create, update, patch]
    objectRef.resource: [clusterrolebindings, rolebindings]
    requestObject.subjects.name:
      - system:anonymous
      - system:unauthenticated
      - system:authenticated
      - system:serviceaccounts
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  filter_public:
    requestObject.roleRef.name:
      - system:public-info-viewer
      - system:discovery
      - system:basic-user
      - system:service-account-issuer-discovery
      - kubeadm:bootstrap-signer-clusterinfo
  condition: selection and succeeded and not 1 of filter_*
falsepositives:
  - Publication of the OIDC discovery documents
level: high
---
title: Kubernetes role with wildcard or escalation rights
id: 11f69f29-730e-57d8-b51e-fbca1479b31f
status: test
description: >
  A role covers all resources or verbs, or lets its holder run commands in pods, impersonate users
  or grant more rights.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.006
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [create, update, patch]
    objectRef.resource: [clusterroles, roles]
  rights_verbs:
    requestObject.rules.verbs: ['\*', escalate, bind, impersonate]
  rights_resources:
    requestObject.rules.resources:
      - '\*'
      - pods/exec
      - pods/attach
      - nodes/proxy
      - serviceaccounts/token
      - certificatesigningrequests/approval
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: selection and 1 of rights_* and manual
falsepositives:
  - Installation of operators
level: low
---
title: Kubernetes cluster role with write or secret access created
id: 5b552fff-0392-5e1d-ba1d-0eeb32a73c5d
status: test
description: >
  A user created a cluster role that can change resources or read secrets. Bound across the cluster,
  it reaches every namespace.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.006
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: create
    objectRef.resource: clusterroles
  rights_write:
    requestObject.rules.verbs: [create, update, patch, delete, deletecollection]
  rights_secrets:
    requestObject.rules.resources: secrets
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: selection and 1 of rights_* and manual
falsepositives:
  - Installation of operators
level: low
---
title: Kubernetes built-in role changed or deleted
id: cd89df89-378c-55ff-bfdd-c95ae3b963a6
status: test
description: >
  A built-in cluster role or binding was changed or deleted. Changes to these objects are easy to
  overlook and affect the control plane.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1098.006
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [update, patch, delete]
    objectRef.resource: [clusterroles, clusterrolebindings]
  name_system:
    objectRef.name|startswith: 'system:'
  name_default:
    objectRef.name: [cluster-admin, admin, edit, view]
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: selection and 1 of name_* and manual
falsepositives:
  - Cluster upgrades
  - Installation of add-ons with system names
level: medium
---
title: Kubernetes service account created in a system namespace
id: f1d386cb-17ce-5028-aa1c-cc75716ea7a7
status: test
description: >
  A user created a service account in kube-system or kube-public, where it looks like a cluster
  component.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1136.003
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: create
    objectRef.resource: serviceaccounts
    objectRef.subresource: null
    objectRef.namespace: [kube-system, kube-public]
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: selection and manual
falsepositives:
  - Installation of cluster add-ons
level: low
---
title: Kubernetes service account token issued manually
id: e09b94cc-d406-53cf-bd85-21c4ddfeea5e
status: test
description: >
  A user requested a service account token or created a secret that holds a permanent one. The token
  works from outside the cluster.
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
  selection_request:
    verb: create
    objectRef.resource: serviceaccounts
    objectRef.subresource: token
  selection_secret:
    verb: create
    objectRef.resource: secrets
    requestObject.type: kubernetes.io/service-account-token
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: 1 of selection_* and manual
falsepositives:
  - Setup of external tools
level: low
---
title: Kubernetes client certificate approved manually
id: f972ced9-b3d0-5c65-b6d4-2a793c0f7242
status: test
description: >
  A user approved a certificate request that is not for a kubelet. Client certificates cannot be
  revoked, so they give lasting access.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1649
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [create, update, patch]
    objectRef.resource: certificatesigningrequests
    objectRef.subresource: approval
  manual:
    api.status: success
    caller_type: [user, anonymous]
  filter_kubelet:
    requestObject.spec.signerName|contains: kubelet
  condition: selection and manual and not filter_kubelet
falsepositives:
  - Onboarding in clusters that use certificates
level: medium
---
title: Kubernetes secrets listed across all namespaces
id: dc4d03e0-add0-5070-a138-a942b90915a1
status: test
description: >
  A user, or a service account through a command line tool, listed the secrets of all namespaces.
  The response contains their values.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1552.007
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: list
    objectRef.resource: secrets
    objectRef.namespace: null
  caller_user:
    caller_type: [user, anonymous]
  caller_tool:
    userAgent|startswith: [kubectl, curl, Wget, python-requests]
    caller_type: automation
  succeeded:
    api.status: success
  filter_helm:
    requestURI|re: '^[^?]*\?labelSelector=([^&]*%2C)?owner%3Dhelm(%2C|&|$)'
  condition: selection and 1 of caller_* and succeeded and not filter_helm
falsepositives:
  - Administrators with cluster dashboards
level: medium
---
title: Kubernetes secret read by a user
id: 88de3720-42b5-54ac-87c3-82a7c2ba09c5
name: kubernetes_secret_read
status: test
description: >
  A user read secrets other than Helm releases. This is a building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1552.007
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [get, list]
    objectRef.resource: secrets
  manual:
    api.status: success
    caller_type: [user, anonymous]
  filter_helm:
    - objectRef.name|startswith: sh.helm.release.
    - verb: list
      requestURI|re: '^[^?]*\?labelSelector=([^&]*%2C)?owner%3Dhelm(%2C|&|$)'
  condition: selection and manual and not filter_helm
falsepositives:
  - Ordinary use
level: informational
---
title: Kubernetes secrets read in many namespaces
id: e6594250-7b6d-59ea-bb9f-bd227bb442bc
status: test
description: >
  One user read secrets in at least six namespaces within five minutes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1552.007
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - kubernetes_secret_read
  group-by:
    - user
  timespan: 5m
  condition:
    field: objectRef.namespace
    gte: 6
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Migration or backup of a cluster
level: medium
---
title: Kubernetes credentials stored in a ConfigMap
id: 515a4a6f-bf53-58cd-a545-953759c80ddf
status: test
description: >
  A ConfigMap has a key for a password or an access key, or contains a private key. ConfigMaps are
  readable by more users than secrets are.
author: Watchfire
date: 2026-12-28
tags:
  - attack.credential-access
  - attack.t1552.001
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [create, update, patch]
    objectRef.resource: configmaps
    requestObject.data|re:
      - '(?i)aws[_.-]?(s3[_.-])?(secret[_.-])?access[_.-]?key|BEGIN [A-Z ]*PRIVATE KEY'
      - '(?i)(password|passphrase)\\?"?\s*[:=]\s*\\?"?[a-z0-9]'
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Placeholders in settings
level: low
---
title: Kubernetes service account checks its own permissions
id: 357cb8a5-bc07-58ce-94f0-31f4a45863f4
status: test
description: >
  A service account listed its permissions with a command line tool. Attackers do this first with a
  stolen token.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1069
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    objectRef.resource: selfsubjectrulesreviews
    caller_type: automation
    userAgent|startswith: [kubectl, curl, Wget, python-requests]
  succeeded:
    api.status: success
  condition: selection and succeeded
falsepositives:
  - Debugging of RBAC from a pod
level: medium
---
title: Kubernetes request forbidden
id: f1729920-ab5c-50e3-83d9-043acf9ef29d
name: kubernetes_forbidden
status: test
description: >
  RBAC refused a request of an authenticated caller. This is a building block for a correlation.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1613
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    api.status: denied
    responseStatus.code: 403
    caller_type: [user, automation]
  filter_kubectl:
    caller_type: user
    verb: [list, watch]
    objectRef.resource:
      - pods
      - services
      - deployments
      - daemonsets
      - statefulsets
      - replicasets
      - replicationcontrollers
      - jobs
      - cronjobs
      - horizontalpodautoscalers
  condition: selection and not filter_kubectl
falsepositives:
  - Ordinary use
level: informational
---
title: 'Kubernetes enumeration: many resource types forbidden'
id: 925b26ec-034f-5929-806b-8dbcbab50e0b
status: test
description: >
  One caller was refused at least eight kinds of resource within five minutes. Attackers probe the
  reach of a stolen token.
author: Watchfire
date: 2026-12-28
tags:
  - attack.discovery
  - attack.t1613
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - kubernetes_forbidden
  group-by:
    - user
  timespan: 5m
  condition:
    field: objectRef.resource
    gte: 8
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Dashboards and operators with incomplete roles
level: medium
---
title: Kubernetes impersonation of a cluster administrator
id: 5d2f57ae-bff7-5a3d-80f9-b4c33377c673
status: test
description: >
  A caller impersonated the system:masters group or a service account in kube-system. Members of
  that group bypass RBAC.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1134
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection_group:
    impersonatedUser.groups: system:masters
  selection_account:
    impersonatedUser.username|startswith: 'system:serviceaccount:kube-system:'
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: 1 of selection_* and manual
falsepositives:
  - Administrators that elevate through impersonation
level: medium
---
title: Kubernetes system secrets listed by a user
id: 187e38ff-d582-4676-883b-64db31f718c9
status: test
description: >
  A user listed the secrets of kube-system. The response includes their values, such as the tokens
  of the cluster's own components.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1552.007
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: list
    objectRef.resource: secrets
    objectRef.namespace: kube-system
  manual:
    api.status: success
    caller_type: [user, anonymous]
  filter_helm: # this selector returns only Helm's release records
    requestURI|re: '^[^?]*\?labelSelector=([^&]*%2C)?owner%3Dhelm(%2C|&|$)'
  condition: selection and manual and not filter_helm
falsepositives:
  - Administrators who troubleshoot a cluster component
  - Cluster dashboards
level: low
---
title: Kubernetes request denied during impersonation
id: 488ab5e6-397a-4521-825d-c831e47a6339
status: test
description: >
  A caller impersonated another account, and the request was denied. Attackers try other identities
  to find out their permissions.
author: Watchfire
date: 2027-01-04
tags:
  - attack.discovery
  - attack.t1069
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    impersonatedUser.username|exists: true
    api.status: denied
  condition: selection
falsepositives:
  - Administrators who test a role with kubectl --as
  - Access proxies that impersonate their users
level: low
