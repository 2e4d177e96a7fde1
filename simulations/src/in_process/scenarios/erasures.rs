//! V1: once all nodes report an erasure as complete, no search or finding shows the name again,
//! even if the old log is sent once more.

use super::context::{Context, Scenario, pick};
use super::log::{Log, Logon};
use crate::in_process::environment::SetupError;
use coordination::control_log::PrivacyChange;
use erasure::Erasure;

#[derive(Default)]
pub struct Erasures {
    /// The person whose request has not been committed yet.
    current: Option<Person>,
    /// Those whose erasure is committed, but not yet confirmed by every node.
    requested: Vec<Person>,
    erased: Vec<Person>,
}

struct Person {
    name: String,
    log: Log,
    /// The same lines under another source's name.
    copy: Log,
}

impl Person {
    fn new(cx: &Context, number: u32) -> Self {
        // 4 selects this scenario's own range of attacker addresses.
        let logon = Logon::new("erased", 4, number);
        let [log, copy] = ["person", "copy"].map(|source| {
            let mut log = Log::new(cx, &format!("{source}-{number}"));
            log.guess(&logon);
            log.succeed(&logon);
            log
        });
        Self { name: logon.user, log, copy }
    }

    /// Sends the old lines again, and checks that the name appears nowhere. A violation goes to the
    /// journal, and an error means only that the check could not be made.
    async fn check_absent(&mut self, cx: &Context) -> Result<(), String> {
        self.copy.ship(cx).await?;
        let name = &self.name;
        let verdict = |place: &str, is_shown: bool| {
            if is_shown {
                Err(format!("the erased name {name} is back in {place}"))
            } else {
                Ok(())
            }
        };

        cx.check("V1", verdict("the archive", cx.search(name).await?.matched > 0));
        for path in ["findings", "incidents"] {
            let shown = cx.get(cx.any_node(), path).await?.to_string();
            cx.check("V1", verdict(path, shown.contains(name)));
        }
        Ok(())
    }
}

impl Scenario for Erasures {
    const OUTCOME: Option<&'static str> = Some("V1");

    async fn set_up(_: &Context) -> Result<Self, SetupError> {
        Ok(Self::default())
    }

    async fn operate(&mut self, cx: &Context, number: u32) -> Result<(), String> {
        if !self.erased.is_empty() {
            let index = pick(self.erased.len());
            self.erased[index].check_absent(cx).await?;
        }
        if !self.requested.is_empty() {
            return self.confirm(cx).await;
        }

        let person = self.current.get_or_insert_with(|| Person::new(cx, number));
        person.log.ship(cx).await?;
        erase(cx, &person.name).await.map_err(|error| error.to_string())?;
        self.requested.extend(self.current.take());
        Ok(())
    }

    async fn outcome(&mut self, cx: &Context) -> Result<(), String> {
        self.confirm(cx).await?;
        for person in &mut self.erased {
            person.check_absent(cx).await?;
        }
        Ok(())
    }
}

impl Erasures {
    /// Counts the requests as done if every node says so.
    async fn confirm(&mut self, cx: &Context) -> Result<(), String> {
        let expected = self.erased.len() + self.requested.len();
        let statuses = cx.cluster.privacy_status().await.map_err(|error| error.to_string())?;
        for (node, status) in statuses {
            let status = status.map_err(|error| format!("{node}: {error}"))?;
            if !status.complete || status.erasures < expected {
                return Err(format!("{node} has not completed an erasure: {:?}", status.error));
            }
        }
        self.erased.append(&mut self.requested);
        Ok(())
    }
}

async fn erase(cx: &Context, name: &str) -> Result<(), admin::Error> {
    let subject = cx.cluster.find_subject(name).await?.subject;
    let now = platform::clock::wall();
    let erasure = Erasure { subject, at: now, until: now };
    cx.cluster.change_privacy(PrivacyChange::Erase(erasure)).await.map(drop)
}
