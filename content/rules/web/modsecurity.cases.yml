# Events that the rules in modsecurity.yml must match, and events that they must not match.
- rule: 'ModSecurity warning: file access from an internal host'
  fires:
    - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "930100"] [data "x"] [uri "/a.php"]'
  quiet:
    - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 203.0.113.9:5012] ModSecurity: Warning. Pattern match. [id "930100"] [data "x"] [uri "/a.php"]'
    - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "920350"] [data "x"] [uri "/a.php"]'

- rule: 'ModSecurity warning: command from an internal host'
  fires:
    - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "932100"] [data "x"] [uri "/a.php"]'
  quiet:
    - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 203.0.113.9:5012] ModSecurity: Warning. Pattern match. [id "932100"] [data "x"] [uri "/a.php"]'
    - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "920350"] [data "x"] [uri "/a.php"]'

- rule: 'ModSecurity warning: SQL injection from an internal host'
  fires:
    - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "x"] [uri "/a.php"]'
  quiet:
    - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 203.0.113.9:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "x"] [uri "/a.php"]'
    - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "920350"] [data "x"] [uri "/a.php"]'

- rule: 'ModSecurity warning about an attack'
  fires:
    - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 203.0.113.9:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "x"] [uri "/a.php"]'
  quiet:
    - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "920350"] [data "x"] [uri "/a.php"]'

- rule: 'Request that ModSecurity would have denied'
  fires:
    - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "949110"] [data "x"] [uri "/a.php"]'
  quiet:
    - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Access denied with code 403 (phase 2). Pattern match. [id "949110"] [data "x"] [uri "/a.php"]'

- rule: 'Many ModSecurity warnings for one web page'
  fires:
    - - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "0"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "1"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "2"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "3"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "4"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "5"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "6"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "7"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "8"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "9"] [uri "/a.php"]'
  quiet:
    - - {times: 20, record: '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "x"] [uri "/a.php"]'}

- rule: 'Sustained web attack that ModSecurity did not block'
  fires:
    - - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "0"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "1"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "2"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "3"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "4"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "5"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "6"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "7"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "8"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "9"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "949110"] [data "x"] [uri "/a.php"]'
  quiet:
    - - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "0"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "1"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "2"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "3"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "4"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "5"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "6"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "7"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "8"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Warning. Pattern match. [id "942100"] [data "9"] [uri "/a.php"]'
      - '[Mon Jan 05 08:00:00.000000 2026] [:error] [pid 812] [client 10.0.0.5:5012] ModSecurity: Access denied with code 403 (phase 2). Pattern match. [id "949110"] [data "x"] [uri "/a.php"]'
