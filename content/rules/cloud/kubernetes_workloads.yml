# Kubernetes workloads that are malicious or can reach their node.
title: Kubernetes privileged workload
id: 5f669f38-4f9c-52db-9bb7-70f86f9bd530
status: test
description: >
  A pod or a pod template has a privileged container. Such a container can take over its node.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1611
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [create, update, patch]
    objectRef.resource:
      - pods
      - deployments
      - daemonsets
      - statefulsets
      - replicasets
      - replicationcontrollers
      - jobs
      - cronjobs
    requestObject|re: '"privileged":\s*true'
  succeeded:
    api.status: success
  filter_node:
    user|startswith: 'system:node:'
  filter_agents:
    user:
      - system:serviceaccount:kube-system:daemon-set-controller
      - system:serviceaccount:kube-system:deployment-controller
      - system:serviceaccount:kube-system:cronjob-controller
      - system:serviceaccount:kube-system:generic-garbage-collector
  filter_system:
    objectRef.namespace: kube-system
    caller_type: [automation, service]
  condition: selection and succeeded and not 1 of filter_*
falsepositives:
  - Network, storage and monitoring agents
level: low
---
title: Kubernetes pod prepared for escape to the node
id: 5a67a13e-e117-529c-9e56-35e3e9cd5f8f
status: test
description: >
  A single pod is privileged and also shares the node's processes or mounts its root file system.
  This gives a root shell on the node.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1611
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: create
    objectRef.resource: pods
    requestObject|re: '"privileged":\s*true'
  node:
    requestObject|re: ['"hostPID":\s*true', '"hostPath":\s*\{[^}]*"path":\s*"/"']
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and node and succeeded and not filter_service
falsepositives:
  - Administrators that debug a node
level: high
---
title: Kubernetes workload mounts a sensitive node path
id: 474f9a40-4d21-52f9-a2b3-d0d74a74bfae
status: test
description: >
  A workload or a persistent volume mounts the node's root, a system directory or a container
  runtime socket. It can read credentials there or run code on the node.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1611
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [create, update, patch]
    objectRef.resource:
      - pods
      - deployments
      - daemonsets
      - statefulsets
      - replicasets
      - replicationcontrollers
      - jobs
      - cronjobs
      - persistentvolumes
    requestObject|re:
      - '"hostPath":\s*\{[^}]*"path":\s*"/(etc|root|home|proc|dev|boot|var|var/run|run)?/?"'
      - '"hostPath":\s*\{[^}]*"path":\s*"(/etc/(kubernetes|cron|ssh|shadow)|/root/|/var/lib/etcd)'
      - '"hostPath":\s*\{[^}]*"path":\s*"/var/lib/kubelet(/pki|/pods)?/?"'
      - '"hostPath":\s*\{[^}]*"path":\s*"[^"]*(docker|containerd|crio)\.sock"'
  succeeded:
    api.status: success
  filter_node:
    user|startswith: 'system:node:'
  filter_agents:
    user:
      - system:serviceaccount:kube-system:daemon-set-controller
      - system:serviceaccount:kube-system:deployment-controller
      - system:serviceaccount:kube-system:cronjob-controller
      - system:serviceaccount:kube-system:generic-garbage-collector
  filter_system:
    objectRef.namespace: kube-system
    caller_type: [automation, service]
  filter_deployed_agent:
    objectRef.resource: daemonsets
    caller_type: automation
  condition: selection and succeeded and not 1 of filter_*
falsepositives:
  - Installation of monitoring and security agents
level: medium
---
title: Kubernetes workload shares a node namespace
id: e8d87e5a-dfee-50a2-abf7-40bdf9922b35
status: test
description: >
  A workload uses the node's network, process or IPC namespace. It can observe other workloads and
  bypass network policies.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1611
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [create, update, patch]
    objectRef.resource:
      - pods
      - deployments
      - daemonsets
      - statefulsets
      - replicasets
      - replicationcontrollers
      - jobs
      - cronjobs
    requestObject|re: '"host(Network|PID|IPC)":\s*true'
  succeeded:
    api.status: success
  filter_node:
    user|startswith: 'system:node:'
  filter_agents:
    user:
      - system:serviceaccount:kube-system:daemon-set-controller
      - system:serviceaccount:kube-system:deployment-controller
      - system:serviceaccount:kube-system:cronjob-controller
      - system:serviceaccount:kube-system:generic-garbage-collector
  filter_system:
    objectRef.namespace: kube-system
    caller_type: [automation, service]
  condition: selection and succeeded and not 1 of filter_*
falsepositives:
  - Network and monitoring agents
level: low
---
title: Kubernetes workload adds a dangerous capability
id: 5eaf2f4a-88c6-5a23-a165-3e6eabb89090
status: test
description: >
  A container adds a Linux capability that allows an escape to the node, such as SYS_ADMIN or
  SYS_MODULE.
author: Watchfire
date: 2026-12-28
tags:
  - attack.privilege-escalation
  - attack.t1611
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [create, update, patch]
    objectRef.resource:
      - pods
      - deployments
      - daemonsets
      - statefulsets
      - replicasets
      - replicationcontrollers
      - jobs
      - cronjobs
    requestObject|re:
      - '"add":\s*\[[^\]]*"(CAP_)?(ALL|SYS_(ADMIN|MODULE|PTRACE|RAWIO)|DAC_READ_SEARCH|BPF)"'
  succeeded:
    api.status: success
  filter_node:
    user|startswith: 'system:node:'
  filter_agents:
    user:
      - system:serviceaccount:kube-system:daemon-set-controller
      - system:serviceaccount:kube-system:deployment-controller
      - system:serviceaccount:kube-system:cronjob-controller
      - system:serviceaccount:kube-system:generic-garbage-collector
  filter_system:
    objectRef.namespace: kube-system
    caller_type: [automation, service]
  condition: selection and succeeded and not 1 of filter_*
falsepositives:
  - Profilers and storage drivers
level: low
---
title: Kubernetes workload created manually in a system namespace
id: 54ce679f-ca23-5e1d-b17f-3a6cf9e48e26
status: test
description: >
  A user created a workload in kube-system or kube-public. Workloads there look like cluster
  components and can use powerful service accounts.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1610
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: create
    objectRef.resource:
      - pods
      - deployments
      - daemonsets
      - statefulsets
      - replicasets
      - replicationcontrollers
      - jobs
      - cronjobs
    objectRef.subresource: null
    objectRef.namespace: [kube-system, kube-public, kube-node-lease]
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: selection and manual
falsepositives:
  - Installation of cluster add-ons
level: low
---
title: Kubernetes cryptominer deployed
id: 567231c4-ed49-5d01-b42a-0ccca616e4a7
status: test
description: >
  A workload names a mining program or a mining pool protocol.
author: Watchfire
date: 2026-12-28
tags:
  - attack.impact
  - attack.t1496.001
  - watchfire.hostile
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [create, update, patch]
    objectRef.resource:
      - pods
      - deployments
      - daemonsets
      - statefulsets
      - replicasets
      - replicationcontrollers
      - jobs
      - cronjobs
    requestObject|contains:
      - xmrig
      - xmr-stak
      - cpuminer
      - ethminer
      - nbminer
      - 'minerd '
      - 'stratum+tcp'
      - 'stratum+ssl'
      - '--donate-level'
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Authorized mining
level: high
---
title: Kubernetes workload runs a reverse shell or an attack tool
id: 7dd2ee49-ed69-50ec-88ed-e5b60593fafe
status: test
description: >
  A workload's image or command contains a reverse shell or a tool for attacks on clusters.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1610
  - watchfire.hostile
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [create, update, patch]
    objectRef.resource:
      - pods
      - deployments
      - daemonsets
      - statefulsets
      - replicasets
      - replicationcontrollers
      - jobs
      - cronjobs
    requestObject|re:
      - '(ba)?sh -i [^"]*/dev/tcp/|\bnc(at)? [^"]*-e /bin/|socat [^"]*(exec|EXEC):'
      - '"image":\s*"[^"]*(kalilinux|kube-hunter|peirates|metasploit|kubeletctl)'
  succeeded:
    api.status: success
  filter_service:
    caller_type: service
  condition: selection and succeeded and not filter_service
falsepositives:
  - Authorized penetration tests
level: high
---
title: Kubernetes cron job created manually
id: 2b1ecd43-9724-57e8-99f7-bbc48c1fc550
status: test
description: >
  A user created a cron job. It starts its containers again after they are removed, which gives
  persistence.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1053.007
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: create
    objectRef.resource: cronjobs
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: selection and manual
falsepositives:
  - Teams that deploy without a pipeline
level: low
---
title: Kubernetes ephemeral container added
id: 3f510f14-1aed-5229-845e-ce90fba88283
status: test
description: >
  A container was added to a running pod. It can read the pod's secrets and processes without a
  restart.
author: Watchfire
date: 2026-12-28
tags:
  - attack.execution
  - attack.t1610
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: [create, update, patch]
    objectRef.resource: pods
    objectRef.subresource: ephemeralcontainers
  succeeded:
    api.status: success
  condition: selection and succeeded
falsepositives:
  - Debugging with kubectl debug
level: low
---
title: Kubernetes privileged pod created by a user
id: 3c93faf9-1bdc-4a8c-9993-8fbd49938399
status: test
description: >
  A user directly created a pod with a privileged container, which can take over its node. Agents
  that need this privilege normally get their pods from a controller.
author: Watchfire
date: 2027-01-04
tags:
  - attack.privilege-escalation
  - attack.t1611
  - watchfire.dual-use
logsource:
  product: kubernetes
  service: audit
detection:
  selection:
    verb: create
    objectRef.resource: pods
    requestObject|re: '"privileged":\s*true'
  manual:
    api.status: success
    caller_type: [user, anonymous]
  condition: selection and manual
falsepositives:
  - Administrators who debug a node
level: medium
