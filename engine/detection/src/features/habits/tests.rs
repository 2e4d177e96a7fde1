use super::*;
use crate::block::Block;
use crate::detector::{Model, TrainOptions};
use crate::detectors::users::Users;
use crate::features::{Featurizer, Limits, Surroundings};
use std::sync::Arc;
use threat::event::{Authentication, Origin, Outcome};
use threat::{Body, Endpoint, Event, EventBatch, Host};

fn at(day: u32, seconds: u32) -> Timestamp {
    Timestamp::default().plus_secs(f64::from(day * 86_400 + 9 * 3_600 + seconds))
}

fn logon(time: Timestamp, account: u32, server: u32) -> Event {
    let auth = Authentication { outcome: Outcome::Success, attempts: 1, ..Default::default() };
    let mut event =
        Event::new(time, Origin::new("linux", "sshd"), Body::Authentication(Box::new(auth)));
    let end = |host: String| Some(Endpoint { host: Host::parse(&host), port: None });
    event.user = Some(format!("u{account}").as_str().into());
    (event.src, event.dst) = (end(format!("10.0.0.{account}")), end(format!("10.0.1.{server}")));
    event
}

/// Four accounts, each with its own server, and a model trained on their first two weeks.
struct Site {
    around: Surroundings,
    model: Users,
}

fn rows(around: &mut Surroundings, events: Vec<Event>) -> Block {
    let batch = Arc::new(EventBatch { events, ..EventBatch::default() });
    let (all, near) = ((0..batch.events.len() as u32).collect(), around.observe(&batch));
    let mut featurizer = Featurizer::new(Limits { hot: 16, compact: 16 });
    featurizer.extract(&batch, all, &near, None).blocks.remove(0).1
}

impl Site {
    fn new() -> Self {
        let mut around = Surroundings::default();
        around.take_changed();
        let days = (0..14 * 40).map(|n| logon(at(n / 40, n % 40 * 60), n % 4, n % 4));
        let model = Users::train(&rows(&mut around, days.collect()), &TrainOptions { seed: 1 });
        Self { around, model: model.unwrap() }
    }

    /// Scores a logon by account 0 to `server`.
    fn score(&mut self, time: Timestamp, server: u32) -> f32 {
        self.model.explain(&rows(&mut self.around, vec![logon(time, 0, server)]), 0).score
    }
}

#[test]
fn a_new_server_becomes_a_habit_in_days_also_for_who_takes_over() {
    let mut site = Site::new();
    assert!((14..17).all(|day| site.score(at(day, 0), 1) > 3.0));
    let pieces = std::mem::take(&mut site.around).take_changed();
    pieces.iter().for_each(|piece| site.around.restore(piece).unwrap());
    site.score(at(17, 0), 1);
    assert!(site.score(at(18, 0), 1) < 0.5);
    assert!(site.score(at(18, 60), 2) > 3.0, "it excuses no other server");
    assert!(site.score(at(60, 0), 1) > 3.0, "and is forgotten");
}

#[test]
fn a_weekend_of_logons_makes_no_habit_and_nor_do_weeks_at_risk() {
    let mut site = Site::new();
    assert!((0..3_600).all(|minute| site.score(at(14, minute * 60), 1) > 3.0));
    let mut site = Site::new();
    for day in 14..28 {
        site.score(at(day, 0), day);
        site.score(at(day, 100), day + 100);
        assert!(site.score(at(day, 200), 1) > 3.0, "{day}");
    }
}

#[test]
fn a_flood_of_values_is_bounded_and_drives_out_no_habit() {
    let mut habits = Habits::default();
    let days = [0, 1, 2, 3].map(|day| habits.observe(&[0, 7], at(day, 0), true));
    assert_eq!(days, [0, 0, 0, 0b10]);
    assert!((1..1_000).all(|value| habits.observe(&[value], at(4, 0), true) == 0));
    assert!(habits.sound());
    assert_eq!(habits.observe(&[7, 7], at(4, 0), false), 0b10);
}

#[test]
fn a_model_of_the_first_format_keeps_its_bytes_and_knows_no_habits() {
    let mut site = Site::new();
    let mut bytes = site.model.encode().unwrap();
    bytes[0] = 1;
    site.model = Users::decode(&bytes).unwrap();
    assert_eq!(site.model.encode().unwrap(), bytes);
    assert!((14..28).all(|day| site.score(at(day, 0), 1) > 3.0));
}
