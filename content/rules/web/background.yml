# Scans and exploits that reach every public server. One finding per source would be dozens a day,
# so those that the server refused are throttled. The exploit patterns cover the same payloads as the
# rules in injection.yml and exploits.yml that have `filter_refused`.
title: Refused request with a mass-scanned exploit
id: cb7fd2e5-9a10-551d-9667-91479d78215f
name: web_exploit_refused
status: test
description: >
  The server refused an external request with a traversal, a shell command, a JNDI lookup or a PHP
  exploit. This is a building block for correlations and common on public servers.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
logsource:
  product: web
detection:
  refused:
    src_internal: false
    status_code|gte: 300
    status_code|lte: 499
  selection:
    - uri|re:
        - '(?i)((\.|%(25)?2e){2,}(/|\\x5c|\\|%(25)?(2f|5c))+){2}'
        - '(?i)(%c0%ae|%u002e|%%32%65|%%32e|%e0%80%ae)'
        - '(?i)\.\.(%c0%af|%c1%9c|%c1%1c|%u2215)'
        - '(?i)((/|\\x5c|\\|%(25)?(2f|5c))|=)etc(/|\\x5c|\\|%(25)?(2f|5c))+(passwd|shadow|group|hosts|issue|sudoers)([^a-z0-9_=.-]|$)'
        - '(?i)proc(/|%(25)?2f)self(/|%(25)?2f)(environ|cmdline|cwd|fd|root)'
        - '(?i)(windows|winnt)(/|\\x5c|\\|%(25)?(2f|5c))+(win\.ini|system\.ini|system32(/|\\x5c|\\|%(25)?(2f|5c)))'
        - '(?i)(/|\\x5c|\\|%(25)?(2f|5c))boot\.ini'
        - '(?i)=file(:|%(25)?3a)(/|\\x5c|\\|%(25)?(2f|5c)){2}'
        - '(?i)(`|%60|(\$|%(25)?24)(\(|%(25)?28))([ +]|%(25)?20)*(id|whoami|uname|cat|ls|echo|wget|curl|nc|ncat|bash|sh|ping|nslookup|sleep|chmod|rm|cd|busybox|tftp|powershell|certutil|ipconfig|ifconfig|python3?|perl|touch)(([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+|`|%60|(\)|%(25)?29)|(\$|%(25)?24))'
        - '(?i)(;|%(25)?3b|\||%(25)?7c|&&|%26%26|%0a)([ +]|%(25)?20)*((whoami|uname|ifconfig|ipconfig)([^a-z0-9_=.-]|$)|(wget|curl|tftp|nc|ncat|busybox|nslookup|powershell|certutil|chmod|echo)([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+|(cat|ls|cd|rm|sh|bash|ping|touch)([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+(-|(/|%(25)?2f))|sleep([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+[0-9]|id([ +]|%(25)?20)*(;|%3b|%23|%0a))'
        - '(?i)=[0-9.]*(;|%3b|\||%7c)([ +]|%(25)?20)*id(&|$)'
        - '(?i)(\$|%(25)?24)(\{|%(25)?7b)?IFS([^a-z]|$)'
        - '(?i)(/|%(25)?2f)bin(/|%(25)?2f)(ba|da|z)?sh(([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+|$)'
        - '(?i)(/|%(25)?2f)dev(/|%(25)?2f)tcp(/|%(25)?2f)'
        - '(?i)cmd(\.exe)?(([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+|\?)(/|%(25)?2f)c([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+'
        - '(?i)(wget|curl)([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+(-[a-z-]+([ +]|%(25)?(20|09|0a)|/\*[^/]*\*/)+)*https?(:|%(25)?3a)'
        - '(?i)(\$|%(25)?24)(\{|%(25)?7b)(jndi|[a-z]*(\$|%(25)?24)(\{|%(25)?7b)|(lower|upper|env|sys|ctx)(:|%(25)?3a)|(:|%(25)?3a)(:|%(25)?3a)-)'
        - '(?i)(php(:|%(25)?3a)(/|%(25)?2f){2}(input|filter)|(expect|phar|zip)(:|%(25)?3a)(/|%(25)?2f){2}|data(:|%(25)?3a)((/|%(25)?2f){2})?text(/|%(25)?2f)plain)'
        - '(?i)allow_url_include|auto_prepend_file'
        - '(?i)(<|%(25)?3c)(\?|%3f)(php|(=|%(25)?3d))'
        - '(?i)([^a-z_.]|%[0-9a-f]{2})(eval|assert|system|passthru|shell_exec|phpinfo|base64_decode|file_put_contents|md5|die)(\(|%(25)?28)((\)|%(25)?29)|([''"]|\\x22|%(25)?2[27])|(\$|%(25)?24)|[0-9]|[a-z_0-9]+((\(|%(25)?28)|(\)|%(25)?29)))'
        - '(?i)pearcmd.*config-create'
        - '(?i)[?&]s=[^&]*think(/|\\x5c|\\|%(25)?(2f|5c))'
        - '(?i)element_parents=.*(#|%23)value'
        - '(?i)(\[|%5b)(#|%23)(post_render|lazy_builder)'
        - '(?i)/api/index\.php/v1/(config|users).*public=true'
        - '(?i)=[^&]*(\.|%(25)?2e){2}(/|%(25)?2f)wp-config\.php'
    - cs-uri-stem|re:
        - '(?i)(/|\\x5c|\\|%(25)?(2f|5c))(%(25)?2e(\.|%(25)?2e)|\.%(25)?2e)(/|\\x5c|\\|%(25)?(2f|5c))'
        - '(?i)\.\.%(25)?(2f|5c)'
    - user_agent|re: '(?i)(\$|%(25)?24)(\{|%(25)?7b)(jndi|[a-z]*(\$|%(25)?24)(\{|%(25)?7b)|(lower|upper|env|sys|ctx)(:|%(25)?3a)|(:|%(25)?3a)(:|%(25)?3a)-)'
    - referrer|re: '(?i)(\$|%(25)?24)(\{|%(25)?7b)(jndi|[a-z]*(\$|%(25)?24)(\{|%(25)?7b)|(lower|upper|env|sys|ctx)(:|%(25)?3a)|(:|%(25)?3a)(:|%(25)?3a)-)'
    - user|re: '(?i)(\$|%(25)?24)(\{|%(25)?7b)(jndi|[a-z]*(\$|%(25)?24)(\{|%(25)?7b)|(lower|upper|env|sys|ctx)(:|%(25)?3a)|(:|%(25)?3a)(:|%(25)?3a)-)'
    - malformed_request|re: '(?i)(\$|%(25)?24)(\{|%(25)?7b)(jndi|[a-z]*(\$|%(25)?24)(\{|%(25)?7b)|(lower|upper|env|sys|ctx)(:|%(25)?3a)|(:|%(25)?3a)(:|%(25)?3a)-)'
    - uri|contains:
        - /eval-stdin.php
        - /_ignition/execute-solution
        - invokefunction
        - call_user_func_array
        - _method=__construct
        - ajax/render/widget_php
        - /ajax/render/widget_tabbedcontainer
        - /lib/php/connector.minimal.php
        - action=revslider_show_image
  condition: refused and selection
falsepositives:
  - Untargeted internet scanners
level: informational
---
title: 'Refused web exploit attempt (first of the day)'
id: f869c0f0-0da3-5ea0-ab10-263b54b74bb1
status: test
description: >
  The server refused a traversal, a shell command, a JNDI lookup or a PHP exploit from outside.
  Botnets send these all day, so further attempts from any source are not reported for 24 hours.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
correlation:
  type: event_count
  rules:
    - web_exploit_refused
  group-by:
    - src_internal
  timespan: 24h
  condition:
    gte: 1
custom_attributes:
  rsigma.action: reset
  rsigma.suppress: 24h
falsepositives:
  - Untargeted internet scanners
level: low
---
title: Many refused exploit payloads for one web page
id: cf680ac0-3a8e-593a-9703-415ad508d181
status: test
description: >
  One source tried at least 10 different payloads on one page in ten minutes. Unlike a botnet, it is
  searching for one that passes.
author: Watchfire
date: 2026-12-28
tags:
  - attack.initial-access
  - attack.t1190
correlation:
  type: value_count
  rules:
    - web_exploit_refused
  group-by:
    - src_ip
    - cs-uri-stem
  timespan: 10m
  condition:
    field: uri
    gte: 10
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Authorized penetration tests
level: low
---
title: 'Web scan (first of the day)'
id: 2dd8a256-76b7-5791-a9e3-1656aef6d6ca
status: test
description: >
  One source searched the server for hidden pages, secret files, web shells, known products or an
  open proxy, or sent malformed requests. Public servers are scanned many times a day, so further
  small scans are not reported for 24 hours.
author: Watchfire
date: 2026-12-28
tags:
  - attack.reconnaissance
  - attack.t1595.003
correlation:
  type: event_count
  rules:
    - web_shell_scan
    - web_secret_scan
    - web_content_scan
    - web_product_scan
    - web_malformed_burst
    - web_proxy_scan
  group-by:
    - src_internal
  timespan: 24h
  condition:
    gte: 1
custom_attributes:
  rsigma.action: reset
  rsigma.suppress: 24h
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
level: low
---
title: Large web content scan
id: 182e0244-dd27-589d-91f4-c0979c950c15
status: test
description: >
  One source asked for at least 200 different missing or forbidden pages in ten minutes. Scanners
  work through word lists to find hidden content.
author: Watchfire
date: 2026-12-28
tags:
  - attack.reconnaissance
  - attack.t1595.003
correlation:
  type: value_count
  rules:
    - web_refused
  group-by:
    - src_ip
  timespan: 10m
  condition:
    field: cs-uri-stem
    gte: 200
custom_attributes:
  rsigma.action: reset
falsepositives:
  - Untargeted internet scanners
  - Authorized penetration tests
  - Link checkers
  - A reverse proxy that hides the addresses of clients
level: low
