# Identities of workloads that are used from a person's computer. Containers run command-line tools
# too, so the client must name a desktop system or be a browser.
title: Kubernetes service account used from a desktop
id: 4e512508-f41f-477d-84c3-460c7217952b
status: test
description: >
  A service account was used with kubectl on macOS or Windows, or from a browser. Its token belongs
  in a pod, and may have been stolen from one.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1550.001
  - watchfire.dual-use
logsource:
  product: watchfire
  category: api
detection:
  selection:
    api.service: [kubernetes, k8s.io]
    user|startswith: 'system:serviceaccount:'
    user_agent|re:
      - '^kubectl\S* \((darwin|windows)/'
      - '^Mozilla/5\.0 \((Windows NT|Macintosh|X11)'
  condition: selection
falsepositives:
  - People whose kubeconfig or dashboard uses a service account's token
  - Build agents on macOS or Windows
level: medium
---
title: GCP default service account used from a desktop
id: bee9b08c-806a-49ec-8acc-95695a791a4c
status: test
description: >
  The default service account of Compute Engine or App Engine was used with gcloud on macOS or
  Windows, or from a browser. Its token may have been stolen from a workload's metadata server.
author: Watchfire
date: 2027-01-04
tags:
  - attack.defense-evasion
  - attack.t1550.001
  - watchfire.dual-use
logsource:
  product: gcp
  service: gcp.audit
detection:
  selection:
    user|endswith:
      - '-compute@developer.gserviceaccount.com'
      - '@appspot.gserviceaccount.com'
  client_gcloud:
    user_agent|re: 'gcloud/.*\((Macintosh|Windows NT)'
  client_browser:
    user_agent|re: '^Mozilla/5\.0 \((Windows NT|Macintosh|X11)'
  windows_instance:
    user_agent|re: ' environment/GCE .*\(Windows NT'
    window.api.new_network: 0
  signed_url: # the account that signed a URL appears as its caller
    api.service: storage.googleapis.com
    api.operation: [storage.objects.get, storage.objects.create]
  delegated:
    protoPayload.authenticationInfo.serviceAccountDelegationInfo.firstPartyPrincipal.principalEmail|contains: '@'
  delegated_by_service:
    protoPayload.authenticationInfo.serviceAccountDelegationInfo.firstPartyPrincipal.principalEmail|endswith: .gserviceaccount.com
  condition: >-
    selection and ((client_gcloud and not windows_instance) or (client_browser and not signed_url))
    and (not delegated or delegated_by_service)
falsepositives:
  - Developers who use a downloaded key of the account
level: medium
