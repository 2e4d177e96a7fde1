# Credentials of an EC2 instance that are used away from the instance.
title: AWS direct call with instance credentials
id: 35f6aa47-5ad9-5108-bd2d-18bc3026fad4
name: aws_instance_call
status: test
description: >
  An EC2 instance's session called a public endpoint, so the record has the address of whoever holds
  the credentials. This is a building block for a correlation.
author: Watchfire
date: 2026-12-31
tags:
  - attack.credential-access
  - attack.t1552.005
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    userIdentity.principalId|contains: ':i-'
    sourceIPAddress|re: '^[0-9a-fA-F.:]+$'
  filter_endpoint: # has the instance's private address
    vpcEndpointId|startswith: vpce-
  filter_service:
    userIdentity.invokedBy|re: .
  filter_identity_proof: # signed by the instance, and sent by the server that it logs on to
    eventName: GetCallerIdentity
  filter_presigned_url: # signed by the instance, and sent by its clients
    eventName: [GetObject, HeadObject, PutObject, UploadPart]
    additionalEventData.AuthenticationMethod: QueryString
  condition: selection and not 1 of filter_*
falsepositives:
  - Ordinary use
level: informational
---
title: AWS instance credentials used from two addresses
id: b72a746f-6e0a-5be9-8e97-7c9fb2fda310
name: aws_instance_two_addresses
status: test
description: >
  One EC2 instance's session called from two addresses within an hour. Its credentials may have been
  stolen from the metadata service.
author: Watchfire
date: 2026-12-31
tags:
  - attack.credential-access
  - attack.t1552.005
  - watchfire.dual-use
correlation:
  type: value_count
  rules:
    - aws_instance_call
  group-by:
    - userIdentity.principalId
  timespan: 1h
  condition:
    field: sourceIPAddress
    gte: 2
custom_attributes:
  rsigma.action: reset
  rsigma.suppress: 1h
falsepositives:
  - An instance whose public address changed
  - An instance with several outbound addresses
level: low
---
title: AWS identity checked with instance credentials
id: 478f80cc-6256-53ff-ae3f-506ac3630cd9
name: aws_instance_identity
status: test
description: >
  An EC2 instance's session asked whom it belongs to. This is a building block for a correlation.
author: Watchfire
date: 2026-12-31
tags:
  - attack.credential-access
  - attack.t1552.005
  - watchfire.dual-use
logsource:
  product: aws
  service: cloudtrail
detection:
  selection:
    userIdentity.principalId|contains: ':i-'
    eventName: GetCallerIdentity
  condition: selection
falsepositives:
  - Ordinary use
level: informational
---
title: AWS instance credentials tried out from another address
id: 0fff3181-1e12-57f0-b6f8-aef5236d0b4d
status: test
description: >
  An EC2 instance's session appeared at a second address and checked its identity within ten
  minutes. Attackers begin in this way after they steal credentials from the metadata service.
author: Watchfire
date: 2026-12-31
tags:
  - attack.credential-access
  - attack.t1552.005
  - watchfire.dual-use
correlation:
  type: temporal
  rules:
    - aws_instance_two_addresses
    - aws_instance_identity
  group-by:
    - userIdentity.principalId
  timespan: 10m
  condition:
    gte: 2
  generate: true
custom_attributes:
  rsigma.action: reset
falsepositives:
  - An instance whose public address changed
  - An instance with several outbound addresses
level: medium
