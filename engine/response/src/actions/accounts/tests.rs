use super::*;
use crate::actions::Login;
use crate::actions::tests::{Folder, converse, key, run, wrote};

/// A copy of the machine's `/etc` with two extra accounts. Test programs run in their own mount
/// namespace and see the copy instead of the real accounts.
struct Machine(Folder);

/// Wrapper script that mounts the copy. Its first argument is the directory.
const WITHIN: &str = r#"mount --bind "$0/etc" /etc && exec "$@""#;

impl Machine {
    fn new() -> Option<Self> {
        let machine = Self(Folder::new());
        let copy = run(&["cp", "-a", "/etc", &machine.0.path("etc")].map(String::from), "");
        let add = "useradd anna && echo anna:secret | chpasswd && useradd -e 2030-05-06 bert && \
                   flock --version && chage -i -l anna";
        let add = run(&machine.argv(&["sh", "-c", add]), "");
        let why = copy.refusal().or(add.refusal());
        if let Some(why) = &why {
            eprintln!("skipped: accounts cannot be tried on a copy: {why}");
        }
        why.is_none().then_some(machine)
    }

    fn argv(&self, argv: &[&str]) -> Vec<String> {
        let within = ["unshare", "-m", "sh", "-c", WITHIN, self.0.root()];
        within.iter().chain(argv).map(|word| (*word).to_owned()).collect()
    }

    fn accounts(&self) -> Accounts {
        Accounts { place: Place::Here, program: self.argv(&[]), folder: self.0.path("locks") }
    }

    fn perform(&self, request: &Request) -> Reply {
        let Request::Program { argv, input, .. } = request else { panic!("{request} is none") };
        // Never touch the real accounts.
        assert_eq!(argv[..6], self.argv(&[]));
        run(argv, input)
    }

    fn lock(&self, word: &str, account: &str) -> Next<()> {
        let lock = |replies: &[Reply]| self.accounts().lock(&key(word), account, replies);
        converse(lock, |request| self.perform(request))
    }

    fn unlock(&self, word: &str, account: &str) -> Next<()> {
        let unlock = |replies: &[Reply]| self.accounts().unlock(&key(word), account, replies);
        converse(unlock, |request| self.perform(request))
    }

    fn is_locked_by(&self, word: &str, account: &str) -> bool {
        let look = |replies: &[Reply]| self.accounts().look(&key(word), account, replies);
        converse(look, |request| self.perform(request)) == Next::Done(true)
    }

    /// Returns the account's shadow entry.
    fn entry(&self, account: &str) -> String {
        run(&self.argv(&["getent", "shadow", account]), "").text().to_owned()
    }
}

#[test]
fn an_account_is_locked_until_all_who_locked_it_take_that_back() {
    let Some(machine) = Machine::new() else { return };
    for account in ["anna", "bert"] {
        let before = machine.entry(account);
        assert_eq!(machine.lock("first", account), Next::Done(()));
        assert_eq!(machine.lock("second", account), Next::Done(()));
        let locked = machine.entry(account);
        assert!(locked.starts_with(&format!("{account}:!")) && locked.ends_with(":1:\n"));
        assert_eq!(machine.unlock("first", account), Next::Done(()));
        assert!(!machine.is_locked_by("first", account));
        assert!(machine.is_locked_by("second", account));
        assert_eq!(machine.entry(account), locked);
        assert_eq!(machine.unlock("second", account), Next::Done(()));
        assert_eq!(machine.unlock("second", account), Next::Done(()));
        assert_eq!(machine.entry(account), before);
    }
}

#[test]
fn a_lock_that_was_cut_off_is_finished_and_undone_to_what_was_before() {
    let Some(machine) = Machine::new() else { return };
    let before = machine.entry("anna");
    // The owner file exists, but the account is not locked yet.
    assert_eq!(machine.lock("one", "anna"), Next::Done(()));
    assert_eq!(run(&machine.argv(&["usermod", "-U", "-e", "", "anna"]), "").refusal(), None);
    assert!(!machine.is_locked_by("one", "anna"));
    assert_eq!(machine.lock("one", "anna"), Next::Done(()));
    assert!(machine.is_locked_by("one", "anna"));
    assert_eq!(machine.unlock("one", "anna"), Next::Done(()));
    assert_eq!(machine.entry("anna"), before);
}

#[test]
fn names_stay_one_argument() {
    let Some(machine) = Machine::new() else { return };
    for name in ["$(touch x)", "a; rm b", "-D", "0", "", "anna bert", "anna\nbert"] {
        let next = machine.lock("one", name);
        assert!(matches!(next, Next::Failed(_)), "{name:?}: {next:?}");
    }
}

#[test]
fn another_machine_gets_the_same_arguments() {
    let host = "files.example".to_owned();
    let place = Place::Ssh(Login { host, port: None, user: None, identity: None });
    let accounts = Accounts { place, ..Accounts::default() };
    let Next::Ask(Request::Ssh { line, changes: false, .. }) =
        accounts.lock(&key("one"), "a; rm 'b'", &[])
    else {
        panic!("nothing is asked")
    };
    // Make the remote shell print its arguments.
    let shown = run(&["sh".into(), "-c".into(), line.replacen("sh -c", "printf '%s\\0'", 1)], "");
    assert!(shown.text().ends_with("\0a; rm 'b'\0"), "{shown:?}");
    assert!(matches!(accounts.lock(&key("one"), "a", &[wrote("?")]), Next::Failed(_)));
}
