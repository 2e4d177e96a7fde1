//! The delivery loop of one channel: find undelivered changes, send them and record them. It runs
//! on one node at a time.

use super::change::Change;
use super::config::Config;
use super::keeping::Sinks;
use super::limits::{
    FIRST_PAUSE, FOLD_EVERY, FOLDED, FOUND, IDLE, LONGEST_PAUSE, LOOK_EVERY, MESSAGES, REFRESH,
    RETRY_AFTER, SHARE_EVERY, WINDOW,
};
use super::message::{Noted, Outcome};
use super::redaction::Redactor;
use super::rejections::{Decision, Rejections};
use super::sending::{Answer, Around, Judged, Step};
use super::stories::{self, Known, Story, fold, limit};
use super::targets::{Target, Way};
use super::told::{Entry, News, State, Told};
use super::trial;
use crate::adapters::outgoing::Outgoing;
use actors::losses::Loss;
use cluster::replication::{Rank, Record};
use host::entropy::random;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;
use text::{time, visible};
use threat::{ThreatId, Timestamp};
use tokio::task::JoinHandle;
use tokio::time::sleep;

/// A failure that ended a round early.
struct Trouble {
    why: String,
    /// The channel's requested retry delay, in seconds.
    after: Option<u64>,
}

/// The result of a completed round.
struct Rest {
    /// Whether nothing is left to deliver.
    whole: bool,
    /// The pause before the next round.
    pause: Duration,
}

/// The delivery loop's state while this node delivers to a channel.
pub struct Rounds {
    sinks: Arc<Sinks>,
    config: Arc<Config>,
    told: Told,
    way: Arc<Outgoing>,
    /// The updates not yet replicated to peers.
    news: News,
    telling: Option<JoinHandle<()>>,
    /// The time of the last replication.
    shared: Duration,
    /// The digest of the findings when nothing was left to deliver.
    quiet: Option<u64>,
    /// Failures since the last success.
    failures: u32,
    /// Failures in total.
    troubles: usize,
    /// Messages that were rejected and are still pending.
    rejections: Rejections,
    /// The IDs of failed messages on a human channel.
    failed: BTreeSet<String>,
    /// The current batch size.
    batch: usize,
    /// The start of the rate limit window, and the messages sent in it.
    window: (Duration, usize),
}

impl Rest {
    const fn none() -> Self {
        Self { whole: true, pause: Duration::ZERO }
    }
}

impl Rounds {
    /// Runs delivery rounds whenever this node owns the channel.
    pub async fn run(sinks: Arc<Sinks>, config: Config) {
        let (config, name) = (Arc::new(config.clone()), config.name);
        loop {
            while !sinks.sends_to(&name) {
                sleep(LOOK_EVERY).await;
            }
            let told = match sinks.told(&name).await {
                Ok(told) => told,
                Err(error) => {
                    sinks.set(&name, |status| status.problem = Some(error.to_string()));
                    sleep(LOOK_EVERY).await;
                    continue;
                }
            };
            sinks.set(&name, |status| status.problem = None);
            let mut rounds = Self::new(Arc::clone(&sinks), Arc::clone(&config), told);
            let until = sinks.needs.clock.now() + REFRESH;
            while sinks.sends_to(&name) && sinks.needs.clock.now() < until {
                let pause = rounds.round().await;
                tokio::select! {
                    () = sleep(pause) => {}
                    () = sinks.tested.notified() => rounds.rejections.retry_now(),
                }
            }
            sinks.tell_others(&name, std::mem::take(&mut rounds.news)).await;
            if !sinks.sends_to(&name) {
                sinks.left(&name);
            }
        }
    }

    fn new(sinks: Arc<Sinks>, config: Arc<Config>, told: Told) -> Self {
        let way = way(&sinks, &config);
        let (news, window) = (News::default(), (Duration::ZERO, 0));
        let (telling, quiet, failures, batch) = (None, None, 0, usize::MAX);
        let (shared, troubles, failed) = (Duration::ZERO, 0, BTreeSet::new());
        Self {
            sinks,
            config,
            told,
            way,
            news,
            telling,
            shared,
            quiet,
            failures,
            troubles,
            rejections: Rejections::default(),
            failed,
            batch,
            window,
        }
    }

    /// Delivers pending notifications and returns the pause before the next round.
    async fn round(&mut self) -> Duration {
        self.tell_others();
        let (config, sinks) = (Arc::clone(&self.config), Arc::clone(&self.sinks));
        if self.told.gone() == Some(config.added) {
            let problem = "it said that it wants nothing any more (410): add it again to resume";
            sinks.set(&config.name, |status| status.problem = Some(problem.into()));
            return LONGEST_PAUSE;
        }
        let people = config.wanted.target.is_for_people();
        let every = if people { FOLD_EVERY } else { LOOK_EVERY };
        let digest = sinks.needs.threats.digest();
        let is_retry_due = self.rejections.is_due(sinks.needs.clock.now());
        let is_quiet = self.quiet == Some(digest) && !is_retry_due;
        if is_quiet || !config.wanted.filter.is_on_duty(self.wall()) {
            return every;
        }
        let done = if people { self.tell_people().await } else { self.feed().await };
        match done {
            Ok(Rest { whole, pause }) => {
                self.failures = 0;
                self.quiet = whole.then_some(digest);
                let problem = self.rejections.reason().map(str::to_owned);
                sinks.set(&config.name, |status| status.problem = problem);
                if whole { pause.max(every) } else { pause }
            }
            Err(Trouble { why, after }) => {
                self.way = way(&sinks, &config);
                let pause = after.map(|secs| Duration::from_secs(secs.min(RETRY_AFTER)));
                let grown = FIRST_PAUSE * 2u32.saturating_pow(self.failures.min(16));
                self.failures += 1;
                sinks.set(&config.name, |status| status.problem = Some(why));
                // Add jitter, so that nodes do not all retry a recovering service at once.
                let jitter = grown.min(LONGEST_PAUSE).mul_f64(0.8 + (random() % 400) as f64 / 1e3);
                pause.unwrap_or_default().max(jitter)
            }
        }
    }

    fn wall(&self) -> Timestamp {
        self.sinks.needs.clock.wall()
    }

    /// Delivers finding updates to a machine channel.
    async fn feed(&mut self) -> Result<Rest, Trouble> {
        let (config, began) = (Arc::clone(&self.config), self.sinks.needs.clock.now());
        let Way::Programs(feeds) = config.wanted.target.way() else { return Ok(Rest::none()) };
        let (found, is_cut) = self.changes().await;
        let pause = (self.sinks.needs.clock.now() - began) * IDLE;
        let (mut rest, mut held) = (&found[..], 0);
        // Held messages come last, so the first one that must wait ends the round.
        while let Some(first) = rest.first().filter(|first| !self.must_wait(first.record.id)) {
            if !self.sinks.sends_to(&config.name) {
                return Ok(Rest { whole: false, pause: Duration::ZERO });
            }
            self.waits_for(rest.len() + held);
            self.batch = self.batch.clamp(1, feeds.most());
            let (now, later) = rest.split_at(self.batch.min(rest.len()));
            let (id, what) = (first.id(), title(&first.record));
            let outcome = match self.deliver(|at, answers| feeds.step(now, at, answers)).await {
                // With no document accepted, the index may be at fault.
                Judged::Partly(mut all) if all.len() == now.len() => {
                    Judged::Refused(all.swap_remove(0).1)
                }
                other => other,
            };
            match outcome {
                Judged::Taken => self.took(now, &[]),
                Judged::Partly(some) => self.took(now, &some),
                Judged::Refused(_) if now.len() > 1 => {
                    // Bisect to find the rejected message.
                    self.batch = now.len() / 2;
                    continue;
                }
                Judged::Refused(why) => match self.reject(first.record.id, &id, &what, why) {
                    true => self.mark_changes(now),
                    false => held += 1,
                },
                other => return Err(self.trouble(other, &id, &what)),
            }
            rest = later;
        }
        held += rest.len();
        self.rejections.end_round(held, self.sinks.needs.clock.now());
        self.waits_for(held);
        let whole = !is_cut && (held > 0 || found.len() < FOUND);
        Ok(Rest { whole, pause: if whole { pause } else { Duration::ZERO } })
    }

    /// Returns the pending changes, the earliest first and rejected ones last, and whether there
    /// may be more new ones.
    async fn changes(&self) -> (Vec<Change>, bool) {
        let (told, wanted, rejections) = (&self.told, &self.config.wanted, &self.rejections);
        let (mut found, mut held) = (Vec::new(), Vec::new());
        let look = |record: &Record| {
            // Rejected messages have their own limit, so that they cannot crowd out new ones.
            let list = if rejections.is_held(record.id) { &mut held } else { &mut found };
            if list.len() < FOUND
                && told.lacks(record)
                && wanted.filter.wants(record, wanted.least())
            {
                list.push(Change::since(told.get(record.id), record.clone()));
            }
        };
        self.sinks.needs.threats.each(look).await;
        let is_cut = found.len() == FOUND;
        found.sort_by_key(|change| (change.record.last_seen, change.record.id));
        held.sort_by_key(|change| rejections.turn(change.record.id));
        // Rotate, so that a message that makes the channel fail cannot block the others.
        for list in [&mut found, &mut held] {
            let first = self.troubles % list.len().max(1);
            list.rotate_left(first);
        }
        found.append(&mut held);
        (found, is_cut)
    }

    /// Marks changes as no longer pending.
    fn mark_changes(&mut self, changes: &[Change]) {
        let at = self.sinks.now();
        let mark = |change: &Change| {
            (change.record.id, Entry { at, said: at, state: State::of(&change.record) })
        };
        self.mark(changes.iter().map(mark).collect());
    }

    /// Records a delivered batch, of which `refused` were rejected permanently.
    fn took(&mut self, changes: &[Change], refused: &[(usize, String)]) {
        self.failures = 0;
        self.rejections.accept(changes.iter().map(|change| change.record.id));
        self.batch = self.batch.saturating_mul(2);
        self.mark_changes(changes);
        let note = |(place, change): (usize, &Change)| {
            let why = refused.iter().find(|(at, _)| *at == place).map(|(_, why)| why.clone());
            let outcome = if why.is_some() { Outcome::Refused } else { Outcome::Sent };
            self.noted(&change.id(), &title(&change.record), outcome, why)
        };
        let noted: Vec<Noted> = changes.iter().enumerate().map(note).collect();
        self.sinks.log(&noted);
    }

    /// Delivers incident notices to a human channel.
    async fn tell_people(&mut self) -> Result<Rest, Trouble> {
        let (config, clock) = (Arc::clone(&self.config), Arc::clone(&self.sinks.needs.clock));
        let Way::People(tells) = config.wanted.target.way() else { return Ok(Rest::none()) };
        let began = clock.now();
        let folded = fold(&self.known().await, self.sinks.now());
        let pause = (clock.now() - began) * IDLE;
        self.mark(folded.silent);
        if clock.now() >= self.window.0 + WINDOW {
            self.window = (clock.now(), 0);
        }
        let all = folded.stories.len();
        let mut stories = limit(folded.stories, MESSAGES.saturating_sub(self.window.1));
        // Send failed messages last, so that they cannot block the others.
        stories.sort_by_key(|story| {
            (self.failed.contains(&story.id()), self.rejections.turn(story.lead))
        });
        let told: usize = stories.iter().map(Story::attacks).sum();
        let (mut held, mut pending) = (0, all);
        for story in stories {
            self.waits_for(pending);
            if self.must_wait(story.lead) {
                held += 1;
                continue;
            }
            let (id, what) = (story.id(), story.title());
            match self.deliver(|around, answers| tells.step(&story, around, answers)).await {
                Judged::Taken => self.took_story(&story, None),
                Judged::Partly(mut some) => self.took_story(&story, some.pop().map(|(_, why)| why)),
                Judged::Refused(why) => {
                    if !self.reject(story.lead, &id, &what, why) {
                        held += 1;
                        continue;
                    }
                }
                other => {
                    self.failed.insert(id.clone());
                    return Err(self.trouble(other, &id, &what));
                }
            }
            self.failed.remove(&id);
            pending -= story.attacks();
            self.window.1 += 1;
            self.mark(story.told());
        }
        self.rejections.end_round(held, clock.now());
        // Notices over the rate limit stay pending.
        self.waits_for(pending);
        Ok(Rest { whole: told == all, pause: pause.max(FOLD_EVERY) })
    }

    /// Records an accepted notice. `undelivered` names recipients that were rejected.
    fn took_story(&mut self, story: &Story, undelivered: Option<String>) {
        self.failures = 0;
        self.rejections.accept([story.lead]);
        let losses = &self.sinks.needs.losses;
        losses.record(Loss::MailRecipientRejected, u64::from(undelivered.is_some()));
        if let stories::News::More(attacks) = story.news {
            losses.record(Loss::NotificationSummarized, attacks as u64);
        }
        self.sinks.log(&[self.noted(&story.id(), &story.title(), Outcome::Sent, undelivered)]);
    }

    /// Returns the findings to group: undelivered ones, and recent ones that they may belong with.
    async fn known(&self) -> BTreeMap<ThreatId, Known> {
        let (told, wanted, now) = (&self.told, &self.config.wanted, self.sinks.now());
        let mut best: BTreeMap<(bool, Rank), Known> = BTreeMap::new();
        let look = |record: &Record| {
            let (entry, is_new) = (told.get(record.id), told.lacks(record));
            let matters = is_new || entry.is_some_and(|entry| stories::counts(&entry, now));
            if matters && wanted.filter.wants(record, wanted.least()) {
                best.insert((!is_new, Rank::of(record)), (record.clone(), entry));
                if best.len() > FOLDED {
                    best.pop_last();
                }
            }
        };
        self.sinks.needs.threats.each(look).await;
        best.into_values().map(|known| (known.0.id, known)).collect()
    }

    /// Sends a message, one step at a time.
    async fn deliver(&self, step: impl Fn(Around<'_>, &[Answer]) -> Step + Send) -> Judged {
        deliver(&self.sinks, &self.way, &self.config.wanted.target, step).await
    }

    /// Records a rejection. Returns whether the message is dropped.
    fn reject(&mut self, finding: ThreatId, id: &str, what: &str, why: String) -> bool {
        let decision = self.rejections.reject(finding, &why);
        if decision == Decision::Drop {
            self.sinks.log(&[self.noted(id, what, Outcome::Refused, Some(why))]);
            return true;
        }
        self.sinks.count(&self.config.name, Outcome::Failed);
        if decision == Decision::Hold {
            self.sinks.log(&[self.noted(id, what, Outcome::Failed, Some(why))]);
        }
        false
    }

    /// Returns whether a message was rejected before and must wait for its retry.
    fn must_wait(&self, finding: ThreatId) -> bool {
        self.rejections.is_held(finding) && !self.rejections.is_due(self.sinks.needs.clock.now())
    }

    fn trouble(&mut self, judged: Judged, id: &str, what: &str) -> Trouble {
        let (why, after) = match judged {
            Judged::Gone => {
                let gone = News { threats: Vec::new(), gone: Some(self.config.added) };
                self.know(gone);
                ("it wants nothing any more (410)".into(), None)
            }
            Judged::Again(why, after) => (why, after),
            _ => ("it was not taken".into(), None),
        };
        self.troubles += 1;
        self.sinks.count(&self.config.name, Outcome::Failed);
        // Log only the first failure of a series.
        if self.failures == 0 {
            self.sinks.log(&[self.noted(id, what, Outcome::Failed, Some(why.clone()))]);
        }
        Trouble { why, after }
    }

    fn noted(&self, id: &str, what: &str, outcome: Outcome, why: Option<String>) -> Noted {
        let now = time(self.wall());
        if outcome == Outcome::Sent {
            self.sinks.set(&self.config.name, |status| status.last = Some(now.clone()));
        }
        // Failures are counted where they occur, since only the first of a series is logged.
        if outcome != Outcome::Failed {
            self.sinks.count(&self.config.name, outcome);
        }
        let is_dropped = outcome == Outcome::Refused;
        self.sinks.needs.losses.record(Loss::NotificationRejected, u64::from(is_dropped));
        let (target, node) = (self.config.name.clone(), self.sinks.needs.me.name.clone());
        Noted { at: now, target, node, id: id.into(), what: what.into(), outcome, why }
    }

    fn waits_for(&self, waiting: usize) {
        self.sinks.set(&self.config.name, |status| status.waiting = waiting);
    }

    fn mark(&mut self, mut threats: Vec<(ThreatId, Entry)>) {
        for (id, entry) in &mut threats {
            // The previous sender's clock may be ahead of this one.
            let after = self.told.get(*id).map_or(0, |known| known.at + 1);
            entry.at = entry.at.max(after);
        }
        if !threats.is_empty() {
            self.know(News { threats, gone: None });
        }
    }

    /// Applies a delivery state update, persists it and queues it for replication.
    fn know(&mut self, news: News) {
        self.told.join(&news);
        if let Err(error) = self.sinks.notes.tell(&self.config.name, &news) {
            tracing::warn!("what {} was told is not noted: {error}", self.config.name);
        }
        self.news.threats.extend(news.threats);
        self.news.gone = self.news.gone.max(news.gone);
        self.tell_others();
    }

    /// Replicates queued updates, with a rate limit and one request at a time.
    fn tell_others(&mut self) {
        let now = self.sinks.needs.clock.now();
        let is_telling = self.telling.as_ref().is_some_and(|task| !task.is_finished());
        if self.news.is_empty() || is_telling || now < self.shared + SHARE_EVERY {
            return;
        }
        self.shared = now;
        let (news, sinks) = (std::mem::take(&mut self.news), Arc::clone(&self.sinks));
        let name = self.config.name.clone();
        self.telling = Some(tokio::spawn(async move { sinks.tell_others(&name, news).await }));
    }
}

fn way(sinks: &Sinks, config: &Config) -> Arc<Outgoing> {
    Arc::new(Outgoing::new(config.wanted.allowed(), sinks.notes.lines(&config.name)))
}

/// Returns a short title for a finding.
fn title(record: &Record) -> String {
    visible(&format!("{}: {}", record.class.title(), record.entity))
}

async fn deliver(
    sinks: &Sinks,
    way: &Arc<Outgoing>,
    target: &Target,
    step: impl Fn(Around<'_>, &[Answer]) -> Step + Send,
) -> Judged {
    let (mut answers, mut redactor) = (Vec::new(), Redactor::new(target));
    loop {
        let around = Around { now: sinks.needs.clock.wall(), node: &sinks.needs.me.name };
        let piece = match step(around, &answers) {
            Step::Over(judged) => return redactor.apply(judged),
            Step::Send(piece) => piece,
        };
        redactor.add_request(&piece);
        match Arc::clone(way).post(piece).await {
            Ok(answer) => answers.push(answer),
            Err(why) => return redactor.apply(Judged::Again(why, None)),
        }
    }
}

/// Sends a test message.
///
/// # Errors
/// Returns the reason it was not accepted.
pub async fn test(sinks: &Sinks, config: &Config) -> Result<(), String> {
    let (way, target) = (way(sinks, config), &config.wanted.target);
    let sent = async {
        match target.way() {
            Way::Programs(feeds) => {
                let change = [Change::since(None, trial::record(sinks.needs.clock.wall()))];
                deliver(sinks, &way, target, |around, answers| feeds.step(&change, around, answers))
                    .await
            }
            Way::People(tells) => {
                let story = trial::story(sinks.needs.clock.wall());
                deliver(sinks, &way, target, |around, answers| tells.step(&story, around, answers))
                    .await
            }
        }
    };
    match sent.await {
        Judged::Taken => Ok(()),
        Judged::Partly(some) => {
            Err(some.into_iter().map(|(_, why)| why).next().unwrap_or_default())
        }
        Judged::Refused(why) | Judged::Again(why, _) => Err(why),
        Judged::Gone => Err("it wants nothing any more (410)".into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::adapters::outgoing::tests::mail_server;
    use crate::config::Wanted;
    use crate::tests::{TestNode, record};
    use threat::Severity;

    #[tokio::test(flavor = "multi_thread")]
    async fn a_message_that_is_refused_holds_up_no_other() {
        let (server, letters) = mail_server(|line| line.contains("10.0.0.1"));
        let node = TestNode::start().await;
        // The most severe finding is sent first.
        let all = [(1, Severity::Critical), (2, Severity::High), (3, Severity::High)];
        let all = all.map(|(n, severity)| record(&format!("10.0.0.{n}"), severity));
        node.running.member.replication().fold(all.into()).await.unwrap();
        let wanted: Wanted = serde_json::from_value(serde_json::json!({
            "target": { "kind": "mail", "to": ["ann@a.example"], "from": "w@a.example",
                        "server": server, "tcp": true },
            "internal": true,
        }))
        .unwrap();
        let config = Config::new("soc", wanted, "me", Timestamp::default(), "salt".into()).unwrap();
        let mut rounds = Rounds::new(Arc::clone(&node.sinks), Arc::new(config), Told::default());
        for _ in 0..3 {
            rounds.round().await;
        }
        let letters: Vec<String> = letters.try_iter().map(|(_, text)| text).collect();
        for host in ["10.0.0.2", "10.0.0.3"] {
            assert_eq!(letters.iter().filter(|text| text.contains(host)).count(), 1, "{letters:?}");
        }
        node.end().await;
    }
}
