//! A month of connections in which an organization changes and is attacked twice.

use super::{Campaign, Error, RecordBody, Scenario, Traffic, TrafficRecord};
use domain::Timestamp;
use domain::entropy::Rng;
use std::net::IpAddr;

/// Monday, 2 March 2026.
pub const START: Timestamp = Timestamp::from_micros(1_772_409_600_000_000);

/// Length of the month, in days.
pub const DAYS: u32 = 30;

const DAY: f64 = 86_400.0;

/// The 1-based days on which each change or attack starts.
const SECOND_OFFICE_DAY: u32 = 8;
const NEW_APPLICATION_DAY: u32 = 15;
const ATTACKS: [(u32, &str); 2] = [(11, "scan"), (25, "exfiltration")];

/// Describes the change or attack that starts on `day`, if any.
pub fn describe_day(day: u32) -> Option<String> {
    match day {
        SECOND_OFFICE_DAY => Some("second office opens behind a slow link".into()),
        NEW_APPLICATION_DAY => Some("new application deployed".into()),
        _ => {
            let (_, kind) = ATTACKS.iter().find(|(start, _)| *start == day)?;
            Some(format!("attack: {kind}"))
        }
    }
}

/// Returns the start of a 1-based day.
pub fn day_start(day: u32) -> Timestamp {
    START.plus_secs(f64::from(day - 1) * DAY)
}

/// Returns all connections in time order. Attack records are labelled with their campaign.
pub fn connections(seed: u64) -> Result<impl Iterator<Item = TrafficRecord>, Error> {
    // An attack starts at 10:00, which is 14 hours before its day ends.
    let attack = |(day, kind): &(u32, &str)| format!("{kind}:start={}h", day * 24 - 14).parse();
    let attacks = ATTACKS.iter().map(attack).collect::<Result<_, _>>()?;

    let mut first = office(seed, 1, attacks)?.peekable();
    // The inverted seed gives the second office different traffic.
    let mut second =
        office(!seed, SECOND_OFFICE_DAY, Vec::new())?.filter_map(to_second_office).peekable();
    let both = std::iter::from_fn(move || {
        let next = first.peek()?.time;
        second.next_if(|record| record.time < next).or_else(|| first.next())
    });

    let mut rng = Rng::fork(seed, "application");
    Ok(both.map(move |record| with_application(record, &mut rng)))
}

/// Returns the connections of one office from `first_day` to the end of the month.
fn office(
    seed: u64,
    first_day: u32,
    campaigns: Vec<Campaign>,
) -> Result<impl Iterator<Item = TrafficRecord>, Error> {
    let scenario = Scenario {
        seed,
        start: day_start(first_day),
        duration: f64::from(DAYS + 1 - first_day) * DAY,
        campaigns,
        hosts: 36,
        users: 18,
        rate: 3.0,
        changes: false,
        ..Scenario::default()
    };
    Ok(Traffic::new(&scenario)?.filter(|record| matches!(record.body, RecordBody::Conn(_))))
}

/// Returns the last two octets of an internal address outside the server subnet.
fn workstation_octets(address: IpAddr) -> Option<[u8; 2]> {
    let IpAddr::V4(address) = address else { return None };
    let [10, _, network @ 1..=255, host] = address.octets() else { return None };
    Some([network, host])
}

/// Moves a record to the second office, which has its own workstations and uses the first office's
/// servers.
fn to_second_office(mut record: TrafficRecord) -> Option<TrafficRecord> {
    let RecordBody::Conn(conn) = &mut record.body else { return None };
    let [network, host] = workstation_octets(conn.id.orig)?;
    conn.id.orig = [10, 30, network, host].into();
    // The slow link stretches every connection.
    conn.duration = conn.duration.map(|seconds| seconds * 1.5 + 0.18);
    Some(record)
}

/// Turns some workstation web traffic into uploads to the new application server.
fn with_application(mut record: TrafficRecord, rng: &mut Rng) -> TrafficRecord {
    if let RecordBody::Conn(conn) = &mut record.body
        && record.time >= day_start(NEW_APPLICATION_DAY)
        && record.campaign.is_none()
        && conn.id.resp_port == 443
        && workstation_octets(conn.id.orig).is_some()
        && rng.chance(0.15)
    {
        conn.id.resp = [10, 20, 0, 120].into();
        conn.id.resp_port = 873;
        conn.service = Some("rsync");
        // Swapping the directions turns a download into an upload.
        std::mem::swap(&mut conn.orig_bytes, &mut conn.resp_bytes);
        std::mem::swap(&mut conn.orig_ip_bytes, &mut conn.resp_ip_bytes);
        std::mem::swap(&mut conn.orig_packets, &mut conn.resp_packets);
    }
    record
}
