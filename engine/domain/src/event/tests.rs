use super::*;

fn event(product: &str, src: Option<&str>) -> Event {
    let origin = Origin::new(product, "security");
    let mut event = Event::new(Timestamp::default(), origin, Body::Generic);
    let side = |host: &str| Endpoint { host: Host::parse(host), port: None };
    event.src = src.map(side);
    event.dst = Some(side("ws1"));
    event.user = Some("ann".into());
    event
}

#[test]
fn actor_is_logging_host_unless_source_is_remote() {
    let actor = |product, src| event(product, src).actor().to_string();
    assert_eq!(actor("windows", None), "ws1");
    assert_eq!(actor("windows", Some("::1")), "ws1");
    assert_eq!(actor("windows", Some("10.0.0.7")), "10.0.0.7");
    assert_eq!(actor("json", None), "ann");
}

#[test]
fn sysmon_and_security_log_yield_same_process() {
    let started = |fields: &[(&str, &str)]| {
        let mut event = event("windows", None);
        let text = |(name, value): &(&str, &str)| ((*name).into(), Value::Text((*value).into()));
        event.extra = fields.iter().map(text).collect();
        event
    };
    let sysmon = started(&[
        ("Image", "a.exe"),
        ("CommandLine", "a -b"),
        ("ParentImage", "p.exe"),
        ("ProcessId", "7"),
        ("ParentProcessId", "3"),
    ]);
    let security = started(&[
        ("NewProcessName", "a.exe"),
        ("CommandLine", "a -b"),
        ("ParentProcessName", "p.exe"),
        ("NewProcessId", "7"),
        ("ProcessId", "3"),
    ]);
    assert_eq!(sysmon.class(), EventClass::Process);
    assert_eq!(sysmon.process(), security.process());
    let process = sysmon.process().unwrap();
    assert_eq!((process.program, process.parent), ("a.exe", "p.exe"));
    assert_eq!(started(&[("Image", "a.exe")]).process(), None);
}

#[test]
fn api_call_is_about_its_principal_until_demoted() {
    let mut call = event("aws", Some("203.0.113.9"));
    call.extra.push(("api.operation".into(), Value::Text("StopLogging".into())));
    assert_eq!((call.class(), call.actor()), (EventClass::Api, Entity::User("ann".into())));
    assert_eq!(call.api_call().unwrap().operation, "StopLogging");
    assert_eq!(Event { user: None, ..call.clone() }.actor().to_string(), "203.0.113.9");
    call.demote_api_call();
    assert_eq!((call.class(), call.api_call()), (EventClass::Generic, None));
    assert!(call.extra("api.operation").is_some());
}
