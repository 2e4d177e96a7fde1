//! S1: a search returns each acknowledged record once, or names a gap that covers its time.

use super::context::{Context, PAGE, Scenario};
use super::log::{Log, Logon};
use crate::in_process::environment::SetupError;
use crate::plan::FaultAction;
use datapath::protocol::message::Durability;
use search::{Gap, SearchResponse};
use std::collections::BTreeSet;
use std::time::Duration;
use tokio::time::timeout;

const RECORDS_PER_OPERATION: usize = 3;

/// Leaves time for the search, which matters most while the log cannot be shipped.
const SHIP_TIMEOUT: Duration = Duration::from_secs(2);

/// The log of one account, all of whose records fit on a page of results.
pub struct Searches {
    logon: Logon,
    log: Log,
}

impl Scenario for Searches {
    const OUTCOME: Option<&'static str> = Some("S1");

    async fn set_up(cx: &Context) -> Result<Self, SetupError> {
        let mut log = Log::new(cx, "searched");
        log.durability = Durability::Region;
        Ok(Self { logon: Logon::new("searched", 1, 0), log })
    }

    async fn operate(&mut self, cx: &Context, _: u32) -> Result<(), String> {
        for _ in 0..RECORDS_PER_OPERATION.min(PAGE - self.log.lines()) {
            self.log.succeed(&self.logon);
        }
        let _pending = timeout(SHIP_TIMEOUT, self.log.ship(cx)).await;
        self.search(cx).await.map(drop)
    }

    async fn outcome(&mut self, cx: &Context) -> Result<(), String> {
        self.log.ship(cx).await?;
        let found = self.search(cx).await?;

        // Only a failed disk excuses a gap for good.
        let is_complete = found.matched == self.log.lines() as u64;
        if is_complete || cx.plan.has_fault(damages_disk) {
            return Ok(());
        }
        Err(format!("records stay missing on intact disks: {:?}", found.missing))
    }
}

fn damages_disk(action: &FaultAction) -> bool {
    use FaultAction::{DiskFull, DiskLost, DiskRot, Zombie};
    matches!(action, DiskFull(_) | DiskLost(..) | DiskRot(..) | Zombie(_))
}

impl Searches {
    async fn search(&self, cx: &Context) -> Result<SearchResponse, String> {
        let found = cx.search(&format!("user:{}", self.logon.user)).await?;
        cx.check("S1", compare(self.log.acknowledged(), &found));
        Ok(found)
    }
}

/// Checks that no record was counted twice, and that each of the `acknowledged` lines was found or
/// lies in a gap.
fn compare(acknowledged: &str, found: &SearchResponse) -> Result<(), String> {
    let distinct: BTreeSet<&str> = found.events.iter().map(|event| event.raw.as_str()).collect();
    if distinct.len() as u64 != found.matched {
        return Err(format!("a search counted {} records as {}", distinct.len(), found.matched));
    }

    for line in acknowledged.lines().filter(|line| !distinct.contains(line)) {
        if !found.missing.iter().any(|gap| covers(gap, line)) {
            return Err(format!("a search lacks `{line}`, and names only {:?}", found.missing));
        }
    }
    Ok(())
}

/// Returns whether the time at the start of `line` lies in `gap`. Times are cut to whole seconds,
/// because RFC 3339 then sorts as text.
fn covers(gap: &Gap, line: &str) -> bool {
    let second = .."2026-01-01T00:00:00".len();
    gap.from.as_ref().is_none_or(|from| from[second] <= line[second])
        && gap.to.as_ref().is_none_or(|to| to[second] >= line[second])
}
