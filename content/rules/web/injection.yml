# Attack payloads in requests. A pattern for `uri` must accept the encoded forms too, and one for
# `uri_decoded` need not. Public servers receive such payloads daily and the status does not show
# whether one worked, so a single request is low.
title: Path traversal in a web request
id: a74e40a8-e4e0-549d-8f14-b58103da9570
status: test
description: >
  A request climbs out of its directory with repeated or encoded dot segments. Path traversal reads
  or runs files outside the web root. Refused requests from outside are reported once a day by
  another rule.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection_anywhere:
    uri|re:
      - '(?i)((\.|%(25)?2e){2,}(/|\\x5c|\\|%(25)?(2f|5c))+){2}'
      - '(?i)(%c0%ae|%u002e|%%32%65|%%32e|%e0%80%ae)'
      - '(?i)\.\.(%c0%af|%c1%9c|%c1%1c|%u2215)'
  selection_path:
    cs-uri-stem|re:
      - '(?i)(/|\\x5c|\\|%(25)?(2f|5c))(%(25)?2e(\.|%(25)?2e)|\.%(25)?2e)(/|\\x5c|\\|%(25)?(2f|5c))'
      - '(?i)\.\.%(25)?(2f|5c)'
  filter_refused:
    src_internal: false
    status_code|gte: 300
    status_code|lte: 499
  condition: '1 of selection_* and not filter_refused'
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: 'Local file inclusion: system file in a web request'
id: 1f35b53e-1430-52fe-8a69-28e8570e6fd4
status: test
description: >
  A request names an operating system file such as /etc/passwd or win.ini. Attackers read these to
  confirm file inclusion or disclosure. Refused requests from outside are reported once a day by
  another rule.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    uri_decoded|re:
      - '(?i)([/\\]|=)etc[/\\]+(passwd|shadow|group|hosts|issue|sudoers)([^a-z0-9_=.-]|$)'
      - '(?i)proc/self/(environ|cmdline|cwd|fd|root)'
      - '(?i)(windows|winnt)[/\\]+(win\.ini|system\.ini|system32[/\\])'
      - '(?i)[/\\]boot\.ini'
      - '(?i)=file:[/\\]{2}'
  filter_refused:
    src_internal: false
    status_code|gte: 300
    status_code|lte: 499
  condition: selection and not filter_refused
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: Remote file inclusion in a web request
id: 33ed2b9a-f687-5733-b33f-0d71e3df3435
status: test
description: >
  A parameter holds the URL of a text file and ends in a question mark or a null byte, which cuts
  off whatever the script appends. A vulnerable script runs that file as code.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    cs-uri-query|re: '(?i)=(https?|ftp)(:|%(25)?3a)(/|%(25)?2f){2}[^&]*\.(txt|php|sh|gif|jpg)(\?|%3f|%00)+(&|$)'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: SQL injection in a web request
id: 50cc494c-2810-5323-84c5-9dfa9a84b925
status: test
description: >
  A request contains SQL such as a UNION query, a tautology or a time delay. SQL injection reads or
  changes the database behind an application.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    uri_decoded|re:
      - '(?i)union((\s|/\*[^/]*\*/)+|\()+((all|distinct)(\s|/\*[^/]*\*/)+)?select((\s|/\*[^/]*\*/)+|\(|\*)'
      - '(?i)([''"]|\)|=-?[0-9]+(\s|/\*[^/]*\*/)+) *(or|and|xor)((\s|/\*[^/]*\*/)+|\()+(not(\s|/\*[^/]*\*/)+)?[''"]?([0-9]+|[a-z])[''"]? *(=|>) *([''"]|[0-9]|\()'
      - '(?i)[^a-z](pg_sleep|sleep|benchmark)\([0-9]'
      - '(?i)waitfor(\s|/\*[^/]*\*/)+delay(\s|/\*[^/]*\*/)+[''"]'
      - '(?i)(extractvalue|updatexml|load_file|group_concat|dbms_pipe\.receive_message|utl_inaddr\.get_host_address)\('
      - '(?i)information_schema\.|xp_cmdshell|@@version|into(\s|/\*[^/]*\*/)+(out|dump)file'
      - '(?i)\( *select((\s|/\*[^/]*\*/)+|\().*(from|case|null|concat|char)'
      - '(?i)([''"]|\)|[0-9])(\s|/\*[^/]*\*/)+order(\s|/\*[^/]*\*/)+by(\s|/\*[^/]*\*/)+[0-9]+ *(--|#)'
      - '(?i); *(drop(\s|/\*[^/]*\*/)+table|insert(\s|/\*[^/]*\*/)+into|delete(\s|/\*[^/]*\*/)+from|declare(\s|/\*[^/]*\*/)+@|exec(\s|/\*[^/]*\*/)+master)'
      - '(?i)[a-z0-9][''"]\)? *--((\s|/\*[^/]*\*/)+-?|$)'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: Cross-site scripting in a web request
id: af1c584f-9069-5cca-81d0-702beec0a16a
status: test
description: >
  A request contains a script tag, an event handler or a JavaScript URL. Cross-site scripting runs
  the attacker's code in the browsers of the site's users.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    uri_decoded|re:
      - '(?i)</?(script|iframe|svg|object|embed)([^a-z]|$)'
      - '(?i)(<[a-z]+.*((\s|/\*[^/]*\*/)+|/)|[''"] *)on(error|load|focus|click|toggle|mouse[a-z]+|animation[a-z]+|pointer[a-z]+) *='
      - '(?i)<img(\s|/\*[^/]*\*/)+src'
      - '(?i)= *(javascript|vbscript):'
      - '(?i)[^a-z](alert|prompt|confirm)(\(([0-9]|[''"]|/|document|window)|`)'
      - '(?i)document\.(cookie|domain)\)'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: OS command injection in a web request
id: 3ede09e7-449a-5439-84ef-2c23b373f0af
status: test
description: >
  A request joins a shell command to a parameter with a separator or a substitution. Command
  injection runs programs on the server. Refused requests from outside are reported once a day by
  another rule.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    uri_decoded|re:
      - '(?i)(`|\$\() *(id|whoami|uname|cat|ls|echo|wget|curl|nc|ncat|bash|sh|ping|nslookup|sleep|chmod|rm|cd|busybox|tftp|powershell|certutil|ipconfig|ifconfig|python3?|perl|touch)((\s|/\*[^/]*\*/)+|`|\)|\$)'
      - '(?i)(;|\||&&|\n) *((whoami|uname|ifconfig|ipconfig)([^a-z0-9_=.-]|$)|(wget|curl|tftp|nc|ncat|busybox|nslookup|powershell|certutil|chmod|echo)(\s|/\*[^/]*\*/)+|(cat|ls|cd|rm|sh|bash|ping|touch)(\s|/\*[^/]*\*/)+(-|/)|sleep(\s|/\*[^/]*\*/)+[0-9]|id *(;|#|\n))'
      - '(?i)=[0-9.]*(;|\|) *id(&|$)'
      - '(?i)\$\{?IFS([^a-z]|$)'
      - '(?i)/bin/(ba|da|z)?sh((\s|/\*[^/]*\*/)+|$)'
      - '(?i)/dev/tcp/'
      - '(?i)cmd(\.exe)?((\s|/\*[^/]*\*/)+|\?)/c(\s|/\*[^/]*\*/)+'
      - '(?i)(wget|curl)(\s|/\*[^/]*\*/)+(-[a-z-]+(\s|/\*[^/]*\*/)+)*https?:'
  filter_refused:
    src_internal: false
    status_code|gte: 300
    status_code|lte: 499
  condition: selection and not filter_refused
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: 'Log4Shell: JNDI lookup in a web request'
id: b012f634-833b-5c98-9992-97a27a8227f9
status: test
description: >
  A request contains a JNDI lookup, or the nested lookups that disguise one. A vulnerable Log4j
  loads and runs remote code when it logs the text (CVE-2021-44228). Refused requests from outside
  are reported once a day by another rule.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    - uri|re: '(?i)(\$|%(25)?24)(\{|%(25)?7b)(jndi|[a-z]*(\$|%(25)?24)(\{|%(25)?7b)|(lower|upper|env|sys|ctx)(:|%(25)?3a)|(:|%(25)?3a)(:|%(25)?3a)-)'
    - user_agent|re: '(?i)(\$|%(25)?24)(\{|%(25)?7b)(jndi|[a-z]*(\$|%(25)?24)(\{|%(25)?7b)|(lower|upper|env|sys|ctx)(:|%(25)?3a)|(:|%(25)?3a)(:|%(25)?3a)-)'
    - referrer|re: '(?i)(\$|%(25)?24)(\{|%(25)?7b)(jndi|[a-z]*(\$|%(25)?24)(\{|%(25)?7b)|(lower|upper|env|sys|ctx)(:|%(25)?3a)|(:|%(25)?3a)(:|%(25)?3a)-)'
    - user|re: '(?i)(\$|%(25)?24)(\{|%(25)?7b)(jndi|[a-z]*(\$|%(25)?24)(\{|%(25)?7b)|(lower|upper|env|sys|ctx)(:|%(25)?3a)|(:|%(25)?3a)(:|%(25)?3a)-)'
    - malformed_request|re: '(?i)(\$|%(25)?24)(\{|%(25)?7b)(jndi|[a-z]*(\$|%(25)?24)(\{|%(25)?7b)|(lower|upper|env|sys|ctx)(:|%(25)?3a)|(:|%(25)?3a)(:|%(25)?3a)-)'
  filter_refused:
    src_internal: false
    status_code|gte: 300
    status_code|lte: 499
  condition: selection and not filter_refused
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: 'Text4Shell: script or URL lookup in a web request'
id: ec4a46a6-8c67-5c71-b5b1-e93cb21cb4d6
status: test
description: >
  A request contains a script, URL or DNS lookup of Apache Commons Text. Vulnerable versions run it
  during interpolation (CVE-2022-42889).
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    uri|re: '(?i)(\$|%(25)?24)(\{|%(25)?7b)(script|url|dns|file|base64decoder)(:|%(25)?3a)'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: OGNL or Java expression injection in a web request
id: e4f1e9fb-b4ca-5f0a-91de-b62b812d0846
status: test
description: >
  A request contains an OGNL or Spring expression, or names Java classes that start processes.
  Struts, Confluence and Spring have been exploited in this way.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    uri|re:
      - '(?i)java\.lang\.(runtime|processbuilder)([^a-z]|$)'
      - '(?i)getruntime(\(|%(25)?28)'
      - '(?i)_memberaccess|ognlcontext|ognlutil|xwork2?\.(methodaccessor|dispatcher|actioncontext)|servletactioncontext'
      - '(?i)((\$|%(25)?24)|%25|%)(\{|%(25)?7b)(\(|%(25)?28)*(#|%23|@|%40)[a-z_]'
      - '(?i)class\.(module\.)?classloader'
      - '(?i)javax\.script\.scriptenginemanager|freemarker\.template\.utility'
      - '(?i)[?&](redirect|redirectaction|action)(:|%(25)?3a)((\$|%(25)?24)|%25)(\{|%(25)?7b)'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: Server-side template injection in a web request
id: 5384bb64-a618-5830-87b7-e4e143c58cf6
status: test
description: >
  A request contains a template expression that does arithmetic or reaches the interpreter's
  internals. Template injection usually leads to code execution.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    uri_decoded|re:
      - '(?i)(\{\{|\$\{|#\{|<%=) *[0-9]+ *\* *[''"]?[0-9]+'
      - '(?i)(\.|[''"])__(class|globals|subclasses|builtins|mro)__'
      - '(?i)__import__\('
      - '(?i)\{\{ *(config\.items|_self\.env|request\.application|lipsum\.|cycler\.)'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: PHP code injection in a web request
id: ed75d161-bc8c-585f-b5cf-379942f75b8e
status: test
description: >
  A request contains PHP code, a stream wrapper or options for the PHP interpreter. These run code
  through file inclusion or php-cgi (CVE-2012-1823, CVE-2024-4577). Refused requests from outside
  are reported once a day by another rule.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    uri_decoded|re:
      - '(?i)(php:/{2}(input|filter)|(expect|phar|zip):/{2}|data:(/{2})?text/plain)'
      - '(?i)allow_url_include|auto_prepend_file'
      - '(?i)<\?(php|=)'
      - '(?i)[^a-z_.](eval|assert|system|passthru|shell_exec|phpinfo|base64_decode|file_put_contents|md5|die)\((\)|[''"]|\$|[0-9]|[a-z_0-9]+(\(|\)))'
      - '(?i)pearcmd.*config-create'
  filter_refused:
    src_internal: false
    status_code|gte: 300
    status_code|lte: 499
  condition: selection and not filter_refused
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: Shellshock payload in a web request
id: d7f11d1c-5ca6-5570-b88d-14a2a7666300
status: test
description: >
  A header or the query contains a Bash function definition. Vulnerable CGI scripts run the commands
  that follow it (CVE-2014-6271).
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    - user_agent|re: '\(\)[ +]*\{'
    - referrer|re: '^\(\)[ +]*\{'
    - uri|re: '(?i)[=?](\(|%(25)?28)(\)|%(25)?29)([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+(\{|%(25)?7b)'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: Server-side request forgery in a web request
id: 9d5c7e07-4607-510a-8e93-3c8667d114f3
status: test
description: >
  A parameter points at a cloud metadata service or uses a scheme such as gopher. The attacker wants
  the server to fetch credentials or reach internal services.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    cs-uri-query|re:
      - '(?i)169\.254\.(169\.254|170\.2)|metadata\.google\.internal|100\.100\.100\.200|fd00(:|%(25)?3a)ec2'
      - '(?i)(gopher|dict|netdoc)(:|%(25)?3a)(/|%(25)?2f){2}'
      - '(?i)^unix(:|%(25)?3a).*(\||%7c)http'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: XML external entity or serialized object in a web request
id: 31a839e1-98e3-5c10-a440-9eb7f754ca5f
status: test
description: >
  A request contains an XML entity declaration or a serialized Java or PHP object. These read files
  or run code when the server parses them.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    uri|re:
      - '(?i)(<|%(25)?3c)(!|%21)entity([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+'
      - '(?i)=(rO0AB|aced0005)'
      - '(?i)=O(:|%(25)?3a)[0-9]+(:|%(25)?3a)([''"]|\\x22|%(25)?2[27])[a-z]'
      - '(?i)(@|%40)type([''"]|\\x22|%(25)?2[27])(:|%(25)?3a)([''"]|\\x22|%(25)?2[27])(com\.sun|java\.net|org\.apache)'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: NoSQL, LDAP or prototype injection in a web request
id: 79b6d2c9-b941-52da-a927-b269e3f7341d
status: test
description: >
  A parameter contains a MongoDB operator that runs code, an LDAP filter fragment or a JavaScript
  prototype. These bypass logons or change how the application behaves.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    uri|re:
      - '(?i)(\[|%5b)(\$|%(25)?24)where(\]|%5d)'
      - '(?i)(pass(word)?|pwd|token)(\[|%5b)(\$|%(25)?24)(ne|gt|regex)'
      - '(?i)__proto__(\[|%5b|\.|\]|%5d)'
      - '(?i)=(\*|%2a)(\)|%(25)?29)+(\(|%(25)?28)(\||%7c|%26|uid|cn|objectclass)'
      - '(?i)require(\(|%(25)?28)([''"]|\\x22|%(25)?2[27])child_process'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: HTTP header injection in a web request
id: bbf0c835-99d5-5cdd-b24a-8ddf6a6fe3a9
status: test
description: >
  A request contains an encoded line break followed by a header. Response splitting sets cookies,
  redirects users or poisons caches.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    uri|re: '(?i)(%(25)?0[ad]|%e5%98%8a)([ +]|%(25)?20)*(set-cookie|location|content-length|x-xss-protection)([ +]|%(25)?20)*(:|%(25)?3a)'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: Access control bypass through path confusion
id: 87299769-cefc-5b08-817b-c3d677d23c6c
status: test
description: >
  A path contains a semicolon segment, a null byte or an encoded question mark after a file name. A
  proxy and its backend read such paths differently, which bypasses access rules.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    cs-uri-stem|re:
      - '(?i)/(\.|%(25)?2e){0,2}(;|%3b)/'
      - '(?i)%00\.[a-z]+$'
      - '(?i)\.[a-z][a-z0-9]{1,5}%3f($|[^=]*\.[a-z]+$)'
      - '(?i)/(etc|usr|var|proc|tmp)/.*%3f$'
      - '(?i)/(web-inf|meta-inf)/(web\.xml|classes/|maven/)'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: Out-of-band callback domain in a web request
id: 1deb3193-0ea1-5036-8eb0-d964afb73afb
status: test
description: >
  A request names a domain of a service that records callbacks, such as Interactsh or Burp
  Collaborator. Attackers use these to confirm blind injection.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  selection:
    - uri|re: '(?i)\.(oast\.(pro|live|site|online|fun|me)|interact\.sh|oastify\.com|burpcollaborator\.net|dnslog\.cn|ceye\.io)([^a-z]|$)'
    - user_agent|re: '(?i)\.(oast\.(pro|live|site|online|fun|me)|interact\.sh|oastify\.com|burpcollaborator\.net|dnslog\.cn|ceye\.io)([^a-z]|$)'
    - referrer|re: '(?i)\.(oast\.(pro|live|site|online|fun|me)|interact\.sh|oastify\.com|burpcollaborator\.net|dnslog\.cn|ceye\.io)([^a-z]|$)'
  condition: selection
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: Injection syntax in a request that the application processed
id: a90736e1-75dd-56f0-b235-df070d6cc2cc
name: web_injection_processed
status: test
description: >
  A query contains SQL, a command, a path traversal or a tag, and the server did not refuse it. This
  is a building block for the sustained injection correlations.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
  service: access
detection:
  selection:
    status_code:
      - 200
      - 500
    uri_decoded|re:
      - '(?i)[?&].*([''")]|[0-9])(\s|/\*[^/]*\*/)*\b(and|or|union|order(\s|/\*[^/]*\*/)+by)(\s|/\*[^/]*\*/)+.*([=<>] *[''"0-9]|\(select|null|--|#)'
      - '(?i)[?&].*(sleep|benchmark|extractvalue|updatexml)\('
      - '(?i)[?&].*\( *select(\s|/\*[^/]*\*/|\().*\b(from|case|concat)\b'
      - '(?i)[?&].*(\.\.[/\\].*(\.\.[/\\]|etc/)|=/etc/|php://filter)'
      - '(?i)[?&].*(;|\||&&|`|\$\() *(id|whoami|uname|hostname|cat|ls|dir|type|echo|sleep|ping|wget|curl|nc|bash|sh)( |;|`|\)|$)'
      - '(?i)[?&].*<(script|svg|img)'
  condition: selection
falsepositives:
  - Searches for program code
level: informational
---
title: Sustained injection attack on one web page
id: 5edfeb9c-8815-5172-b74f-4e4b1dceac33
status: test
description: >
  One source sent at least 20 different injection payloads to one page in ten minutes, and the
  application processed them. Tools such as sqlmap work in this way, also while they extract data.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
correlation:
  type: value_count
  rules:
    - web_injection_processed
  group-by:
    - src_ip
    - cs-uri-stem
  timespan: 10m
  condition:
    field: uri
    gte: 20
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Authorized penetration tests
level: medium
---
title: Several injection payloads for one web page
id: 0ca7eaaf-9f15-57dc-8914-a7be1670bc99
name: web_injection_repeated
status: test
description: >
  One source sent at least five different injection payloads to one page in ten minutes, and the
  application processed them. This is a building block for a correlation.
author: Watchfire
date: 2027-01-04
tags:
  - attack.initial-access
  - attack.t1190
correlation:
  type: value_count
  rules:
    - web_injection_processed
  group-by:
    - src_ip
    - cs-uri-stem
  timespan: 10m
  condition:
    field: uri
    gte: 5
falsepositives:
  - Untargeted internet scanners
level: informational
---
title: Web request with a query from an internal host
id: 97b3c8bb-01fe-59e6-a146-8555f769a49c
name: web_internal_query
status: test
description: >
  An internal host sent a request whose query has a quote, a separator or a path. This is a building
  block for a correlation.
author: Watchfire
date: 2027-01-04
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
  service: access
detection:
  selection:
    src_internal: true
    uri_decoded|re: '[?&].*([''"<;|`(]|\.\.[/\\]|=/etc/)'
  condition: selection
falsepositives:
  - Any use of an internal application
level: informational
---
title: Injection attack from an internal host
id: 944fbdb9-3bf4-5b1f-ac39-f9695eea979f
status: test
description: >
  An internal host sent at least five different injection payloads to one page, and the application
  processed them. Unlike the scanners of the internet, it is already inside.
author: Watchfire
date: 2027-01-04
tags:
  - attack.initial-access
  - attack.t1190
correlation:
  type: temporal
  rules:
    - web_injection_repeated
    - web_internal_query
  group-by:
    - src_ip
    - cs-uri-stem
  timespan: 10m
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Authorized penetration tests
  - A reverse proxy that hides the addresses of clients
level: medium
