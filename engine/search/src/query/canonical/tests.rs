use super::*;
use proptest::prelude::*;

#[test]
fn other_spellings_become_canonical() {
    for (written, canonical) in [
        (r"Image=C:\Windows\*", r"Image=C:\\Windows\\*"),
        (r"Image:*\Users\*\a.exe", r"Image:*\\Users\\*\\a.exe"),
        (r#"Image="\\files\share\a.exe""#, r#"Image="\\\\files\\share\\a.exe""#),
        (r#"f:"net use \\files\c$""#, r#"f:"net use \\\\files\\c$""#),
        (r"ShareName=\\*\IPC$", r"ShareName=\\\\*\\IPC$"),
        (r#"f="\\files\*" f=c:\*.exe"#, r#"f="\\\\files\\*" f=c:\\*.exe"#),
        (r#"User:("NT AUTHORITY\*" OR CORP\*)"#, r#"User:("NT AUTHORITY\\*" OR CORP\\*)"#),
        (r#"f="C:\a\" OR f="C:\b\""#, r#"f="C:\a\\" OR f="C:\b\\""#),
        (r#"f == @"C:\a\*""#, r#"f == "C:\\a\\*""#),
        (r"Image:*\*.tmp", r"Image:*\\*.tmp"),
        (r"C:\Temp\*.ps1", r"C:\\Temp\\*.ps1"),
        ("user='o'brien' user:“Ann Lee” ‘a \"b’", r#"user="o'brien" user:"Ann Lee" "a \"b""#),
        (r"f=~'^\w\*'", r#"f=~"^\w\*""#),
        ("op='add'", r#"(op="add" OR "op='add'")"#),
        ("10.1.0.0/24", r#"(host:10.1.0.0/24 OR "10.1.0.0/24")"#),
        ("fd00::/8", r#"(host:fd00::/8 OR "fd00::/8")"#),
        (r#"src="10.0.0.0/8""#, "src=10.0.0.0/8"),
        ("a=1&&b=2||!(c && ! d)", "a=1 AND b=2 OR NOT (c AND NOT d)"),
        ("-EventID:1 +user:a -\"b c\" !Tool=d", "NOT EventID:1 user:a NOT \"b c\" NOT Tool=d"),
        ("EventID IN (1, 3)", "EventID:(1 OR 3)"),
        (r#"f not in('C:\a\*',"b c", -d)"#, r#"NOT f:("C:\\a\\*" OR "b c" OR "-d")"#),
        (r#"f !in~ ["CORP\*"]"#, r#"NOT f:("CORP\\*")"#),
        ("user : \"ann\"", "user:\"ann\""),
        ("* | top f | where f IN (1,2) | sort -f", "* | top f | where f:(1 OR 2) | sort -f"),
    ] {
        assert_eq!(rewrite(written).unwrap(), canonical);
        assert_eq!(rewrite(canonical).unwrap(), canonical);
    }
}

#[test]
fn canonical_text_stays_as_it_is() {
    for query in [
        r"Image:C:\Windows\\* Image:*\cmd.exe f:C:\Temp\",
        r#"f:"C:\\a\\b\*" f:"\\Update" f:"SELECT \* FROM" uri:*\?id=* f:a\* f:("CORP\*")"#,
        r#"CommandLine:"\"C:\Program Files\a.exe\" -k" f:"*\cmd.exe\" /c*""#,
        r#"CommandLine=~"\s-e(nc)?\s\*" f=~\d\*"#,
        r#"cidrIp:"0.0.0.0/0" "10.1.0.0/24" 10.0.0.5/443 f:*a&&b* "a || b" o'brien"#,
        "f:[-5 TO 5] f:(>1 <5) f:(-1 OR *a* *b*) f:-a --force YQ== next f:CN=a,DC=b",
        "user has logged in",
        "* | stats dc(user) by f | where dc(user) != 1 | sort -f",
    ] {
        assert_eq!(rewrite(query).unwrap(), query);
    }
}

#[test]
fn ambiguous_text_is_refused_with_what_to_write() {
    for (query, advice) in [
        ("powershell -enc", "`NOT enc` to exclude it, or \"-enc\""),
        ("-Confirm:$false", "`NOT Confirm:$false`"),
        (r"NOT Image=C:\Program Files (x86)\*", "put it in quotes"),
        (r"User=NT AUTHORITY\SYSTEM", "put it in quotes"),
        (r#"Image="C:\Users\""#, "add `*`"),
        (r"Image:C\:\\Windows\\*", "`C:`"),
        (r"user:corp\*", r#""corp\\*""#),
        ("10.0.0.5/22", "10.0.0.0/22"),
        ("src_ip:10.1.0.0/255.255.0.0", "10.1.0.0/24"),
        ("a&&&&b:1", "spaces around operators"),
        ("EventID=1,3", "EventID IN (a, b)"),
        ("user:(a, b)", "user IN (a, b)"),
        ("user:(a b)", "put OR"),
        ("user IN (Ann Lee)", "commas"),
        ("EventID IN 1,3", "EventID IN (a, b)"),
        ("f contains \"a\"", "f=*text*"),
        ("Image !endswith cmd.exe", "Image=*text"),
        ("EventID<>1", "EventID!=value"),
        ("EventID =1", "EventID=value"),
        ("user:!ann", "NOT user:ann"),
        ("_exists_:user", "FIELD:*"),
        ("\"a b\"~2", "fuzzy"),
        ("a & b", "AND"),
        ("user='ann", "double quotes"),
    ] {
        let error = rewrite(query).unwrap_err().0;
        assert!(error.contains(advice), "{query}: {error}");
    }
}

proptest! {
    /// Otherwise a query would count as outdated as soon as it is stored.
    #[test]
    fn rewritten_text_is_canonical(
        text in r#"(f:|src=|f=|C:|f IN \(|&&|\|\||10\.0\.0\.0/8|[aA1!*(),'"“”\\ é-]){0,12}"#,
    ) {
        if let Ok(query) = crate::Query::parse(&text) {
            prop_assert!(crate::Query::parse_stored(query.text()).is_ok(), "{}", query.text());
        }
    }

    #[test]
    fn quoted_value_is_canonical(value in r#"[aA*?\\"' (|:&,!é-]{1,8}"#) {
        for query in [format!("user:{}", quote(&value)), quote(&value)] {
            prop_assert_eq!(rewrite(&query).ok(), Some(query));
        }
    }
}
