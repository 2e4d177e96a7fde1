//! Generated logs, and random queries over their values.

use crate::support::command::output;
use crate::support::queries::items;
use crate::support::scenarios::archive::search;
use domain::entropy::Rng;
use std::path::Path;

pub const LOGS: [&str; 2] = ["first", "second"];

const FIELDS: [&str; 13] = [
    "src_ip",
    "dst_ip",
    "dst_port",
    "user",
    "class",
    "log",
    "query",
    "server_name",
    "product",
    "proto",
    "conn_state",
    "EventID",
    "status",
];

pub fn generate(dir: &Path) {
    let formats = [["zeek-tsv", "auth", "windows"], ["zeek-json", "okta", "nginx"]];
    for (index, (name, formats)) in LOGS.iter().zip(formats).enumerate() {
        let formats = formats.map(|format| format!("--format {format}")).join(" ");
        let line = format!(
            "generate --out {name} --seed {index} --duration 1h --hosts 20 --rate 0.3 {formats}"
        );
        output(dir, &line.split(' ').collect::<Vec<_>>());
    }
}

pub fn count(dir: &Path, logs: &str) -> u64 {
    search(dir, "* | count", &[logs])["matched"].as_u64().unwrap()
}

/// Makes random queries from the values that the logs have.
pub struct Queries {
    pub rng: Rng,
    pub values: Vec<(&'static str, Vec<String>)>,
}

impl Queries {
    pub fn new(dir: &Path, seed: u64) -> Self {
        let values = FIELDS.map(|field| {
            let found = search(dir, &format!("{field}:* | top 12 {field}"), &LOGS);
            let values =
                items(&found["table"]["rows"]).map(|row| row[0][0].as_str().unwrap().into());
            (field, values.collect::<Vec<String>>())
        });
        assert!(values.iter().all(|it| !it.1.is_empty()), "{values:?}");
        Self { rng: Rng::new(seed), values: values.into() }
    }

    pub fn filter(&mut self, depth: usize) -> String {
        let index = self.rng.below(FIELDS.len());
        let at = self.rng.below(self.values[index].1.len());
        let (field, value) = (FIELDS[index], self.values[index].1[at].clone());
        match self.rng.below(if depth == 0 { 7 } else { 13 }) {
            0 | 1 => format!("{field}:{}", search::quote(&value.to_uppercase())),
            2 => format!("{field}:{}*", value.trim_end_matches(|c| c != '.' && c != 'e')),
            3 => search::quote(&value),
            4 => format!("host:10.20.{}.0/{}", self.rng.below(40), 18 + self.rng.below(7)),
            5 => format!("port:[{} TO {}}}", self.rng.below(100), 100 + self.rng.below(900)),
            6 => format!("orig_bytes:>{}", self.rng.below(3_000)),
            7 | 8 => format!("NOT {}", self.filter(depth - 1)),
            9 | 10 => format!("({} AND {})", self.filter(depth - 1), self.filter(depth - 1)),
            _ => format!("({} OR {})", self.filter(depth - 1), self.filter(depth - 1)),
        }
    }

    pub fn query(&mut self) -> String {
        let [first, second] = [(); 2].map(|()| FIELDS[self.rng.below(FIELDS.len())]);
        let filter = self.filter(3);
        match self.rng.below(7) {
            0 => format!("{filter} | count by {first}"),
            1 => format!("{filter} | rare 5 {first}, {second}"),
            2 => format!("{filter} | timeline 5m"),
            3 => format!("{filter} | timeline"),
            _ => filter,
        }
    }
}
