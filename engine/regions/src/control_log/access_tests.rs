//! Tests of authentication and the audit log.

use super::access::{Kind, Pass, PassId};
use super::audit::Entry;
use super::limits::{AUDIT, SESSIONS};
use super::*;
use crate::roles::Role;
use threat::{Text, Timestamp};

fn run(log: &mut ControlLog, command: Command) -> Reply {
    let sequence = log.applied() + 1;
    log.apply(sequence, &Request { client: Client::default(), sequence, command })
}

const fn at(seconds: i64) -> Timestamp {
    Timestamp::from_micros(seconds * 1_000_000)
}

fn add(kind: Kind, name: &str, secret: &[u8], until: i64) -> Command {
    let (name, by) = (name.into(), "ann".into());
    let pass = Pass { kind, name, role: Role::Analyst, by, since: at(1), until: at(until) };
    Command::AddPass { id: PassId::of(secret), pass: Box::new(pass) }
}

fn exchange(link: &[u8], session: &[u8], now: i64) -> Command {
    let (link, session) = (PassId::of(link), PassId::of(session));
    Command::UseLink { link, session, now: at(now), until: at(now + 100) }
}

/// Returns a log in which `bob` has signed in through a link.
fn with_bob() -> ControlLog {
    let mut log = ControlLog::default();
    assert_eq!(run(&mut log, add(Kind::Link, "bob", b"link", 10)), Reply::Done);
    assert_eq!(run(&mut log, exchange(b"link", b"browser", 2)), Reply::Done);
    log
}

#[test]
fn a_link_lets_in_once_and_in_time() {
    let mut log = with_bob();
    let role = |log: &ControlLog, secret: &[u8], now| {
        log.access().caller(&PassId::of(secret), at(now)).map(|caller| caller.role)
    };
    assert_eq!(role(&log, b"browser", 3), Some(Role::Analyst));
    assert_eq!(role(&log, b"browser", 102), None, "it has ended");
    assert_eq!(role(&log, b"link", 3), None);
    let again = run(&mut log, exchange(b"link", b"other", 3));
    assert_eq!(again, Reply::Refused(Refusal::LinkUsed));
    run(&mut log, add(Kind::Link, "eve", b"late", 10));
    assert_eq!(role(&log, b"late", 3), None, "a link is no session");
    assert_eq!(run(&mut log, exchange(b"late", b"x", 10)), Reply::Refused(Refusal::LinkUsed));
    assert!(!log.access().people().contains_key("eve"));
}

#[test]
fn what_changes_for_a_person_changes_for_their_sessions_at_once() {
    let mut log = with_bob();
    let role = |log: &ControlLog| {
        log.access().caller(&PassId::of(b"browser"), at(3)).map(|caller| caller.role)
    };
    let put = |role, locked| Command::PutPerson { name: "bob".into(), role, locked, now: at(3) };
    run(&mut log, put(Role::Viewer, false));
    assert_eq!(role(&log), Some(Role::Viewer));
    run(&mut log, put(Role::Viewer, true));
    assert_eq!(role(&log), None);
    run(&mut log, add(Kind::Link, "bob", b"again", 10));
    assert!(run(&mut log, exchange(b"again", b"new", 4)).refusal().is_some(), "locked is locked");
    run(&mut log, put(Role::Admin, false));
    assert_eq!(role(&log), Some(Role::Admin));
    // A password change revokes all sessions except the one that made it.
    run(&mut log, exchange(b"again", b"new", 4));
    let (name, keep) = ("bob".into(), Some(PassId::of(b"new")));
    run(&mut log, Command::SetPassword { name, hash: "hash".into(), keep });
    assert_eq!(role(&log), None);
    assert!(log.access().caller(&PassId::of(b"new"), at(5)).is_some());
    run(&mut log, Command::RemovePerson("bob".into()));
    assert!(log.access().passes().is_empty());
}

#[test]
fn one_person_fills_nothing_and_a_key_has_its_own_role() {
    let mut log = with_bob();
    for n in 0..2 * SESSIONS {
        assert_eq!(run(&mut log, add(Kind::Session, "bob", &[n as u8], 50)), Reply::Done);
    }
    assert_eq!(log.access().passes().len(), SESSIONS);
    run(&mut log, add(Kind::Key, "backup", b"key", 50));
    let caller = log.access().caller(&PassId::of(b"key"), at(3)).unwrap();
    assert_eq!((&*caller.name, caller.role), ("backup", Role::Analyst));
    assert_eq!(run(&mut log, Command::EndPass(PassId::of(b"key"))), Reply::Done);
    assert_eq!(log.access().caller(&PassId::of(b"key"), at(3)), None);
    assert!(run(&mut log, add(Kind::Session, "nobody", b"x", 50)).refusal().is_some());
}

#[test]
fn who_is_limited_to_regions_stays_so_whatever_else_changes() {
    let mut log = ControlLog::default();
    for region in ["eu", "us"] {
        run(&mut log, Command::AddRegion { region: region.into() });
    }
    let add = |kind, name: &str, secret: &[u8], region: &str| {
        let Command::AddPass { id, pass } = add(kind, name, secret, 50) else { unreachable!() };
        Command::AddPassIn { id, pass, regions: [region.into()].into() }
    };
    let regions = |log: &ControlLog, secret: &[u8]| {
        let caller = log.caller(&PassId::of(secret), at(3)).unwrap();
        caller.regions.into_iter().collect::<Vec<_>>().join(" ")
    };
    let wrong = run(&mut log, add(Kind::Key, "backup", b"key", "moon"));
    assert_eq!(wrong, Reply::Refused(Refusal::Unknown(Noun::Region, "moon".into())));
    run(&mut log, add(Kind::Key, "backup", b"key", "eu"));
    run(&mut log, add(Kind::Link, "bob", b"link", "us"));
    run(&mut log, exchange(b"link", b"browser", 2));
    assert_eq!((&*regions(&log, b"key"), &*regions(&log, b"browser")), ("eu", "us"));
    // `PutPerson`, which older nodes send, has no region scope and must preserve the existing one.
    let (name, role) = (Text::from("bob"), Role::Admin);
    run(&mut log, Command::PutPerson { name: name.clone(), role, locked: true, now: at(3) });
    let put = |regions: &[&str]| Command::PutPersonIn {
        name: name.clone(),
        role,
        regions: regions.iter().map(|region| Text::from(*region)).collect(),
        locked: None,
        now: at(3),
    };
    assert_eq!(run(&mut log, put(&["us"])), Reply::Unchanged);
    assert_eq!(run(&mut log, put(&["eu", "us"])), Reply::Done);
    assert!(log.caller(&PassId::of(b"browser"), at(3)).is_none(), "locked is locked");
    run(&mut log, Command::PutPerson { name: name.clone(), role, locked: false, now: at(3) });
    assert_eq!(regions(&log, b"browser"), "eu us");

    // Once no scopes remain, snapshots return to the format that older releases read.
    let bytes = log.encode().unwrap();
    assert_eq!((bytes[0], ControlLog::decode(&bytes).unwrap()), (LIMITED, log.clone()));
    run(&mut log, put(&[]));
    run(&mut log, Command::EndPass(PassId::of(b"key")));
    let bytes = log.encode().unwrap();
    assert_eq!((bytes[0], ControlLog::decode(&bytes).unwrap()), (USUAL, log.clone()));
    assert_eq!(log.digest().unwrap(), *blake3::hash(&codec::encode(4, &log).unwrap()).as_bytes());
}

#[test]
fn each_entry_of_the_audit_log_follows_from_all_before_it() {
    let mut log = ControlLog::default();
    let entry = |n: usize| Entry {
        at: at(n as i64),
        who: "ann".into(),
        what: "POST /api/v1/exceptions".into(),
        detail: Text::from(n.to_string()),
    };
    let mut link = [0; 32];
    for n in 1..=AUDIT + 10 {
        assert_eq!(run(&mut log, Command::Note(Box::new(entry(n)))), Reply::Done);
        link = entry(n).follows(&link);
    }
    let count = (AUDIT + 10) as u64;
    assert_eq!(log.audit().count(), count);
    for (after, first) in [(0, 11), (10, 11), (11, 12), (count - 1, count), (count, count + 1)] {
        let (mut before, entries) = log.audit().after(after);
        let mut next = first;
        for (number, entry, link) in entries {
            assert_eq!((number, entry.follows(&before)), (next, *link));
            (before, next) = (*link, next + 1);
        }
        assert_eq!((before, next), (link, count + 1));
    }
    let other = Entry { who: "bob".into(), ..entry(1) };
    assert_ne!(other.follows(&[0; 32]), entry(1).follows(&[0; 32]));
}
