# Events that the rules in shells.yml must match, and events that they must not match.
- rule: 'Web shell: command passed to a script'
  fires:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /img/a.php?cmd=whoami HTTP/1.1" 200 512'
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /a.aspx?c=net%20user HTTP/1.1" 200 512'
  quiet:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /img/a.php?cmd=whoami HTTP/1.1" 404 512'
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /index.php?cmd=id HTTP/1.1" 200 512'
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /a.php?cmd=list HTTP/1.1" 200 512'

- rule: 'Web shell: attempt to pass a command to a script'
  fires:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /a.jsp?cmd=id HTTP/1.1" 404 512'
  quiet:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /a.jsp?cmd=save HTTP/1.1" 200 512'

- rule: 'Web shell: data posted to a script with a known shell name'
  fires:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /wso.php HTTP/1.1" 200 512'
  quiet:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /wso.php HTTP/1.1" 404 512'
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /seashell.php HTTP/1.1" 200 512'

- rule: 'Web shell: script with a known shell name was served'
  fires:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /c99.php HTTP/1.1" 200 512'
  quiet:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /c99.php HTTP/1.1" 404 512'

- rule: 'Web shell: data posted to a script in an upload or static directory'
  fires:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /wp-content/uploads/2026/01/a.php HTTP/1.1" 200 512'
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.jpg.php HTTP/1.1" 200 512'
  quiet:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /wp-content/uploads/a.php HTTP/1.1" 404 512'
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /uploads/upload.php HTTP/1.1" 200 512'

- rule: 'Web shell: script uploaded with PUT'
  fires:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "PUT /a.jsp HTTP/1.1" 201 512'
    - |-
      203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "PUT /a.jsp?/remote.php/ HTTP/1.1" 201 512
  quiet:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "PUT /a.jsp HTTP/1.1" 405 512'
    - '203.0.113.9 - ann [05/Jan/2026:08:00:00 +0000] "PUT /a.php HTTP/1.1" 201 512'

- rule: 'Web shell: tunnel commands in a web request'
  fires:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /t.aspx?cmd=connect&target=10.0.0.5&port=3389 HTTP/1.1" 200 512'
  quiet:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /t.aspx?cmd=connect HTTP/1.1" 200 512'

- rule: Refused request for a known web shell name
  fires:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /r57.php HTTP/1.1" 404 512'
  quiet:
    - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /contact.php HTTP/1.1" 404 512'

- rule: Scan for web shells
  fires:
    - - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /r57.php HTTP/1.1" 404 512'
      - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /c99.php HTTP/1.1" 404 512'
      - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /wso.php HTTP/1.1" 404 512'
  quiet:
    - - {times: 5, record: '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /r57.php HTTP/1.1" 404 512'}

- rule: 'Request to a script that has one client'
  fires:
    - {window: {web.script_clients: 1}, record: '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.php HTTP/1.1" 200 512'}
    - {window: {web.script_clients: 1}, record: '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /a.php?x=ls+-l HTTP/1.1" 200 512'}
  quiet:
    - {window: {web.script_clients: 1}, record: '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /a.php?t=17 HTTP/1.1" 200 512'}
    - {window: {web.script_clients: 1}, record: '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /a.php?t=a+b HTTP/1.1" 200 512 "-" "Googlebot/2.1"'}
    - {window: {web.script_clients: 3}, record: '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.php HTTP/1.1" 200 512'}
    - {window: {web.script_clients: 1, web.script_linked: 1}, record: '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.php HTTP/1.1" 200 512'}
    - {window: {web.script_clients: 1, web.client_assets: 1}, record: '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.php HTTP/1.1" 200 512'}
    - {window: {web.script_clients: 1}, record: '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /xmlrpc.php HTTP/1.1" 200 512'}
    - {window: {web.script_clients: 1}, record: '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "GET /a.php HTTP/1.1" 200 512'}

- rule: 'Web shell: one client works with an unlinked script'
  fires:
    - window: {web.script_clients: 1}
      record:
        - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.php HTTP/1.1" 200 1'
        - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.php HTTP/1.1" 200 2'
        - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.php HTTP/1.1" 200 3'
        - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.php HTTP/1.1" 200 4'
        - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.php HTTP/1.1" 200 5'
        - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.php HTTP/1.1" 200 6'
        - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.php HTTP/1.1" 200 7'
        - '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.php HTTP/1.1" 200 8'
  quiet:
    - window: {web.script_clients: 1}
      record:
        - {times: 20, record: '203.0.113.9 - - [05/Jan/2026:08:00:00 +0000] "POST /a.php HTTP/1.1" 200 512'}
