//! Groups findings into notices for people: one message per incident, and another if it escalates.

use super::limits::MESSAGES;
use super::told::{Entry, State};
use cluster::replication::Record;
use detection::incidents::attacks;
use detection::tally::Names;
use regions::threats::Status;
use std::collections::BTreeMap;
use text::{number, span, visible};
use threat::entity::hash_bytes;
use threat::{Incident, Severity, Threat, ThreatId};

/// The time after which people are reminded of an ongoing incident.
const REMIND_MS: i64 = 24 * 3_600 * 1_000;

/// The reason for a notice.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum News {
    /// The incident is new, or still active after a day.
    New,
    /// The incident has escalated from this severity.
    Graver(Severity),
    /// All of its findings are closed.
    Over,
    /// A summary of this many further incidents over the rate limit.
    More(usize),
}

/// A notification about an incident, for people.
#[derive(Clone, Debug, PartialEq)]
pub struct Story {
    pub news: News,
    pub incident: Incident,
    /// The finding that identifies the incident across messages.
    pub lead: ThreatId,
    /// The time of the previous notice, in milliseconds; 0 if there was none.
    pub since: i64,
    /// The delivery state to record after sending, before the lead is marked.
    pub marks: Vec<(ThreatId, Entry)>,
}

impl Story {
    /// Returns the number of incidents covered.
    pub const fn attacks(&self) -> usize {
        if let News::More(more) = self.news { more } else { 1 }
    }

    /// Returns the delivery state to record after sending. Summarized incidents get no lead, so
    /// people are not notified of the closure of incidents they never saw.
    pub fn told(&self) -> Vec<(ThreatId, Entry)> {
        let mut marks = self.marks.clone();
        for (id, entry) in &mut marks {
            if *id == self.lead {
                entry.state = entry.state.leading(true);
            }
        }
        marks
    }

    /// Returns the message ID, which is the same on retries.
    pub fn id(&self) -> String {
        let text = format!("{:?} {:?} {}", self.news, self.incident.severity, self.since);
        format!("{}-{:016x}", self.lead, hash_bytes(text.as_bytes()))
    }

    /// Returns a one-line title without control characters.
    pub fn title(&self) -> String {
        let (severity, title) = (self.incident.severity.name(), visible(&self.incident.title));
        match self.news {
            News::New => format!("{severity}: {title}"),
            News::Graver(before) => {
                format!("{severity}, was {}: {title}", before.name().to_lowercase())
            }
            News::Over => format!("Closed: {title}"),
            News::More(more) => format!("And {more} more attacks, up to {severity}"),
        }
    }

    /// Returns the details as name and value pairs.
    pub fn facts(&self) -> Vec<(&'static str, String)> {
        let incident = &self.incident;
        if let News::More(_) = self.news {
            return vec![("See them", "watchfire threats list --open".into())];
        }
        let mut facts = vec![("What", incident.class.title().to_owned())];
        let techniques: Vec<&str> = incident.techniques.iter().map(|text| &**text).collect();
        if !techniques.is_empty() {
            facts.push(("ATT&CK", visible(&techniques.join(", "))));
        }
        facts.push(("When", span(incident.first_seen, incident.last_seen)));
        facts.push(("Events", number(incident.count)));
        if self.news != News::Over {
            facts.push(("What to do", visible(&incident.advice)));
        }
        facts.push(("See more", format!("watchfire threats show {:.12}", self.lead.to_string())));
        facts
    }
}

/// Returns whether an earlier notice still covers a finding: it is recent and the finding was open.
pub fn counts(told: &Entry, now: i64) -> bool {
    told.said > now - REMIND_MS && !told.state.is_closed()
}

/// The result of grouping findings into notices.
#[derive(Debug, Default)]
pub struct Folded {
    /// Most severe first.
    pub stories: Vec<Story>,
    /// The findings to mark as delivered without a message.
    pub silent: Vec<(ThreatId, Entry)>,
}

/// A finding with its delivery state.
pub type Known = (Record, Option<Entry>);

/// Groups findings into notices. `all` must hold the open findings and the closed ones that lead an
/// incident.
pub fn fold(all: &BTreeMap<ThreatId, Known>, now: i64) -> Folded {
    let threats: Vec<_> = all.values().map(|(record, _)| record.threat()).collect();
    let mut folded = Folded::default();
    for incident in attacks(&threats, &Names::default()) {
        let of = incident.threats.iter().filter_map(|id| all.get(id));
        let members: Vec<&Known> = of.collect();
        let since = members.iter().filter_map(|(_, told)| Some(told.as_ref()?.said)).max();
        let since = since.unwrap_or_default();
        if let Some(news) = news(&members, &incident, now) {
            let lead = lead(&members);
            let marks = members.iter().map(|known| mark(known, now, now)).collect();
            folded.stories.push(Story { news, incident, lead, since, marks });
            continue;
        }
        // Keep the time of the last notice, from which the reminder is measured.
        let new = members.iter().filter(|known| is_untold(known));
        let marks = new.map(|known| mark(known, now, since));
        folded.silent.extend(marks);
    }
    folded.stories.sort_by_key(|story| std::cmp::Reverse(story.incident.severity));
    folded
}

/// Returns whether a finding differs from its delivered state.
fn is_untold((record, told): &Known) -> bool {
    told.is_none_or(|entry| entry.state.leading(false) != State::of(record))
}

/// Returns the incident's lead finding: an existing lead, or else the lowest ID.
fn lead(members: &[&Known]) -> ThreatId {
    let leads = |told: &Option<Entry>| told.is_some_and(|entry| entry.state.leads());
    let known = members.iter().filter(|(_, told)| leads(told)).map(|(record, _)| record.id).min();
    let first = members.iter().map(|(record, _)| record.id).min();
    known.or(first).unwrap_or(ThreatId(0))
}

fn news(members: &[&Known], incident: &Incident, now: i64) -> Option<News> {
    if members.iter().all(|(record, _)| record.status() == Status::Closed) {
        let is_open = |told: &Entry| told.state.leads() && !told.state.is_closed();
        return members
            .iter()
            .any(|(_, told)| told.is_some_and(|t| is_open(&t)))
            .then_some(News::Over);
    }
    // Closed findings belong to an earlier incident.
    let told = members.iter().filter_map(|(record, told)| {
        let told = told.filter(|told| counts(told, now))?;
        Some(Threat { severity: told.state.severity(), ..record.threat() })
    });
    let told: Vec<Threat> = told.collect();
    // Several findings together can be more severe than each alone.
    let before = attacks(&told, &Names::default()).iter().map(|known| known.severity).max();
    match before {
        None => members.iter().any(|known| is_untold(known)).then_some(News::New),
        Some(before) => (incident.severity > before).then_some(News::Graver(before)),
    }
}

fn mark((record, told): &Known, at: i64, said: i64) -> (ThreatId, Entry) {
    let leads = told.is_some_and(|entry| entry.state.leads());
    (record.id, Entry { at, said, state: State::of(record).leading(leads) })
}

/// Fits notices into `capacity` messages, of which the last summarizes any overflow. Closures come
/// after new incidents, and leave half of the rate limit for future ones.
pub fn limit(stories: Vec<Story>, room: usize) -> Vec<Story> {
    let (over, mut told): (Vec<Story>, Vec<Story>) =
        stories.into_iter().partition(|story| story.news == News::Over);
    if told.len() > room && room > 0 {
        let rest = told.split_off(room - 1);
        let (more, marks) = (rest.len(), rest.iter().flat_map(|story| story.marks.clone()));
        let marks = marks.collect();
        if let Some(first) = rest.into_iter().next() {
            // Use a distinct lead, so that later notices do not thread under the summary.
            let lead = ThreatId(!first.lead.0);
            told.push(Story { news: News::More(more), lead, marks, ..first });
        }
    }
    told.truncate(room);
    let left = (room - told.len()).saturating_sub(MESSAGES / 2);
    told.extend(over.into_iter().take(left));
    told
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{closed, record, record_of};
    use threat::ThreatClass;

    const DAY: i64 = 24 * 3_600 * 1_000;

    /// Returns the reasons of the due notices and marks them as delivered.
    fn tell(known: &mut BTreeMap<ThreatId, Known>, now: i64) -> Vec<News> {
        let folded = fold(known, now);
        for (id, mark) in folded.stories.iter().flat_map(Story::told).chain(folded.silent) {
            known.get_mut(&id).unwrap().1 = Some(mark);
        }
        folded.stories.iter().map(|story| story.news).collect()
    }

    #[test]
    fn one_attack_is_one_message_and_another_when_it_gets_graver() {
        let mut known = BTreeMap::new();
        let add = |known: &mut BTreeMap<ThreatId, Known>, record: Record| {
            let told = known.get(&record.id).and_then(|(_, told)| *told);
            known.insert(record.id, (record, told));
        };
        let scan = record_of("10.0.0.5", ThreatClass::Scan, Severity::Medium);
        add(&mut known, scan.clone());
        assert_eq!(tell(&mut known, DAY), [News::New]);
        assert_eq!(tell(&mut known, DAY + 1), []);
        // More findings on the same host belong to the same incident, until it escalates.
        add(&mut known, record_of("10.0.0.5", ThreatClass::Anomaly, Severity::Low));
        assert_eq!(tell(&mut known, DAY + 2), []);
        add(&mut known, record_of("10.0.0.5", ThreatClass::Exfiltration, Severity::High));
        assert_eq!(tell(&mut known, DAY + 3), [News::Graver(Severity::Medium)]);
        assert_eq!(tell(&mut known, DAY + 4), []);
        // Another host is another incident.
        add(&mut known, record("10.0.0.6", Severity::High));
        assert_eq!(tell(&mut known, DAY + 5), [News::New]);
        // An ongoing incident gets a reminder after a day, and one notice on closure.
        add(&mut known, record_of("10.0.0.6", ThreatClass::Impact, Severity::Low));
        assert_eq!(tell(&mut known, 3 * DAY), [News::New]);
        let lead = fold(&known, 0).stories.len();
        assert_eq!(lead, 0);
        for record in known.values().map(|(record, _)| closed(record.clone())).collect::<Vec<_>>() {
            add(&mut known, record);
        }
        assert_eq!(tell(&mut known, 3 * DAY + 1), [News::Over, News::Over]);
        assert_eq!(tell(&mut known, 3 * DAY + 2), []);
    }

    #[test]
    fn a_storm_is_a_few_messages_and_how_many_more_there_are() {
        let one = |n: u8| record(&format!("10.0.0.{n}"), Severity::High);
        let mut known: BTreeMap<ThreatId, Known> =
            (0..50).map(one).map(|record| (record.id, (record, None))).collect();
        let folded = fold(&known, DAY);
        assert_eq!(folded.stories.len(), 50);
        let told = limit(folded.stories, 10);
        assert_eq!((told.len(), told[9].news), (10, News::More(41)));
        for (id, mark) in told.iter().flat_map(Story::told) {
            known.get_mut(&id).unwrap().1 = Some(mark);
        }
        assert!(known.values().all(|(_, told)| told.is_some()));
        assert!(fold(&known, DAY + 1).stories.is_empty());

        // Closures are sent only for incidents that were named, a few at a time and after new ones.
        for (record, _) in known.values_mut() {
            *record = closed(record.clone());
        }
        let late = record("10.0.1.1", Severity::Medium);
        known.insert(late.id, (late, None));
        let folded = fold(&known, DAY + 2);
        assert_eq!(folded.stories.len(), 9 + 1);
        let news = |room| -> Vec<News> {
            limit(folded.stories.clone(), room).iter().map(|story| story.news).collect()
        };
        assert_eq!(news(10), [News::New, News::Over, News::Over, News::Over, News::Over]);
        assert_eq!((news(5), news(0)), (vec![News::New], vec![]));
    }
}
