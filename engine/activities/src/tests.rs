use super::*;
use domain::activity::{Action, ActivityId, Link, Reach, Trace, Weight};
use domain::event::{Origin, Value};
use domain::terms::TermKind;
use domain::timeline::Match;
use domain::{
    Body, Event, FindingClass, FindingId, MemoryBudget, RuleHit, Severity, SiteId, Timestamp,
};

const EXPLORER: &str = r"C:\Windows\explorer.exe";
const SERVICES: &str = r"C:\Windows\System32\services.exe";
const WMI: &str = r"C:\Windows\System32\wbem\WmiPrvSE.exe";

/// The logs of one site, and the table that they fill.
#[derive(Default)]
struct Site {
    table: Activities,
    host: &'static str,
    secs: i64,
}

fn at(secs: i64) -> Timestamp {
    Timestamp::from_micros((1_767_600_000 + secs) * 1_000_000)
}

impl Site {
    fn new() -> Self {
        Self { host: "ws1", ..Self::default() }
    }

    /// Returns the next event of a Windows log, ten seconds after the last.
    fn event(&mut self, service: &'static str, id: i64, fields: &[(&str, &str)]) -> Event {
        self.secs += 10;
        let mut event = Event::new(at(self.secs), Origin::new("windows", service), Body::Generic);
        event.extra.push(("EventID".into(), Value::Int(id)));
        let fields = fields.iter().copied().chain([("Computer", self.host)]);
        event.extra.extend(fields.map(|(name, value)| (name.into(), Value::from(value))));
        event
    }

    /// Returns the start of `command` by `parent`. Each serves as the GUID of its process.
    fn start(&mut self, parent: &str, command: &str) -> Event {
        let program = |command: &str| command.split(' ').next().unwrap().to_owned();
        self.event(
            "sysmon",
            1,
            &[
                ("ProcessGuid", command),
                ("Image", &program(command)),
                ("CommandLine", command),
                ("ParentProcessGuid", parent),
                ("ParentImage", &program(parent)),
                ("ParentCommandLine", parent),
            ],
        )
    }

    /// Adds an event that matches no rule.
    fn add(&mut self, event: &Event) -> Option<Trace> {
        let placement = self.table.place(SiteId::default(), event, &[])?;
        let trace = placement.trace.clone();
        self.table.add_plain_step(placement, || Match { time: event.time, ..Match::default() });
        Some(trace)
    }

    fn run(&mut self, parent: &str, command: &str) -> Trace {
        let event = self.start(parent, command);
        self.add(&event).unwrap()
    }

    fn report(&mut self, event: &Event, technique: &str, weight: Weight) -> Trace {
        let severity = Severity::High;
        let class = FindingClass::from_technique(technique).unwrap();
        let hit = RuleHit { severity, technique: Some(technique.into()), ..hit() };

        let placement = self.table.place(SiteId::default(), event, &[hit]).unwrap();
        let finding = FindingId(class as u128);
        let evidence = Evidence { finding, class, time: event.time, severity, weight };
        self.table.add_match(placement, Some(evidence))
    }

    fn run_hostile(&mut self, parent: &str, command: &str) -> Trace {
        let event = self.start(parent, command);
        self.report(&event, "T1003", Weight::Hostile)
    }

    /// Returns the commands that have joined a timeline since the last call.
    fn related_commands(&mut self) -> Vec<String> {
        let command = |related: Match| match related.trace?.action {
            Action::Command { line, .. } => Some(line),
            _ => None,
        };
        self.table.take_news().related.into_iter().filter_map(command).collect()
    }
}

fn hit() -> RuleHit {
    RuleHit {
        id: "rule".into(),
        title: "Rule".into(),
        severity: Severity::Low,
        technique: None,
        fields: Vec::new(),
        correlation: false,
    }
}

#[test]
fn children_of_a_launcher_are_separate_trees() {
    let mut site = Site::new();
    let shell = site.run(EXPLORER, "cmd.exe");
    let child = site.run("cmd.exe", "whoami.exe");
    let other = site.run(EXPLORER, "notepad.exe");

    assert_eq!((child.activity, child.parent), (shell.activity, shell.process));
    assert_ne!(other.activity, shell.activity);
}

#[test]
fn program_that_only_has_the_name_of_a_launcher_links_its_children() {
    let mut site = Site::new();
    let first = site.run(r"C:\Temp\svchost.exe", "whoami.exe");
    assert_eq!(site.run(r"C:\Temp\svchost.exe", "net.exe user").activity, first.activity);
}

#[test]
fn confirmation_releases_earlier_and_later_commands_once() {
    let mut site = Site::new();
    site.run(EXPLORER, "cmd.exe");
    site.run("cmd.exe", "whoami.exe");
    site.run(EXPLORER, "notepad.exe");
    assert!(site.related_commands().is_empty());

    assert!(site.run_hostile("cmd.exe", "m.exe sekurlsa").is_confirmed);
    assert_eq!(site.related_commands(), ["cmd.exe", "whoami.exe"]);

    site.run("cmd.exe", "whoami.exe");
    site.run("cmd.exe", "net.exe view");
    site.run("notepad.exe", "calc.exe");
    assert_eq!(site.related_commands(), ["net.exe view"]);
}

#[test]
fn three_tactics_confirm_unless_they_are_routine() {
    for (weight, is_confirmed) in [(Weight::Unusual, true), (Weight::Routine, false)] {
        let mut site = Site::new();
        let confirmations = ["T1087", "T1053", "T1003"].map(|technique| {
            let event = site.start("cmd.exe", technique);
            site.report(&event, technique, weight).is_confirmed
        });
        assert_eq!(confirmations, [false, false, is_confirmed]);
    }
}

#[test]
fn parent_that_the_log_lacks_is_offered_to_the_rules_once() {
    let mut site = Site::new();
    let mut unlogged_parent = |command| {
        let event = site.start("powershell.exe -w hidden", command);
        site.table.place(SiteId::default(), &event, &[]).unwrap().unlogged_parent
    };

    let parent = unlogged_parent("whoami.exe").unwrap();
    assert_eq!(parent.extra("CommandLine"), Some(&Value::from("powershell.exe -w hidden")));
    assert!(unlogged_parent("hostname.exe").is_none());
}

#[test]
fn dropped_program_and_created_service_continue_the_tree() {
    let mut site = Site::new();
    let attack = site.run_hostile(EXPLORER, "evil.exe");

    let fields = [("ProcessGuid", "evil.exe"), ("TargetFilename", r"C:\Users\Public\a.exe")];
    let write = site.event("sysmon", 11, &[&fields[..], &[("Image", "evil.exe")]].concat());
    site.add(&write);
    let dropped = site.run(EXPLORER, r"C:\Users\Public\a.exe");
    assert_eq!((dropped.activity, dropped.link), (attack.activity, Some(Link::PlantedProgram)));

    site.run("evil.exe", r#"sc.exe create up binpath= "cmd.exe /c net user up /add""#);
    let service = site.run(SERVICES, "cmd.exe /c net user up /add");
    assert_eq!((service.activity, service.link), (attack.activity, Some(Link::Installation)));
}

#[test]
fn injection_makes_the_target_part_of_the_tree_unless_everyone_shares_it() {
    for (target, is_linked) in [("notepad.exe", true), ("lsass.exe", false)] {
        let mut site = Site::new();
        let attack = site.run_hostile(EXPLORER, "evil.exe");
        let thread = site.event(
            "sysmon",
            8,
            &[
                ("SourceProcessGuid", "evil.exe"),
                ("SourceImage", "evil.exe"),
                ("TargetProcessGuid", target),
                ("TargetImage", target),
            ],
        );
        site.add(&thread);

        assert_eq!(site.run(target, "cmd.exe").activity == attack.activity, is_linked, "{target}");
    }
}

#[test]
fn commands_of_one_remote_logon_belong_together() {
    let mut site = Site::new();
    let mut run_remotely = |logon: &str, command: &str| {
        let mut event = site.start(WMI, command);
        event.extra.push(("LogonId".into(), Value::from(logon)));
        site.add(&event).unwrap().activity
    };

    let first = run_remotely("0x51a00", "cmd.exe /c whoami");
    assert_eq!(run_remotely("0x51a00", "cmd.exe /c dir"), first);
    assert_ne!(run_remotely("0x77b00", "cmd.exe /c ver"), first);
    // All services share the logon of `SYSTEM`.
    assert_ne!(run_remotely("0x3e7", "cmd.exe /c a"), run_remotely("0x3e7", "cmd.exe /c b"));
}

#[test]
fn reused_process_id_of_the_security_log_links_nothing() {
    let mut site = Site::new();
    let mut start = |[parent_id, parent]: [&str; 2], [id, program]: [&str; 2]| {
        let event = site.event(
            "security",
            4688,
            &[
                ("NewProcessId", id),
                ("NewProcessName", program),
                ("ProcessId", parent_id),
                ("ParentProcessName", parent),
            ],
        );
        site.add(&event).unwrap().activity
    };

    let shell = start(["0x10", EXPLORER], ["0x20", "cmd.exe"]);
    assert_eq!(start(["0x20", "cmd.exe"], ["0x30", "net.exe"]), shell);
    assert_ne!(start(["0x20", "winword.exe"], ["0x40", "splwow64.exe"]), shell);
}

#[test]
fn remote_execution_is_filed_with_the_finding() {
    let mut site = Site::new();
    site.run("evil.exe", r"at.exe \\fs2 09:53 cmd /c C:\Temp\w.exe");
    site.run("evil.exe", r"sc.exe \\fs3 query");
    site.run_hostile("evil.exe", "m.exe sekurlsa");

    let terms = site.table.take_news().terms;
    let reaches = terms.iter().filter(|term| term.kind == TermKind::Reach);
    let hosts: Vec<_> = reaches.map(|term| Reach::parse(&term.text).unwrap().host).collect();
    assert_eq!(hosts, ["fs2"]);
}

#[test]
fn confirmed_activity_continues_on_the_host_that_runs_its_file() {
    for (host, is_hostile, is_linked) in
        [("FS2.corp.example", true, true), ("fs3", true, false), ("fs2", false, false)]
    {
        let mut site = Site::new();
        if is_hostile {
            site.run_hostile("cmd.exe", "m.exe sekurlsa");
        }
        let source = site.run("cmd.exe", r"at.exe \\fs2 09:53 C:\Temp\w.exe");

        site.host = host;
        let started = site.run(SERVICES, r"C:\Temp\w.exe");
        assert_eq!(started.activity == source.activity, is_linked, "{host} {is_hostile}");
    }
}

#[test]
fn encoded_powershell_is_decoded() {
    let decoded = commands::readable("powershell -Enc dwBoAG8AYQBtAGkA");
    assert_eq!(decoded, "powershell -Enc (decoded) whoami");
    assert_eq!(commands::readable("grep -e password"), "grep -e password");
}

#[test]
fn another_node_continues_a_confirmed_tree_from_the_checkpoint() {
    let mut first = Site::new();
    assert!(first.table.take_changed().is_empty());
    first.run(EXPLORER, "notepad.exe");
    let attack = first.run_hostile("cmd.exe", "m.exe sekurlsa");

    let mut second = Site { secs: first.secs, ..Site::new() };
    let [entry] = &first.table.take_changed()[..] else { panic!("only the match is saved") };
    second.table.restore(entry).unwrap();

    let next = second.run("cmd.exe", "net.exe view");
    assert_eq!((next.activity, next.is_confirmed), (attack.activity, true));
}

#[test]
fn busy_hosts_displace_no_intrusion_and_the_table_stays_bounded() {
    let hosts: Vec<&'static str> =
        (0..5_000).map(|number| &*format!("pc{number}").leak()).collect();
    let table = Activities::within(MemoryBudget::from_mib(512).unwrap());
    let mut site = Site { table, ..Site::new() };
    let attack = site.run_hostile("cmd.exe", "m.exe sekurlsa");

    for (number, host) in hosts.iter().cycle().take(40_000).enumerate() {
        site.host = host;
        site.secs -= 10;
        site.run(EXPLORER, &format!("job.exe {number}"));
    }

    assert!(site.table.activities.len() < 15_000, "{}", site.table.activities.len());
    site.host = "ws1";
    assert_eq!(site.run("cmd.exe", "net.exe view").activity, attack.activity);
    assert_eq!(site.table.losses(), 0);
}

#[test]
fn erased_steps_never_join_a_timeline() {
    let mut site = Site::new();
    site.run("cmd.exe", "net.exe user ann");
    site.run("cmd.exe", "hostname.exe");
    site.table.forget(|step| step.texts().any(|text| text.contains("ann")));

    site.run_hostile("cmd.exe", "m.exe sekurlsa");
    assert_eq!(site.related_commands(), ["hostname.exe"]);
}

/// Returns an AWS call. `keys` are the access key that it uses and the one that it obtains.
fn aws_call(user: &str, address: &str, keys: [&str; 2]) -> Event {
    let mut event = Event::new(at(0), Origin::new("aws", "cloudtrail"), Body::Generic);
    event.user = Some(user.into());
    event.src = Some(domain::Endpoint { host: domain::Host::parse(address), port: None });
    let names = ["userIdentity.accessKeyId", "responseElements.credentials.accessKeyId"];
    let fields = [("api.operation", "Call")].into_iter().chain(names.into_iter().zip(keys));
    let fields = fields.filter(|(_, value)| !value.is_empty());
    event.extra.extend(fields.map(|(name, value)| (name.into(), Value::from(value))));
    event
}

#[test]
fn cloud_session_follows_a_network_and_an_assumed_role() {
    let mut site = Site::new();
    let mut call = |user, address, keys| -> ActivityId {
        site.add(&aws_call(user, address, keys)).unwrap().activity
    };

    let session = call("ann", "45.0.0.1", ["AKIA1", "ASIA2"]);
    assert_eq!(call("ann", "45.0.0.2", ["AKIA1", ""]), session);
    assert_eq!(call("admin-role", "46.0.0.1", ["ASIA2", ""]), session);
    assert_ne!(call("ann", "47.0.0.1", ["AKIA1", ""]), session);
}

#[test]
fn match_is_usual_after_two_days_or_among_five_earlier_actors() {
    let site = SiteId::default();
    let call = |user: &str, day: i64| {
        let mut event = aws_call(user, "45.0.0.1", ["", ""]);
        event.time = at(day * 86_400);
        event
    };
    let mut routines = Routines::default();

    for day in 0..2 {
        assert!(!routines.is_usual(site, &call("ann", day), "backup"));
        routines.learn(site, &call("ann", day), "backup");
    }
    assert!(routines.is_usual(site, &call("ann", 2), "backup"));
    assert!(!routines.is_usual(site, &call("bob", 2), "backup"));

    for user in ["a", "b", "c", "d", "e"] {
        routines.learn(site, &call(user, 0), "install");
    }
    // An attack may reach many actors on one day.
    assert!(!routines.is_usual(site, &call("bob", 0), "install"));
    assert!(routines.is_usual(site, &call("bob", 1), "install"));
}

#[test]
fn ended_activities_make_room_without_a_loss() {
    let losses = |secs_apart: i64| {
        let table = Activities::within(MemoryBudget::from_mib(512).unwrap());
        let mut site = Site { table, ..Site::new() };
        for number in 0..20_000 {
            site.secs += secs_apart - 10;
            site.run_hostile(EXPLORER, &format!("job.exe {number}"));
        }
        site.table.losses()
    };

    assert_eq!(losses(600), 0);
    assert!(losses(1) > 0);
}

#[test]
fn implant_stays_in_its_activity_however_many_children_it_has() {
    let mut site = Site::new();
    site.run(EXPLORER, "cmd.exe");
    site.run("cmd.exe", "implant.exe");
    let theft = site.run_hostile("implant.exe", "m.exe sekurlsa");
    site.run("implant.exe", "sweep.exe");

    for number in 0..500 {
        site.run("sweep.exe", &format!("ping.exe 10.0.0.{number}"));
    }

    assert_eq!(site.run("implant.exe", "whoami.exe").activity, theft.activity);
}

#[test]
fn hostile_match_confirms_an_activity_for_two_weeks() {
    let mut site = Site::new();
    site.run(EXPLORER, "agent.exe");
    site.run_hostile("agent.exe", "m.exe sekurlsa");

    let mut is_confirmed_after = |days: i64| {
        let mut last = None;
        for _ in 0..4 * days {
            site.secs += 6 * 3_600;
            last = Some(site.run("agent.exe", "whoami.exe"));
        }
        last.unwrap().is_confirmed
    };
    assert!(is_confirmed_after(13));
    assert!(!is_confirmed_after(2));
}
