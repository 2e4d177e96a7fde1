# Web shells: their use, and searches for shells that others left behind.
title: 'Web shell: command passed to a script'
id: a2d82413-b32f-5ba2-a1ee-dd4cc0a2dbdc
status: test
description: >
  A script other than the site's entry point was given an operating system command and answered
  successfully. This is how simple web shells are used.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1505.003
logsource:
  product: web
detection:
  selection:
    cs-uri-stem|re: '(?i)\.(php[0-9]?|phtml|aspx?|ashx|jspx?|cfm)$'
    cs-uri-query|re: '(?i)(^|&)(cmd|command|exec|execute|shell|run|c|x|0|1)=(whoami|id|pwd|uname|hostname|ipconfig|ifconfig|systeminfo|tasklist|netstat|ls|dir|(cat|net|wget|curl|powershell|cmd|ping|echo)([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+[^&]+)(([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+|&|;|%3b|$)'
    status_code: 200
  filter_entry_point:
    cs-uri-stem|re: '(?i)/(index|default)\.[a-z]+$'
  condition: selection and not filter_entry_point
falsepositives:
  - Sites that answer every path with their start page
  - Web-based file managers
level: medium
---
title: 'Web shell: attempt to pass a command to a script'
id: a36ed848-ba16-59c1-8ed2-24d9f0bda7e4
status: test
description: >
  A request passes an operating system command to a script. The client expects a web shell at that
  path.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1505.003
logsource:
  product: web
detection:
  selection:
    cs-uri-stem|re: '(?i)\.(php[0-9]?|phtml|aspx?|ashx|jspx?|cfm)$'
    cs-uri-query|re: '(?i)(^|&)(cmd|command|exec|execute|shell|run|c|x|0|1)=(whoami|id|pwd|uname|hostname|ipconfig|ifconfig|systeminfo|tasklist|netstat|ls|dir|(cat|net|wget|curl|powershell|cmd|ping|echo)([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+[^&]+)(([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+|&|;|%3b|$)'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: 'Web shell: data posted to a script with a known shell name'
id: 5ef8e146-95c9-596b-b268-e0abd5b958a4
status: test
description: >
  A script with the name of a well-known web shell accepted a POST request. The server may be
  compromised.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1505.003
logsource:
  product: web
detection:
  selection:
    method: POST
    status_code: 200
    cs-uri-stem|re:
      - '(?i)/(c99|c100|r57|wso|b374k|alfa|alfa-rex|indoxploit|p0wny|weevely|marijuana|priv8|antsword|behinder|godzilla|chopper|regeorg|(web|mini|my|php|aspx?|jsp|[a-z0-9_-]+_)?-?shell|backdoor|cmd|cmdasp|aspxspy|jspspy|phpspy|tomcatwar|human2|xleet|0day|0byte)[0-9_-]*(shell)?\.(php[0-9]?|phtml|aspx?|ashx|jspx?|cfm)$'
      - '(?i)/(alfa_data|alfacgiapi)/'
  condition: selection
falsepositives:
  - Sites that answer every path with their start page
level: medium
---
title: 'Web shell: script with a known shell name was served'
id: b5357843-372a-59f7-be81-b5b05ef1a3c2
status: test
description: >
  The server answered a request for a script with the name of a well-known web shell. Check whether
  the file exists.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1505.003
logsource:
  product: web
detection:
  selection:
    status_code: 200
    cs-uri-stem|re:
      - '(?i)/(c99|c100|r57|wso|b374k|alfa|alfa-rex|indoxploit|p0wny|weevely|marijuana|priv8|antsword|behinder|godzilla|chopper|regeorg|(web|mini|my|php|aspx?|jsp|[a-z0-9_-]+_)?-?shell|backdoor|cmd|cmdasp|aspxspy|jspspy|phpspy|tomcatwar|human2|xleet|0day|0byte)[0-9_-]*(shell)?\.(php[0-9]?|phtml|aspx?|ashx|jspx?|cfm)$'
      - '(?i)/(alfa_data|alfacgiapi)/'
  condition: selection
falsepositives:
  - Sites that answer every path with their start page
level: low
---
title: 'Web shell: data posted to a script in an upload or static directory'
id: 9c9fc8d9-b46d-5b73-b034-ac39a07ab8d0
status: test
description: >
  A script in a directory for uploads or static files accepted a POST request. Attackers place web
  shells in such directories because they are writable.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1505.003
logsource:
  product: web
detection:
  selection:
    method: POST
    status_code: 200
    cs-uri-stem|re:
      - '(?i)/(wp-content/uploads|sites/default/files|uploads|userfiles|aspnet_client|\.well-known|owa/auth/current)/([^/]+/)*[^/]+\.(php[0-9]?|phtml|aspx?|ashx|jspx?|cfm)$'
      - '(?i)\.(jpe?g|png|gif|ico|pdf)\.(php[0-9]?|phtml|aspx?|ashx|jspx?|cfm)$'
  filter_handler:
    cs-uri-stem|re: '(?i)/uploads/(index|upload)\.[a-z]+$'
  condition: selection and not filter_handler
falsepositives:
  - Applications that keep their upload handler beside the uploads
level: medium
---
title: 'Web shell: script uploaded with PUT'
id: 96faa46e-80c5-5c26-99d0-35c2a4577909
status: test
description: >
  The server created a script from a PUT request. An open WebDAV or PUT handler lets attackers
  install a web shell.
author: Watchfire
date: 2026-12-28
tags:
  - attack.persistence
  - attack.t1505.003
logsource:
  product: web
detection:
  selection:
    method: PUT
    status_code: 201
    cs-uri-stem|re: '(?i)\.(php[0-9]?|phtml|aspx?|ashx|jspx?|cfm)/?$'
  filter_authenticated:
    user|exists: true
  filter_file_sharing:
    cs-uri-stem|contains: /remote.php/
  condition: 'selection and not 1 of filter_*'
falsepositives:
  - Deployment or file sharing through WebDAV
level: medium
---
title: 'Web shell: tunnel commands in a web request'
id: c5fdd936-91ad-5830-b7f8-bfdf97a30ca6
status: test
description: >
  A script answered the connect or forward commands of a tunnel such as reGeorg. Attackers use these
  to reach the internal network through a web server.
author: Watchfire
date: 2026-12-28
tags:
  - attack.command-and-control
  - attack.t1572
logsource:
  product: web
detection:
  selection:
    status_code: 200
    cs-uri-query|re: '(?i)^cmd=connect&target=[^&]+&port=[0-9]+'
  condition: selection
falsepositives:
  - Sites that answer every path with their start page
level: medium
---
title: Refused request for a known web shell name
id: 48e3ec0a-1115-5d8b-918b-b0ff394a4a34
name: web_shell_probe
status: test
description: >
  A client asked for a well-known web shell, and did not get it. This is a building block for a
  correlation and common on public servers.
author: Watchfire
date: 2026-12-28
tags:
  - attack.reconnaissance
  - attack.t1595.003
logsource:
  product: web
  service: access
detection:
  selection:
    status_code|gte: 300
    status_code|lte: 499
    cs-uri-stem|re:
      - '(?i)/(c99|c100|r57|wso|b374k|alfa|alfa-rex|indoxploit|p0wny|weevely|marijuana|priv8|antsword|behinder|godzilla|chopper|regeorg|(web|mini|my|php|aspx?|jsp|[a-z0-9_-]+_)?-?shell|backdoor|cmd|cmdasp|aspxspy|jspspy|phpspy|tomcatwar|human2|xleet|0day|0byte)[0-9_-]*(shell)?\.(php[0-9]?|phtml|aspx?|ashx|jspx?|cfm)$'
      - '(?i)/(alfa_data|alfacgiapi)/'
  condition: selection
falsepositives:
  - Untargeted internet scanners
level: informational
---
title: Scan for web shells
id: 4dda7a2c-8d4c-5e47-9b15-e6fcf379b113
name: web_shell_scan
status: test
description: >
  One source asked for at least three well-known web shells in ten minutes. Attackers look for
  shells that others installed. This is a building block for the daily report of web scans.
author: Watchfire
date: 2026-12-28
tags:
  - attack.reconnaissance
  - attack.t1595.003
correlation:
  type: value_count
  rules:
    - web_shell_probe
  group-by:
    - src_ip
    - src_internal
  timespan: 10m
  condition:
    field: cs-uri-stem
    gte: 3
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: informational
---
title: Request to a script that has one client
id: 0d1476e7-26bb-5f82-9b89-2faf897c749f
name: web_private_script
status: test
description: >
  A script that no page links to, and that at most two addresses use, answered a client that loads
  no images or style sheets. This is a building block for a correlation.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1505.003
logsource:
  product: web
  service: access
detection:
  selection:
    status_code: 200
    window.web.script_clients:
      - 1
      - 2
    window.web.script_linked: 0
    window.web.client_assets: 0
  input_posted:
    method: POST
  input_query: # a command, a path or encoded data, and not the number or name of a page
    uri_decoded|re: '[?&][^&=]*=[^&]*([ /\\;|]|[A-Za-z0-9]{24})'
  filter_crawler:
    method: GET
    user_agent|re: '(?i)bot\b|crawl|spider|slurp'
  filter_authenticated:
    user|exists: true
  filter_interface: # entry points, and the scripts that programs call
    cs-uri-stem|re: '(?i)/(index|default|remote|api|api_jsonrpc|ajax|admin-ajax|rest|rpc|jsonrpc|xmlrpc|soap|graphql|webhooks?|cron|wp-cron|login|wp-login|status|health|feed|rss|search|matomo|piwik)\.[a-z0-9]+$|\.asmx$'
  condition: selection and 1 of input_* and not 1 of filter_*
falsepositives:
  - Interfaces for programs
level: informational
---
title: 'Web shell: one client works with an unlinked script'
id: 6a2d9e97-6f64-5ee7-9de0-cf5988d6df98
status: test
description: >
  One client got answers of at least eight different sizes in an hour from a script that no page
  links to and that hardly anyone else uses. A web shell answers each command differently.
author: Watchfire
date: 2027-01-04
tags:
  - attack.persistence
  - attack.t1505.003
correlation:
  type: value_count
  rules:
    - web_private_script
  group-by:
    - src_ip
    - cs-uri-stem
  timespan: 1h
  condition:
    field: response_body_len
    gte: 8
custom_attributes:
  rsigma.action: reset
falsepositives:
  - An interface that one program calls
level: medium
