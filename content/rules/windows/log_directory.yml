# Attacks on Active Directory: rogue replication, permissions, policies, delegation and keys. Domain
# controllers log these events only if directory auditing is enabled.
title: DCSync by a non-machine account
id: 48f0ecc8-af24-4360-a01b-8550a829b317
status: test
description: >
  A user account requested directory replication with secrets, which only domain controllers need.
  The response contains the password hashes of all accounts.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.006
  - watchfire.hostile
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4662
    Properties|contains:
      - 1131f6ad-9c07-11d1-f79f-00c04fc2dcd2
      - 89e95b76-444d-4c62-991a-0facbeda640c
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_cloud:
    SubjectUserName|startswith:
      - MSOL_
      - AAD_
  condition: selection and not 1 of filter_*
falsepositives:
  - Cloud directory synchronization, whose account should be excluded by name
level: high
---
title: 'Possible DCSync: replication rights used by a non-machine account'
id: 76947852-acd4-4d6e-95e5-f75c47c10349
status: test
description: >
  A user account exercised the Replicating Directory Changes right. It reveals no secrets by itself,
  but DCSync tools use it together with a second right.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.006
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4662
    Properties|contains: 1131f6aa-9c07-11d1-f79f-00c04fc2dcd2
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_cloud:
    SubjectUserName|startswith:
      - MSOL_
      - AAD_
  condition: selection and not 1 of filter_*
falsepositives:
  - Synchronization with other directories
level: medium
---
title: 'DCShadow: domain controller registered by a user'
id: 534f70b0-e8b3-455a-9b0a-3b492809771b
status: test
description: >
  A user created a domain controller object in a site. A rogue controller can change the directory
  through replication, with little logging.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1207
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5137
    ObjectClass:
      - server
      - nTDSDSA
    ObjectDN|contains: 'CN=Sites,CN=Configuration'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Promotion of a domain controller
level: high
---
title: Active Directory replication source added
id: 5d7d8255-8b87-40a8-a9d7-96d291c17656
name: windows_source_came
status: test
description: >
  A replication source was added. This is a building block for the DCShadow correlation and harmless
  by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1207
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4928
  condition: selection
falsepositives:
  - A new domain controller
level: informational
---
title: Active Directory replication source removed
id: d1264753-67b6-4025-9899-947e0f13cf34
name: windows_source_went
status: test
description: >
  A replication source was removed. This is a building block for the DCShadow correlation and
  harmless by itself.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1207
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4929
  condition: selection
falsepositives:
  - Demotion of a domain controller
level: informational
---
title: 'DCShadow: short-lived replication source'
id: 575fbfe5-ab5a-43f0-bd68-91833d966477
status: test
description: >
  A replication source was added and removed within ten minutes. DCShadow changes the directory in
  this way without the usual audit events.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1207
  - watchfire.dual-use
correlation:
  type: temporal_ordered
  rules:
    - windows_source_came
    - windows_source_went
  group-by:
    - Computer
  timespan: 10m
falsepositives:
  - Replication repairs
level: high
---
title: DCSync rights granted on the domain
id: 42aa4adf-91fe-4b19-a7de-6483cb8606cf
status: test
description: >
  The permissions of the domain object were changed and now include replication rights. Their holder
  can obtain all password hashes.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1003.006
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    ObjectClass: domainDNS
    AttributeLDAPDisplayName: nTSecurityDescriptor
    OperationType: '%%14674'
    AttributeValue|contains:
      - 1131f6ad-9c07-11d1-f79f-00c04fc2dcd2
      - 1131f6aa-9c07-11d1-f79f-00c04fc2dcd2
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Setup of Exchange or cloud directory synchronization
level: high
---
title: Active Directory object permissions changed
id: 5e7bbb27-8a60-47c9-bfd0-ad1865cf1fa1
status: test
description: >
  The permissions of a directory object were changed. Attackers add entries to escalate privileges
  or keep control.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1222.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    AttributeLDAPDisplayName: nTSecurityDescriptor
    OperationType: '%%14674'
  selection_access:
    EventID: 4662
    ObjectServer: DS
    AccessMask:
      - '0x40000'
      - '0x80000'
      - '0xc0000'
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_own:
    ObjectClass:
      - groupPolicyContainer
      - dnsNode
      - domainDNS
  condition: 1 of selection* and not 1 of filter_*
falsepositives:
  - Delegation of administration
  - Software setup
level: low
---
title: Domain root permissions changed
id: d79a7c5c-62b6-45c8-8583-cab65d24f348
status: test
description: >
  The permissions of the domain object were changed. They are inherited by all objects in the
  domain.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1222.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    ObjectClass: domainDNS
    AttributeLDAPDisplayName: nTSecurityDescriptor
    OperationType: '%%14674'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Exchange setup
  - Delegation of administration
level: medium
---
title: Group Policy object permissions changed
id: 9e8cef26-ba6d-42a1-8312-9eb2356e9132
status: test
description: >
  The permissions of a GPO were changed. Write access to a GPO allows code execution on every
  computer that applies it.
author: Watchfire
date: 2026-12-22
tags:
  - attack.defense-evasion
  - attack.t1222.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    ObjectClass: groupPolicyContainer
    AttributeLDAPDisplayName: nTSecurityDescriptor
    OperationType: '%%14674'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Delegation of policies
  - Security filtering
level: medium
---
title: AdminSDHolder modified
id: 5deee8b9-237d-401f-a54b-752f389367d8
status: test
description: >
  The AdminSDHolder object was changed. Its permissions are copied to all privileged accounts every
  hour, which makes it a lasting backdoor.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    ObjectDN|startswith: 'CN=AdminSDHolder,'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Unlikely
level: high
---
title: Group Policy object modified
id: a85dd43b-cd28-4399-a1d6-b14577d44233
status: test
description: >
  A GPO was changed. Attackers use Group Policy to weaken settings or deploy malware across a
  domain.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1484.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    ObjectClass: groupPolicyContainer
    AttributeLDAPDisplayName:
      - versionNumber
      - gPCMachineExtensionNames
      - gPCUserExtensionNames
      - gPCFileSysPath
    OperationType: '%%14674'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Policy administration
level: low
---
title: Scheduled task or script added to a Group Policy object
id: 1983a8b2-3cff-4d62-bb40-32732f6e140f
status: test
description: >
  A GPO gained the extension for scheduled tasks or scripts. Ransomware is often deployed in this
  way.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1484.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    AttributeLDAPDisplayName:
      - gPCMachineExtensionNames
      - gPCUserExtensionNames
    OperationType: '%%14674'
    AttributeValue|contains:
      - AADCED64-746C-4633-A97C-D61349046527
      - CAB54552-DEEA-4691-817E-ED4A4D1AFC72
      - 42B5FAAE-6536-11D2-AE5A-0000F87571E3
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Software deployment through Group Policy
level: medium
---
title: Group Policy object created or linked
id: b42ab397-f11d-47a9-9dae-b91e258bb326
status: test
description: >
  A GPO was created or linked. It can run code on every computer in its scope.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1484.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection_made:
    EventID: 5137
    ObjectClass: groupPolicyContainer
  selection_linked:
    EventID: 5136
    AttributeLDAPDisplayName: gPLink
    OperationType: '%%14674'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: 1 of selection_* and not filter_machine
falsepositives:
  - Policy administration
level: low
---
title: Resource-based constrained delegation configured
id: 72afc109-74a1-404d-8124-3000d67512db
status: test
description: >
  The msDS-AllowedToActOnBehalfOfOtherIdentity attribute of a computer was written. The listed
  account can impersonate administrators on that computer.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    AttributeLDAPDisplayName: msDS-AllowedToActOnBehalfOfOtherIdentity
    OperationType: '%%14674'
  condition: selection
falsepositives:
  - Setup of clusters and some web servers
level: high
---
title: Constrained delegation attribute modified
id: 578ca47a-b568-48e1-8dc9-1aa0cf9c81dc
status: test
description: >
  The msDS-AllowedToDelegateTo attribute was written. The account can impersonate users to the
  listed services.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    AttributeLDAPDisplayName: msDS-AllowedToDelegateTo
    OperationType: '%%14674'
  condition: selection
falsepositives:
  - Web servers in front of databases
level: low
---
title: Shadow credentials added to an account
id: 8092358c-23d6-4ef7-88f7-a6fa7c271926
status: test
description: >
  Another account wrote the msDS-KeyCredentialLink attribute of an account. It can then authenticate
  as that account without the password.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1556
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    AttributeLDAPDisplayName: msDS-KeyCredentialLink
    OperationType: '%%14674'
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_cloud:
    SubjectUserName|startswith:
      - MSOL_
      - AAD_
  condition: selection and not 1 of filter_*
falsepositives:
  - Passwordless sign-in enrollment
level: high
---
title: 'Targeted Kerberoasting: SPN added to a user account'
id: e320fd32-2139-4bd0-b59a-36e3944b2202
status: test
description: >
  A service principal name was added to a user account. Anyone can then request a ticket for it and
  crack its password offline.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    ObjectClass: user
    AttributeLDAPDisplayName: servicePrincipalName
    OperationType: '%%14674'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Setup of a service account
level: medium
---
title: SID history attribute modified
id: a4e0d97d-753a-4ef4-832c-a4ab8d5df3a7
status: test
description: >
  The sIDHistory attribute of an account was written, which grants the rights of the added SID.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1134.005
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    AttributeLDAPDisplayName: sIDHistory
    OperationType: '%%14674'
  condition: selection
falsepositives:
  - Domain migrations
level: high
---
title: Domain trust created or modified
id: 05233051-5ff4-4710-881c-1b509532e116
status: test
description: >
  A domain trust was created or changed. It can give the accounts of another domain access to this
  one.
author: Watchfire
date: 2026-12-22
tags:
  - attack.privilege-escalation
  - attack.t1484.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4706
      - 4716
      - 4865
      - 4867
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Mergers
  - Trust administration
level: medium
---
title: Domain password, lockout or machine quota policy changed
id: 0a407763-3b62-49c7-9332-420ae930f70a
status: test
description: >
  The domain's password, lockout or machine quota policy was changed. A weaker policy makes password
  attacks easier.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1484
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4739
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Policy administration
level: low
---
title: Kerberos policy changed
id: e862f911-1805-4d4a-bb35-44983a48c8e3
status: test
description: >
  The domain's Kerberos policy was changed. Longer ticket lifetimes extend the use of stolen
  tickets.
author: Watchfire
date: 2026-12-22
tags:
  - attack.persistence
  - attack.t1484
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4713
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Policy administration
level: medium
---
title: AD CS certificate template modified
id: 8b6b4030-b5a1-4f80-82ec-94c0391c4a9a
status: test
description: >
  A certificate template was changed. A template that lets the requester choose the subject allows
  impersonation of any account.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1649
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection_written:
    EventID: 5136
    ObjectClass: pKICertificateTemplate
    OperationType: '%%14674'
  selection_loaded:
    EventID:
      - 4899
      - 4900
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: 1 of selection_* and not filter_machine
falsepositives:
  - Certificate administration
level: medium
---
title: AD CS certificate requested for another user
id: 6b07b1b3-20e5-4235-82de-3f096b8cfdf1
status: test
description: >
  A certificate request names a user principal in its attributes. If the authority allows that, the
  requester can log on as that user.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1649
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4886
      - 4887
    Attributes|contains: 'SAN:upn='
  condition: selection
falsepositives:
  - Manual requests for web server certificates
level: medium
---
title: AD CS certificate authority settings changed
id: 85d2c61c-e495-4410-9145-36f26c119325
status: test
description: >
  The permissions or configuration of a certificate authority were changed. Weak settings allow
  privilege escalation through certificates.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1649
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4882
      - 4890
      - 4891
      - 4892
  condition: selection
falsepositives:
  - Certificate administration
level: medium
---
title: AD CS certificate authority backed up
id: a2d58977-e57d-416c-97e9-6052266c057d
status: test
description: >
  A backup of the certificate authority was started. Its private key can forge logon certificates
  for any account.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1649
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4876
  condition: selection
falsepositives:
  - Backups
level: medium
---
title: 'Golden SAML: AD FS key material read from the directory'
id: 9b18809a-fca9-4a2e-a861-8b81b1a39495
status: test
description: >
  The contact attribute that stores the AD FS DKM key was read. The key unlocks the token signing
  certificate, which can forge any sign-in.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1552.004
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4662
    ObjectType|contains: 5cb41ed0-0e4c-11d0-a286-00aa003049e2
    Properties|contains: 8d3bca50-1d7e-11d0-a081-00aa006c33ed
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Address books that display contact photos
level: medium
---
title: Credential Roaming secrets read from Active Directory
id: 08281c30-c1eb-45db-8a76-86c2a96ab6dd
status: test
description: >
  The attributes that store users' roaming keys and passwords were read. Only administrators have
  access to them.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1555
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4662
    ObjectType|contains: bf967aba-0de6-11d0-a285-00aa003049e2
    Properties|contains:
      - b3f93023-9239-4f7c-b99c-6745d87adbc2
      - b8dfa744-31dc-4ef1-ac7c-84baf7ef9da7
  filter_machine:
    SubjectUserName|endswith: '$'
  filter_cloud:
    SubjectUserName|startswith:
      - MSOL_
      - AAD_
  condition: selection and not 1 of filter_*
falsepositives:
  - Tools that list all attributes
level: low
---
title: DPAPI domain backup key extraction
id: ccb01514-7688-4ad9-8306-398e6f1a4d83
status: test
description: >
  The domain's DPAPI backup key was read. It decrypts the saved passwords, keys and cookies of every
  user.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1555
  - watchfire.hostile
logsource:
  product: windows
  service: security
detection:
  selection_key:
    EventID: 4662
    AccessMask: '0x2'
    ObjectName|contains: BCKUPKEY
  selection_secret:
    EventID: 4662
    ObjectType: SecretObject
    ObjectName|contains: BCKUPKEY
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: 1 of selection_* and not filter_machine
falsepositives:
  - Unlikely
level: high
---
title: gMSA password read by a user
id: 13976b2b-e317-47f9-b8af-86b7513ea57e
status: test
description: >
  A user read the password of a group managed service account. Only the computers that run the
  service should do so.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1555
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4662
    Properties|contains: e362ed86-b728-0842-b27d-2dea7a9df218
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Unlikely
level: medium
---
title: Kerberos relay through a crafted DNS record
id: 27e95d69-d1ce-40a9-b259-60684bad4ce6
status: test
description: >
  A directory object has a name with embedded target information. It makes a computer request a
  ticket for one server and send it to another.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1557.001
  - watchfire.hostile
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID:
      - 4662
      - 5136
      - 5137
    ObjectDN|contains: 1UWhRC
  condition: selection
falsepositives:
  - Unlikely
level: high
---
title: AD-integrated DNS record added by a user
id: a65d2a12-c8af-42ab-82fe-cada6b5b6171
status: test
description: >
  A user added a record to the domain's DNS zone, which any user may do by default. A wildcard
  record redirects clients to the attacker.
author: Watchfire
date: 2026-12-22
tags:
  - attack.credential-access
  - attack.t1557
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5137
    ObjectClass: dnsNode
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - DNS administration
level: low
---
title: Replication topology rights used by a non-machine account
id: 380153cc-36fe-4da1-9e96-3671c34f4e1a
status: test
description: >
  A user exercised the right to add a domain controller or to change the replication topology.
  DCShadow needs these rights to push its changes.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1207
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 4662
    AccessMask: '0x100'
    Properties|contains:
      - '9923a32a-3607-11d2-b9be-0000f87a36b2'
      - '1131f6ac-9c07-11d1-f79f-00c04fc2dcd2'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Promotion of a domain controller
  - Administrators who run repadmin
level: low
---
title: Sensitive Active Directory attribute modified
id: 8161a78d-996d-491e-9663-c5dd2cfb86e7
status: test
description: >
  A user changed an attribute that controls how an account authenticates, or the members of a
  privileged group. Attackers change these to keep or extend their access.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    OperationType: '%%14674'
    AttributeLDAPDisplayName:
      - altSecurityIdentities
      - msDS-GroupMSAMembership
      - msDS-ManagedAccountPrecededByLink
      - msDS-SupportedEncryptionTypes
      - msDS-RevealOnDemandGroup
      - primaryGroupID
      - scriptPath
      - msTSInitialProgram
      - adminCount
  selection_computer:
    EventID: 5136
    OperationType: '%%14674'
    ObjectClass: computer
    AttributeLDAPDisplayName:
      - servicePrincipalName
      - dNSHostName
      - sAMAccountName
  selection_flags:
    EventID: 5136
    OperationType: '%%14674'
    AttributeLDAPDisplayName: userAccountControl
    AttributeValue|gte: 65536
  selection_group:
    EventID: 5136
    OperationType: '%%14674'
    AttributeLDAPDisplayName: member
    ObjectDN|contains:
      - admin
      - 'админ'
      - 'CN=Builtin,'
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: 1 of selection* and not filter_machine
falsepositives:
  - Account administration
level: low
---
title: Active Directory extended right or default permission modified
id: 8022c462-10f9-4844-bab4-e2225cd8cc01
status: test
description: >
  A user changed an extended right, the default permissions of a class or the dSHeuristics setting.
  Such changes apply to the whole forest and can hide a backdoor.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1098
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5136
    OperationType: '%%14674'
    ObjectClass: controlAccessRight
  selection_attribute:
    EventID: 5136
    OperationType: '%%14674'
    AttributeLDAPDisplayName:
      - defaultSecurityDescriptor
      - dSHeuristics
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: 1 of selection* and not filter_machine
falsepositives:
  - Schema upgrades
  - Exchange setup
level: medium
---
title: Account object created in Active Directory
id: 9bad572b-9630-4a28-8805-7ec1e2dfbedc
status: test
description: >
  The directory service recorded that a user created an account. Attackers create accounts to keep
  access to a domain.
author: Watchfire
date: 2026-12-27
tags:
  - attack.persistence
  - attack.t1136.002
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5137
    ObjectClass:
      - user
      - computer
      - inetOrgPerson
      - msDS-GroupManagedServiceAccount
      - msDS-DelegatedManagedServiceAccount
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Onboarding
  - Computers that join the domain
level: low
---
title: Group Policy object or organizational unit deleted
id: 5dd15ae6-8e17-452a-aef2-4f85ca7e016b
status: test
description: >
  A user deleted a Group Policy object or an organizational unit. This removes the security settings
  that it applied.
author: Watchfire
date: 2026-12-27
tags:
  - attack.defense-evasion
  - attack.t1484.001
  - watchfire.dual-use
logsource:
  product: windows
  service: security
detection:
  selection:
    EventID: 5141
    ObjectClass:
      - groupPolicyContainer
      - organizationalUnit
  filter_machine:
    SubjectUserName|endswith: '$'
  condition: selection and not filter_machine
falsepositives:
  - Group Policy administration
level: low
