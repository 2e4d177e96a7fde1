use super::*;
use crate::document::{Authentication, Command, Http, Target, TextCommand};
use proptest::prelude::*;
use std::collections::BTreeMap;

fn variables(value: &str) -> Variables {
    let variable = |kind: &str, value: &str, constant| Variable {
        kind: kind.into(),
        description: String::new(),
        value: Some(value.into()),
        constant,
        external: false,
    };
    BTreeMap::from([
        ("__user__".into(), variable("string", value, false)),
        ("__count__".into(), variable("integer", "7", false)),
        ("__command__".into(), variable("string", "ls -la", true)),
    ])
}

fn shell_command(text: &str, value: &str) -> Result<String, Error> {
    let line = TextCommand { command: text.into(), ..TextCommand::default() };
    match command(&Command::Ssh(line), &VariableScope(vec![&variables(value)]))? {
        Command::Ssh(line) => Ok(line.command),
        other => panic!("{other:?}"),
    }
}

fn http_command(command_line: &str, content: &str, value: &str) -> Result<Http, Error> {
    let http = Http {
        command: command_line.into(),
        content: Some(content.into()),
        headers: BTreeMap::from([("X-User".into(), vec!["__user__:value".into()])]),
        ..Http::default()
    };
    match command(&Command::HttpApi(http), &VariableScope(vec![&variables(value)]))? {
        Command::HttpApi(http) => Ok(http),
        other => panic!("{other:?}"),
    }
}

/// Splits `text` into words like a POSIX shell. Panics on variables, substitutions and operators.
fn words(text: &str) -> Vec<String> {
    let (mut words, mut word) = (Vec::new(), None::<String>);
    let mut chars = text.chars();
    let mut quote = None;
    while let Some(c) = chars.next() {
        match (quote, c) {
            (None, ' ' | '\n' | '\t') => words.extend(word.take()),
            (None, '\'' | '"') => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            (Some(q), c) if q == c => quote = None,
            (None | Some('"'), '\\') => word.get_or_insert_default().extend(chars.next()),
            (None | Some('"'), '$' | '`')
            | (None, ';' | '&' | '|' | '<' | '>' | '(' | ')' | '*') => {
                panic!("{c} has a meaning in {text:?}")
            }
            (_, c) => word.get_or_insert_default().push(c),
        }
    }
    assert_eq!(quote, None, "{text:?}");
    words.extend(word);
    words
}

#[test]
fn template_is_split_at_variable_references() {
    use Segment::{Text, Value};
    let cases: [(&str, &[Segment<'_>]); 6] = [
        ("a __ip__:value b", &[Text("a "), Value("__ip__"), Text(" b")]),
        ("__a__:value__b__:value", &[Value("__a__"), Value("__b__")]),
        ("x__a-b__:value", &[Text("x"), Value("__a-b__")]),
        ("a:value ____:value é__e__:value", &[Text("a:value ____:value é"), Value("__e__")]),
        ("__a__", &[Text("__a__")]),
        ("", &[]),
    ];
    for (text, expected) in cases {
        assert_eq!(segments(text), expected, "{text}");
    }
}

#[test]
fn each_type_validates_its_values() {
    let cases = [
        ("bool", "true", "yes"),
        ("dictionary", r#"{"a":1}"#, "[1]"),
        ("float", "-1.5", "inf"),
        ("hexstring", "0aF", "0x1"),
        ("integer", "-7", "3000000000"),
        ("long", "3000000000", "1.0"),
        ("ipv4-addr", "10.0.0.0/8", "10.0.0.0/33"),
        ("ipv6-addr", "fe80::1", "10.0.0.1"),
        ("mac-addr", "00:1a:2B:3c:4d:5e", "00:1a:2b:3c:4d"),
        ("hash", "abcd", ""),
        ("md5-hash", "d41d8cd98f00b204e9800998ecf8427e", "d41d8cd98f00b204"),
        ("uri", "https://a.example/b", "//a b"),
        ("uuid", "300270f9-0e64-42c8-93cc-0927edbe3ae7", "300270f9"),
    ];
    for (kind, good, bad) in cases {
        assert_eq!(validate("__x__", kind, good), Ok(()), "{kind}");
        assert_eq!(
            validate("__x__", kind, bad),
            Err(Error::TypeMismatch { variable: "__x__".into(), kind: kind.into() })
        );
    }
    assert_eq!(validate("__x__", "sha256-hash", &"a".repeat(64)), Ok(()));
    assert!(matches!(validate("__x__", "text", ""), Err(Error::UnknownType { .. })));
    assert!(matches!(
        validate("__x__", "string", &"a".repeat(MAX_VALUE_BYTES + 1)),
        Err(Error::TooLong(_))
    ));
}

#[test]
fn shell_injection_is_quoted_or_rejected() {
    let hostile = "$(touch x)";
    assert_eq!(shell_command("id __user__:value", hostile).unwrap(), "id '$(touch x)'");
    assert_eq!(shell_command("id \"__user__:value\"", hostile).unwrap(), r#"id "\$(touch x)""#);
    assert_eq!(shell_command("id 'a __user__:value'", "it's").unwrap(), r"id 'a it'\''s'");
    let unsafe_cases = [
        ("sh -c 'id __user__:value'", hostile),
        ("echo $(id __user__:value)", hostile),
        ("echo `id __user__:value`", hostile),
        ("id # __user__:value", "a\ntouch x"),
        ("cat <<E\n__user__:value\nE", hostile),
        ("id __user__:value", "--help"),
        ("id \"__user__:value\"", "--help"),
        ("id \\__user__:value", hostile),
        ("__user__:value", "reboot"),
        ("id; __user__:value", "reboot"),
        ("echo $(__user__:value)", "reboot"),
        ("sh -c '__user__:value'", "reboot"),
        ("sh -c 'rm __user__:value'", "-rf"),
        ("echo $__user__:value", "SECRET"),
    ];
    for (text, value) in unsafe_cases {
        assert!(matches!(shell_command(text, value), Err(Error::Unsafe { .. })), "{text}");
    }
    assert_eq!(shell_command("sh -c 'id __user__:value'", "ann").unwrap(), "sh -c 'id ann'");
}

#[test]
fn variable_after_a_command_prefix_cannot_name_the_program() {
    let mut accepted = vec![
        "LANG=C VALUE",
        "A=1 B+='x y' \"VALUE\"",
        "id; LANG=C /bin/VALUE",
        "NOW=$(date -u) VALUE",
        "LANG=C \\\n VALUE",
        "> log 2>&1 VALUE",
        "if ! VALUE; then id; fi",
        "case a in a) VALUE;; esac",
        "# it's a comment\nVALUE",
        "sudo env LANG=C VALUE",
        "sudo -n VALUE",
        "/usr/bin/sudo -nu root -- VALUE",
        "'sudo' -uroot VALUE",
        "sudo --user root --login VALUE",
        "sudo --user=root VALUE",
        "sudo -u 2>log root VALUE",
        "sudo -VALUE id",
        "timeout 5 VALUE",
        "timeout -s KILL 5 nice -n -5 VALUE",
        "env -i -S VALUE",
        "env VALUE=1 id",
        "ssh web1 'sudo -n VALUE'",
        "sh -c 'LANG=C VALUE'",
        "sh -c 'id; VALUE'",
        "echo `LANG=C VALUE`",
        "echo \"$(doas VALUE)\"",
        "sh -c VALUE",
        "sudo /bin/bash -o pipefail -ec VALUE",
        "sh -c 'sh -c VALUE'",
        "eval VALUE",
        "eval sudo -n VALUE",
        "su -c VALUE",
        "ssh web1 VALUE",
        "ssh -p 22 web1 -l ann sudo -n VALUE",
        "ssh web1 'sudo -n' VALUE",
        "eval 'id;' VALUE",
    ];
    accepted.retain(|text| accepts(text, "id"));
    assert!(accepted.is_empty(), "{accepted:#?}");
}

#[test]
fn variable_after_the_program_is_an_argument() {
    for text in [
        "LANG=C id VALUE",
        "make A=1 VALUE",
        "./a=b VALUE",
        "id 2>&1 VALUE",
        "(id) > VALUE",
        "echo $(date) `date` if VALUE",
        "sudo -u VALUE id",
        "sudo -uVALUE id",
        "sudo -n IP=VALUE /bin/block",
        "env -i IP=VALUE prog",
        "env 'IP=VALUE' prog",
        "LANG=C IP=VALUE prog",
        "sudo 2>VALUE id",
        "2>VALUE id",
        "env --ignore-signal=VALUE id",
        "sudo --user=VALUE id",
        "sudo -n timeout 5 id VALUE",
        "timeout VALUE id",
        "watch -n VALUE id",
        "command -v VALUE",
        "ssh web1 'sudo -nu VALUE id'",
        "sed 's/a/b/' VALUE",
        "sh -c 'LANG=C id VALUE'",
        "sh block.sh VALUE",
        "bash /opt/VALUE.sh",
        "sh -c 'id $1' sh VALUE",
        "eval id VALUE",
        "su VALUE -c id",
        "su -c id VALUE",
        "su root -c 'id VALUE'",
        "su --command='id VALUE'",
        "ssh VALUE id",
        "ssh -l VALUE web1 id VALUE",
        "ssh web1 'id -u' VALUE",
        "docker run scanner VALUE",
        "sh -c 'NAME=VALUE lock'",
        "NAME=VALUE lock",
        "echo $((VALUE + 1))",
        "logger 'locked; (VALUE)'",
    ] {
        let line = shell_command(&text.replace("VALUE", "__user__:value"), "ann");
        assert_eq!(line, Ok(text.replace("VALUE", "ann")));
    }
}

fn accepts(text: &str, value: &str) -> bool {
    shell_command(&text.replace("VALUE", "__user__:value"), value).is_ok()
}

fn is_held(value: &str) -> bool {
    let line = TextCommand { command: "lock __user__:value".into(), ..TextCommand::default() };
    !shell_text_variables(&Command::Bash(line), &VariableScope(vec![&variables(value)])).is_empty()
}

#[test]
fn addresses_numbers_and_names_are_plain() {
    let mut held = vec![
        "203.0.113.0/24",
        "::1",
        "00:1a:2b:3c:4d:5e",
        "-1.5",
        "web1.example.net:22",
        "ann.lee+soc@corp.example",
        "jürgen",
        "_apt",
        r"CORP\ann",
        r"CORP\ws1$",
        "S-1-5-21-7-500",
        "arn:aws:iam::123456789012:user/ops/ann",
    ];
    held.retain(|value| is_held(value));
    assert!(held.is_empty(), "{held:#?}");
}

#[test]
fn text_with_syntax_a_path_or_an_escape_is_not_plain() {
    let mut plain = vec![
        "",
        "a b",
        "x[$(id)]",
        "o'neil",
        "ann\n",
        "/srv/x",
        "tmp/x",
        "..",
        "-rf",
        "A=1",
        "$HOME",
        r"x\nreboot",
        r"x\073reboot",
        r"x\x3breboot",
        "arn:aws:iam::123456789012:user/../x",
    ];
    plain.retain(|value| !is_held(value));
    assert!(plain.is_empty(), "{plain:#?}");
}

#[test]
fn empty_variable_cannot_make_an_option_swallow_the_program() {
    assert!(shell_command("sudo -u__user__:value echo id", "").is_err());
    assert!(shell_command("sudo -u __user__:value echo id", "").is_ok());
}

#[test]
fn playbook_constant_is_inserted_verbatim() {
    assert_eq!(shell_command("__command__:value __user__:value", "a b").unwrap(), "ls -la 'a b'");
}

#[test]
fn value_cannot_inject_into_http_request() {
    let json = r#"{"user": "__user__:value", "n": __count__:value, "also": __user__:value}"#;
    let request = http_command("GET /users/__user__:value HTTP/1.1", json, "a/../\"b").unwrap();
    assert_eq!(request.command, "GET /users/a%2F..%2F%22b HTTP/1.1");
    let content: serde_json::Value = serde_json::from_str(&request.content.unwrap()).unwrap();
    let expected = serde_json::json!({ "user": "a/../\"b", "n": 7, "also": "a/../\"b" });
    assert_eq!(content, expected);
    assert!(matches!(
        http_command("GET / HTTP/1.1", "", "a\r\nX-Admin: 1"),
        Err(Error::Unsafe { .. })
    ));
    assert!(matches!(http_command("GET /__user__:value", "", ".."), Err(Error::Unsafe { .. })));
    let xml = http_command("POST / HTTP/1.1", "<u>__user__:value</u>", "</u><admin/>").unwrap();
    assert_eq!(xml.content.unwrap(), "<u>&lt;/u&gt;&lt;admin/&gt;</u>");
}

#[test]
fn base64_is_decoded_before_substitution() {
    let line = TextCommand {
        command_b64: Some("aWQgX191c2VyX186dmFsdWU=".into()),
        ..TextCommand::default()
    };
    let vars = variables("ann");
    let Ok(Command::Bash(line)) = command(&Command::Bash(line), &VariableScope(vec![&vars])) else {
        panic!()
    };
    assert_eq!((line.command.as_str(), line.command_b64), ("id ann", None));
}

#[test]
fn target_gets_addresses_and_credentials() {
    let credentials: Authentication =
        serde_json::from_str(r#"{"type":"user-auth","username":"__user__:value","password":"p"}"#)
            .unwrap();
    let host: Target = serde_json::from_str(
        r#"{"type":"ssh","name":"a","authentication_info":"user-auth--1",
            "address":{"dname":["__user__:value"],"url":["http://a.example/__user__:value"]}}"#,
    )
    .unwrap();
    let credentials = BTreeMap::from([("user-auth--1".to_owned(), credentials)]);
    let vars = variables("b@c");
    let host = target(&host, &credentials, &VariableScope(vec![&vars])).unwrap();
    assert_eq!(host.addresses("dname").collect::<Vec<_>>(), ["b@c"]);
    assert_eq!(host.addresses("url").collect::<Vec<_>>(), ["http://a.example/b%40c"]);
    assert_eq!(host.authentication.unwrap().username.unwrap(), "b@c");
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: proptest::test_runner::RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn any_value_stays_one_shell_word(value in "[ -~\n]{0,12}") {
        for text in ["id x__user__:value", "id \"x__user__:value\"", "id 'x__user__:value'"] {
            let line = shell_command(text, &value).unwrap();
            prop_assert_eq!(words(&line), ["id".to_owned(), format!("x{value}")], "{}", line);
        }
    }
}

#[test]
fn variable_after_a_backslash_cannot_end_a_json_string() {
    let body = r#"{"user": "CORP\__user__:value"}"#;
    let result = http_command("POST /users", body, r#"", "admin": true}"#);
    assert!(matches!(result, Err(Error::Unsafe { .. })));
}
