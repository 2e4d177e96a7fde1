# Temporary keys that AWS has issued to a function, container, build or instance. Such a key never
# leaves its machine unless someone takes it from there.
title: AWS workload key used from a desktop
id: 4138ed16-4f85-43a8-86e5-164e291c85a8
status: test
description: >
  A key that AWS issued to a workload was used from macOS, from Kali Linux or from a browser. It has
  been stolen from the workload's environment or from its metadata service.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1552.005
  - watchfire.hostile
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    window.api.workload_key: 1
  client_mac:
    userAgent|contains: ['Darwin/', 'os/macos', 'Mac_OS_X']
  client_kali:
    userAgent|contains: -kali
  client_browser:
    userAgent|re: '^\[?Mozilla/5\.0 \((Windows NT|Macintosh|X11)'
  mac_instance: # EC2 also runs macOS
    userIdentity.principalId|contains: ':i-'
    window.api.workload_key_moved: 0
  presigned_url: # signed by the workload, and sent by its clients
    additionalEventData.AuthenticationMethod: QueryString
  storage: # browsers also upload with signed forms
    eventSource: s3.amazonaws.com
  condition: >-
    selection and not presigned_url
    and ((client_mac and not mac_instance) or client_kali or (client_browser and not storage))
falsepositives:
  - Developers who debug a function with a copy of its environment
level: high
---
title: AWS workload key used from a second network with the CLI
id: 6b9693b6-eaa2-48dd-8d0e-392989f174d8
status: test
description: >
  A key that AWS issued to a workload appeared in a second network, where someone used it from the
  command line.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1552.005
  - watchfire.hostile
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    window.api.workload_key_moved: 1
    userAgent|re: '^\[?aws-cli/'
  in_aws: # the CLI names the service that it runs in
    userAgent|contains: exec-env/
  instance: # its address changes when it gets an Elastic IP address
    userIdentity.principalId|contains: ':i-'
  condition: selection and not in_aws and not instance
falsepositives:
  - A container that runs the CLI behind several NAT gateways
level: high
---
title: AWS workload key used from a second network
id: fa53c4b2-371f-4ff0-8545-97097c4b5731
status: test
description: >
  A key that AWS issued to a workload was used from another public network than at first.
author: Watchfire
date: 2027-01-04
tags:
  - attack.credential-access
  - attack.t1552.005
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    window.api.workload_key_moved: 1
  function: # a function outside a VPC has no fixed address
    userAgent|contains: exec-env/AWS_Lambda
  condition: selection and not function
falsepositives:
  - A workload with several outbound addresses, or one whose address has changed
level: medium
