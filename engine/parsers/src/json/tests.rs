use super::*;
use crate::value::canonicalize;
use crate::{MAX_JSON_DEPTH, weight};
use proptest::prelude::*;
use serde_json::Value as Reference;

/// Converts what serde parsed to the expected value.
fn convert(reference: Reference) -> Value {
    match reference {
        Reference::Null => Value::Null,
        Reference::Bool(flag) => Value::Bool(flag),
        Reference::Number(n) if let Some(n) = n.as_i64() => Value::Int(n),
        Reference::Number(n) if n.is_u64() => Value::Text(n.to_string().into()),
        Reference::Number(n) => Value::Float(n.as_f64().unwrap()),
        Reference::String(text) => Value::Text(text.into()),
        Reference::Array(items) => Value::List(items.into_iter().map(convert).collect()),
        Reference::Object(members) => {
            Value::Map(members.into_iter().map(|(name, it)| (name.into(), convert(it))).collect())
        }
    }
}

fn canonical(mut value: Value) -> Value {
    canonicalize(&mut value);
    value
}

fn string() -> impl Strategy<Value = String> {
    let part = prop_oneof![
        30 => "[a-cé. ]{0,9}",
        10 => r#"\\["\\/bfnrt]|\\u00[0-9a-fA-F]{2}|\\u20ac|\\ud83d\\ude00"#,
        3 => "x{250}",
        1 => r#"\\|\\x|\\u12|\\ud83d|\\ude00|\\ud83d\\u0041|\\u\+123|\t"#,
    ];
    prop::collection::vec(part, 0..4).prop_map(|parts| format!("\"{}\"", parts.concat()))
}

fn object(value: impl Strategy<Value = String>) -> impl Strategy<Value = String> {
    let member = (string(), "[ \n]?", value)
        .prop_map(|(name, gap, value)| format!("{gap}{name}{gap}:{gap}{value}{gap}"));
    prop::collection::vec(member, 0..4).prop_map(|members| format!("{{{}}}", members.join(",")))
}

/// Generates objects, some of which are invalid.
fn record() -> impl Strategy<Value = String> {
    let scalar = prop_oneof![
        12 => string(),
        6 => r"-?(0|[1-9][0-9]{0,21})(\.[0-9]{1,19})?([eE][-+]?[0-9]{1,3})?",
        3 => "true|false|null|9223372036854775808",
        1 => r"truer|nul|01|1\.|\.5|-|1e|\+1|1\.2\.3|\[1,\]|\[|\{,\}|1\}|1,|",
    ];
    object(scalar.prop_recursive(3, 12, 3, |value| {
        let list = prop::collection::vec(value.clone(), 0..3);
        prop_oneof![list.prop_map(|items| format!("[{}]", items.join(", "))), object(value)]
    }))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(5_000))]

    #[test]
    fn result_is_that_of_serde(text in record()) {
        let expected = serde_json::from_str(&text).ok().map(convert).map(canonical);
        let found = parse(&text).ok().map(Value::Map).map(canonical);
        // The weight comes first, because it must be right before anything is unescaped.
        let weigh = |value: &Option<Value>| value.as_ref().map(weight::of_value);
        prop_assert_eq!(weigh(&found), weigh(&expected));
        prop_assert_eq!(found, expected);
        prop_assert_eq!(parse_flattened(&text), parse(&text).map(flatten));
    }

    #[test]
    fn written_fields_parse_to_themselves(text in record()) {
        if let Ok(fields) = parse(&text) {
            prop_assert_eq!(parse(str::from_utf8(&to_vec(&fields)).unwrap()), Ok(fields));
        }
    }

    #[test]
    fn member_by_member_result_is_that_of_the_whole_record(
        values in prop::collection::vec(prop_oneof![
            4 => "[0-9]{1,12}(\\.[0-9]{0,9})?",
            4 => string(),
            1 => "[0-9]{15,22}|0\\.[0-9]{14,19}|-?[0-9](e-?[0-9]{1,3})?",
            1 => r#"true|false|null|truer|\[\]|\[1,"a"\]|\[\{"a":1\}\]|\{\}| 1|"#,
        ], 0..4),
        end in "\\}{1,2}|,\\}|\\} |",
    ) {
        let members: Vec<_> = values.iter().map(|it| format!("\"name\":{it}")).collect();
        let text = format!("{{{}{end}", members.join(","));
        if let Some(members) = read_member_by_member(&text) {
            prop_assert_eq!(parse(&text), Ok(members));
        }
    }
}

fn read_member_by_member(text: &str) -> Option<Fields> {
    let (mut reader, mut members) = (Reader::new(text), Vec::new());
    while reader.accept_name(&ExpectedName::new("name")) {
        let plain = reader.string().map(Value::from);
        let plain = plain.or_else(|| reader.integer().map(|n| Value::Int(n as i64)));
        members.push(("name".into(), plain.or_else(|| reader.flat_value())?));
    }
    reader.is_complete().then_some(members)
}

#[test]
fn sensor_records_are_read_member_by_member() {
    let text = ["1767600000.206722", r#""é\n""#, r#"[1,"x"]"#, "-1e3", "null", "true", "7"];
    let text = &format!("{{{}}}", text.map(|value| format!("\"name\":{value}")).join(","));
    assert_eq!(read_member_by_member(text), Some(parse(text).unwrap()));
}

#[test]
fn depth_is_limited() {
    for (open, close) in [("[", "]"), ("{\"a\":", "}")] {
        let record = |depth| format!("{{\"a\":{}1{}}}", open.repeat(depth), close.repeat(depth));
        for parse in [parse, parse_flattened] {
            assert!(parse(&record(MAX_JSON_DEPTH - 1)).is_ok());
            assert_eq!(parse(&record(MAX_JSON_DEPTH)), Err(Error::Depth));
        }
    }
}

#[test]
fn long_name_with_many_members_is_rejected() {
    let record = |members: usize| {
        let inner: Vec<String> = (0..members).map(|n| format!("\"a{n}\":1")).collect();
        format!("{{\"{}\":{{{}}}}}", "x".repeat(400_000), inner.join(","))
    };
    assert_eq!(parse(&record(4_000)), Err(Error::Names));
    assert_eq!(flatten(parse(&record(1)).unwrap()).len(), 1);
}
