//! SSH brute force from one external address, or from a botnet that shares a word list. It can end
//! with a successful login and an interactive session.

use super::AttackContext;
use crate::Behaviour;
use crate::client::Client;
use crate::conn::FlowShape;
use crate::distributions::{between, lognormal, one_of};
use crate::login::Login;
use crate::net::Network;
use crate::world::{Machine, Role};
use domain::{Text, Timestamp};

/// Commonly guessed accounts. `root` is tried as often as all of these together.
const ACCOUNTS: [&str; 16] = [
    "admin", "test", "ubuntu", "oracle", "postgres", "user", "guest", "git", "ftpuser", "deploy",
    "pi", "hadoop", "www-data", "mysql", "jenkins", "support",
];
/// Client banners of brute-force tools.
const TOOLS: [&str; 4] =
    ["SSH-2.0-libssh2_1.10.0", "SSH-2.0-libssh_0.9.6", "SSH-2.0-Go", "SSH-2.0-paramiko_2.8.1"];
/// Number of failed connections before the successful one.
const BEFORE_SUCCESS: f64 = 260.0;

/// Plans guessing from `sources` addresses against the jump host. With `success`, it ends in a
/// login to a random person's account.
pub(super) fn plan(
    plan: &mut AttackContext<'_>,
    sources: u16,
    success: bool,
) -> Box<dyn Behaviour> {
    let target = plan.world.first_with_role(Role::Jump).clone();
    let clients: Vec<Client> = (0..sources)
        .map(|_| {
            let addr = plan.world.unused_address(&mut plan.rng);
            plan.add_actor(addr);
            let runs_linux = true;
            plan.client(addr, runs_linux)
        })
        .collect();

    let victim_index = plan.rng.below(plan.world.people.len());
    let victim = &plan.world.people[victim_index];

    // A single source is fast. A botnet stays below per-address limits and is slower overall.
    let gap = if sources == 1 { 2.2 } else { 3.5 } / plan.intensity;
    let valid_account = success.then(|| (victim.name.clone(), victim.uid));
    // A short campaign must reach its successful login before it ends.
    let max_guesses = plan.end.since(plan.start) / gap * 0.8;
    let guesses = BEFORE_SUCCESS.min(max_guesses).max(1.0) as u32;

    let tool = one_of(&mut plan.rng, &TOOLS);
    Box::new(BruteForce { clients, target, gap, attempts: 0, guesses, valid_account, tool })
}

struct BruteForce {
    clients: Vec<Client>,
    target: Machine,
    /// Median seconds between connections, of all clients together.
    gap: f64,
    attempts: u32,
    /// The number of failed attempts after which `valid_account` logs in.
    guesses: u32,
    /// The name and UID that are eventually guessed. With `None`, guessing lasts until the campaign
    /// ends.
    valid_account: Option<(Text, u32)>,
    tool: &'static str,
}

impl BruteForce {
    /// Builds a failed login of the client at `index`.
    fn wrong_guess(&mut self, index: usize) -> Login {
        let rng = &mut self.clients[index].rng;
        let root = rng.chance(0.5);
        let user = Text::from(if root { "root" } else { one_of(rng, &ACCOUNTS) });
        // Only `root` exists on the target. A failed login needs no UID and has no session traffic.
        Login {
            invalid: !root,
            failures: between(rng, 1, 3) as u32,
            succeeds: false,
            pause: 0.25,
            software: self.tool,
            ..Login::with_password(&user, 0, FlowShape::new(0, 0))
        }
    }
}

impl Behaviour for BruteForce {
    fn wake(&mut self, now: Timestamp, net: &mut Network) -> Option<Timestamp> {
        let index = self.attempts as usize % self.clients.len();
        let mut login = self.wrong_guess(index);
        self.attempts += 1;
        let done = self.attempts > self.guesses;

        let client = &mut self.clients[index];
        let found = self.valid_account.as_ref().filter(|_| done);
        if let Some((user, uid)) = found {
            let minutes = lognormal(&mut client.rng, 5.0, 0.5);
            let shape = Login::terminal(&mut client.rng, minutes);
            login = Login { software: self.tool, ..Login::with_password(user, *uid, shape) };
        }
        login.run(net, client, now, &self.target);

        if found.is_some() {
            return None;
        }
        Some(now.plus_secs(lognormal(&mut client.rng, self.gap, 0.4)))
    }
}
