use super::*;
use domain::entity::Entity;
use domain::party::{PartyKind, Role};
use domain::{FindingClass, FindingId, Incident, Party, Severity, SourceId, Timestamp};
use incidents::investigation::{Investigation, StepKind};
use parsers::{Decoder, DecoderOptions};

const START: i64 = 1_767_600_000;
const DAY: i64 = 86_400;
const ATTACKER: &str = "45.9.0.7";

fn at(secs: i64) -> Timestamp {
    Timestamp::from_micros((START + secs) * 1_000_000)
}

fn incident(parties: &[(Role, PartyKind, &str)]) -> Incident {
    let party = |&(role, kind, name): &(Role, PartyKind, &str)| Party {
        role,
        kind,
        name: name.into(),
        aliases: Vec::new(),
        findings: Vec::new(),
    };
    Incident {
        id: "inc-000000000001".into(),
        title: String::new(),
        entity: Entity::User("kim".into()),
        class: FindingClass::BruteForce,
        techniques: vec!["T1110".into()],
        severity: Severity::High,
        score: 0.0,
        first_seen: at(0),
        last_seen: at(60),
        count: 1,
        findings: vec![FindingId(1)],
        actors: Vec::new(),
        actor_count: 0,
        advice: String::new(),
        escalations: Vec::new(),
        parties: parties.iter().map(party).collect(),
    }
}

fn break_in(attacker: &str) -> Incident {
    incident(&[
        (Role::Attacker, PartyKind::Address, attacker),
        (Role::Victim, PartyKind::Host, "web1"),
        (Role::Compromised, PartyKind::Account, "kim"),
    ])
}

/// Investigates the first of `incidents` in a log.
fn investigate(incidents: &[Incident], log: &[String]) -> Investigation {
    let Incident { class, severity, first_seen, .. } = incidents[0];
    let sign = Sign { id: FindingId(1), class, severity, first_seen };
    let mut all = [Inquiry::new(&incidents[0], [sign], &Guessers::among(incidents)).unwrap()];

    while let Some(mut round) = Inquiries::next_round(&mut all) {
        let mut decoder = Decoder::new(SourceId(0), DecoderOptions::default());
        decoder.push(log.concat().as_bytes());
        decoder.finish();
        while let Some((event, record)) = decoder.next_event() {
            round.observe(&event, &record, |_| {});
        }
    }
    all[0].result()
}

fn syslog(secs: i64, host: &str, program: &str, message: &str) -> String {
    format!("<38>1 {} {host} {program} {} - - {message}\n", formatting::time(at(secs)), secs.abs())
}

fn logon(secs: i64, host: &str, account: &str, source: &str) -> String {
    let message = format!("Accepted password for {account} from {source} port 4000 ssh2");
    syslog(secs, host, "sshd", &message)
}

fn sudo(secs: i64, host: &str, account: &str, command: &str) -> String {
    let message = format!("{account} : TTY=pts/0 ; PWD=/srv ; USER=root ; COMMAND={command}");
    syslog(secs, host, "sudo", &message)
}

fn flow(secs: i64, source: &str, destination: &str, port: u16) -> String {
    format!(
        "{{\"ts\":{}.0,\"uid\":\"C{secs}\",\"id.orig_h\":\"{source}\",\"id.orig_p\":4000,\
         \"id.resp_h\":\"{destination}\",\"id.resp_p\":{port},\"proto\":\"tcp\",\"duration\":1.0,\
         \"orig_bytes\":900,\"resp_bytes\":900,\"conn_state\":\"SF\"}}\n",
        START + secs
    )
}

fn tells(investigation: &Investigation, text: &str) -> bool {
    investigation.steps.iter().any(|step| step.first.summary.contains(text))
}

fn names(investigation: &Investigation, role: Role) -> Vec<&str> {
    let parties = investigation.parties.iter().filter(|party| party.role == role);
    parties.map(|party| party.name.as_str()).collect()
}

/// Returns a break-in that leads to a second host, between the sessions of other people.
fn server_log() -> Vec<String> {
    vec![
        logon(-DAY, "web1", "kim", "81.2.69.1"),
        logon(60, "web1", "kim", ATTACKER),
        sudo(70, "web1", "kim", "/usr/sbin/useradd spare"),
        syslog(71, "web1", "useradd", "new user: name=spare, UID=0, GID=0, shell=/bin/bash"),
        logon(100, "web1", "lee", "81.2.70.1"),
        sudo(110, "web1", "lee", "/usr/bin/apt upgrade"),
        logon(200, "db1", "kim", "10.0.0.5"),
        sudo(210, "db1", "kim", "/usr/bin/pg_dumpall"),
        logon(DAY, "web1", "kim", "81.2.69.1"),
        sudo(DAY + 10, "web1", "kim", "/usr/bin/uptime"),
        logon(2 * DAY, "web1", "spare", "45.10.0.8"),
    ]
}

#[test]
fn intruder_is_followed_to_the_next_host_and_into_a_new_account() {
    let found = investigate(&[break_in(ATTACKER)], &server_log());

    for step in ["useradd spare", "name=spare", "db1 sshd", "pg_dumpall", "success as spare"] {
        assert!(tells(&found, step), "{step}: {found:#?}");
    }
    assert_eq!(names(&found, Role::Added), ["spare"]);
    assert_eq!(names(&found, Role::Suspect), ["db1", "45.10.0.8"]);
}

#[test]
fn work_of_the_owner_and_of_colleagues_is_no_step() {
    let found = investigate(&[break_in(ATTACKER)], &server_log());

    for step in ["81.2.69.1", "uptime", "apt upgrade"] {
        assert!(!tells(&found, step), "{step}: {found:#?}");
    }
}

#[test]
fn result_does_not_depend_on_the_order_of_the_events() {
    let mut log = server_log();
    let expected = investigate(&[break_in(ATTACKER)], &log);

    log.reverse();
    for _ in 0..log.len() {
        log.rotate_left(1);
        assert_eq!(investigate(&[break_in(ATTACKER)], &log), expected);
    }
}

#[test]
fn daily_returns_are_one_step_with_a_count() {
    let log = Vec::from_iter((0..10).map(|day| logon(60 + day * DAY, "web1", "kim", ATTACKER)));

    let found = investigate(&[break_in(ATTACKER)], &log);

    let steps = Vec::from_iter(found.steps.iter().map(|step| (step.kind, step.count, step.last)));
    assert_eq!(steps, [(StepKind::Logon, 1, at(60)), (StepKind::Logon, 9, at(60 + 9 * DAY))]);
}

#[test]
fn another_guesser_of_the_same_password_is_no_suspect() {
    let other = "45.20.0.1";
    let log = [logon(60, "web1", "kim", ATTACKER), logon(DAY, "web1", "kim", other)];

    assert!(tells(&investigate(&[break_in(ATTACKER)], &log), other));
    assert!(!tells(&investigate(&[break_in(ATTACKER), break_in(other)], &log), other));
}

#[test]
fn victim_is_followed_to_its_new_peers_only() {
    let infection = incident(&[(Role::Victim, PartyKind::Host, "10.0.0.5")]);
    let log = [
        flow(-2 * DAY, "10.0.0.5", "10.0.0.2", 445),
        flow(600, "10.0.0.5", "10.0.0.2", 445),
        flow(700, "10.0.0.5", "10.0.0.9", 445),
        flow(800, "10.0.0.5", "45.9.0.9", 4_444),
    ];

    let found = investigate(&[infection], &log);

    let peers = found.steps.iter().map(|step| step.first.parties.destination.as_str());
    assert_eq!(Vec::from_iter(peers), ["10.0.0.9", "45.9.0.9"]);
}

#[test]
fn inside_attacker_is_followed_to_its_target_from_before_the_first_sign() {
    let scan = incident(&[
        (Role::Attacker, PartyKind::Host, "10.0.0.66"),
        (Role::Target, PartyKind::Host, "10.0.0.5"),
    ]);
    let log = [
        flow(-7_200, "10.0.0.66", "10.0.0.5", 8_080),
        flow(-7_100, "10.0.0.66", "10.0.0.2", 445),
        flow(10, "10.0.0.66", "10.0.0.5", 8_080),
        flow(20, "10.0.0.66", "10.0.0.2", 445),
        flow(30, "10.0.0.5", "10.0.0.66", 4_444),
    ];

    let found = investigate(&[scan], &log);

    let steps = Vec::from_iter(found.steps.iter().map(|step| (step.first.time, step.is_certain)));
    assert_eq!(steps, [(at(-7_200), true), (at(30), true)]);
}

#[test]
fn later_investigation_takes_back_no_visit() {
    let earlier = investigate(&[break_in(ATTACKER)], &server_log());
    let mut later = investigate(&[break_in("45.30.0.1")], &[]);

    later.build_on(&earlier);

    assert!(!earlier.visits.is_empty() && later.steps.is_empty());
    assert_eq!(later.visits, earlier.visits);
}
