use super::*;
use domain::activity::{Action, ActivityId, Trace};
use domain::timeline::Parties;

/// Returns the start of process number `process` in the confirmed activity 1.
fn command(process: u64, parent: u64, line: &str) -> Step {
    let program = line.split(' ').next().unwrap().into();
    let trace = Trace {
        activity: ActivityId(1),
        is_confirmed: true,
        process: Some(process),
        parent: Some(parent),
        action: Action::Command { program, line: line.to_owned() },
        ..Trace::default()
    };
    Step {
        time: Timestamp::from_micros(process as i64),
        parties: Parties { host: "ws1".into(), account: "ann".into(), ..Parties::default() },
        cause: Cause::related(),
        summary: format!("ws1: {line}"),
        trace: Some(trace.into()),
        record: String::new(),
    }
}

fn matching(title: &str, step: Step) -> Step {
    Step { cause: Cause { title: title.into(), severity: Severity::High, technique: None }, ..step }
}

fn with_trace(mut step: Step, change: impl FnOnce(&mut Trace)) -> Step {
    change(step.trace.as_mut().unwrap());
    step
}

fn outline<'l>(lines: &'l [Line<'_>]) -> Vec<(usize, &'l str)> {
    lines.iter().map(|line| (line.depth, &*line.text)).collect()
}

#[test]
fn each_command_appears_once_below_its_parent() {
    let steps = [
        command(1, 0, r"C:\Temp\dwm.exe"),
        command(2, 1, "cmd.exe /c net user up /add"),
        matching("New account", command(3, 2, "net.exe user up /add")),
        command(4, 3, "net1.exe user up /add"),
        command(5, 1, "whoami.exe"),
    ];

    let story = Story::new(&steps, None, 10).unwrap();
    let [thread] = &story.threads[..] else { panic!("{story:?}") };
    assert_eq!(thread.heading, "ws1, as ann");
    let expected = [(0, r"C:\Temp\dwm.exe"), (1, "net user up /add"), (1, "whoami.exe")];
    assert_eq!(outline(&thread.lines), expected);
    assert_eq!(thread.lines[1].cause.unwrap().title, "New account");
}

#[test]
fn long_story_keeps_the_matches_and_their_ancestors() {
    let mut steps = vec![command(1, 0, "dwm.exe")];
    steps.extend((2..100).map(|number| command(number, 1, &format!("ping.exe {number}"))));
    steps.push(matching("Password theft", command(100, 99, "m.exe sekurlsa")));

    let story = Story::new(&steps, None, 3).unwrap();
    let expected = [(0, "dwm.exe"), (1, "ping.exe 99"), (2, "m.exe sekurlsa")];
    assert_eq!(outline(&story.threads[0].lines), expected);
    assert_eq!(story.omitted, 97);
}

#[test]
fn rule_about_an_implant_does_not_hide_what_its_commands_do() {
    let commands = ["tasklist", "whoami", "ping dc1", "net user up /add"];
    let mut steps = vec![command(1, 0, "dwm.exe")];
    for (number, line) in (2..).zip(commands) {
        steps.push(matching("Implant's shell", command(number, 1, &format!("cmd /c {line}"))));
    }
    steps.push(matching("New account", command(9, 5, "net user up /add")));

    let story = Story::new(&steps, None, 10).unwrap();
    let rules: Vec<_> = story.lines().map(|line| line.cause.and_then(Cause::rule)).collect();
    assert_eq!(rules, [None, Some("Implant's shell"), None, None, Some("New account")]);
}

#[test]
fn parent_whose_start_is_not_logged_is_the_root() {
    let first = with_trace(command(2, 1, "whoami.exe"), |trace| {
        trace.unlogged_parent = Some("m.exe".to_owned());
    });
    let steps = [first, command(3, 1, "hostname.exe")];

    let story = Story::new(&steps, None, 10).unwrap();
    let expected = [(0, "m.exe"), (1, "whoami.exe"), (1, "hostname.exe")];
    assert_eq!(outline(&story.threads[0].lines), expected);
}

#[test]
fn unconnected_match_stands_apart_and_is_no_story_by_itself() {
    let lone = with_trace(matching("New task", command(7, 6, "schtasks.exe")), |trace| {
        trace.activity = ActivityId(2);
        trace.is_confirmed = false;
    });
    assert_eq!(Story::new([&lone], None, 10), None);

    let steps = [matching("Password theft", command(1, 0, "m.exe")), lone];
    assert_eq!(outline(&Story::new(&steps, None, 10).unwrap().apart), [(0, "schtasks.exe")]);
}

#[test]
fn guesses_of_the_attacker_who_logged_on_begin_the_story() {
    let from = |source: &str, mut step: Step| {
        step.parties.source = source.into();
        step
    };
    let guess =
        |title, source| from(source, Step { trace: None, ..matching(title, command(0, 0, title)) });
    let steps = [
        guess("Own guess", "45.0.0.9"),
        guess("Other guess", "45.0.0.7"),
        from("45.0.0.9", command(1, 0, "bash")),
    ];

    let story = Story::new(&steps, None, 10).unwrap();
    assert_eq!(outline(&story.threads[0].lines), [(0, "Own guess"), (0, "bash")]);
    assert_eq!(outline(&story.apart), [(0, "Other guess")]);
}

#[test]
fn indicators_leave_out_system_programs_and_ordinary_servers() {
    let connection = |endpoint: &str| {
        with_trace(command(2, 1, ""), |trace| trace.action = Action::Connection(endpoint.into()))
    };
    let steps = [
        command(1, 0, r"C:\Windows\System32\curl.exe http://updates.example.net/a"),
        command(2, 1, r"C:\Temp\dwm.exe"),
        connection("45.0.0.9:443"),
        connection("10.0.0.1:389"),
        connection("10.0.0.7:4444"),
    ];

    let Indicators { addresses, domains, files } = Story::new(&steps, None, 10).unwrap().indicators;
    assert_eq!(addresses, ["45.0.0.9", "10.0.0.7"]);
    assert_eq!(domains, ["updates.example.net"]);
    assert_eq!(files, [r"C:\Temp\dwm.exe"]);
}
