//! Who did it and to whom, as formats with fields of their own for each want it.

use cluster::replication::Record;
use detection::incidents::target_host;
use std::net::IpAddr;
use threat::entity::Entity;
use threat::{Host, Severity};

/// The parties of a finding. Texts are as logs have them.
#[derive(Debug, Default)]
pub struct Parties {
    /// The address that it is about.
    pub source_ip: Option<IpAddr>,
    /// The name of the host that it is about.
    pub source_host: Option<String>,
    /// The account that it is about.
    pub user: Option<String>,
    /// The address of a target.
    pub target_ip: Option<IpAddr>,
    /// The name of a target.
    pub target_host: Option<String>,
    /// Its port.
    pub port: Option<u16>,
}

impl Parties {
    /// Those of a record.
    pub fn of(record: &Record) -> Self {
        let mut all = Self::default();
        match &record.entity {
            Entity::Host(Host::Ip(ip)) => all.source_ip = Some(*ip),
            Entity::Host(Host::Name(name)) => all.source_host = Some(name.to_string()),
            Entity::User(name) => all.user = Some(name.to_string()),
            Entity::Source(_) => {}
        }
        if let Some((host, port)) = record.targets.iter().find_map(|target| target_host(target)) {
            match host {
                Host::Ip(ip) => all.target_ip = Some(ip),
                Host::Name(name) => all.target_host = Some(name.to_string()),
            }
            all.port = port;
        }
        all
    }
}

/// A severity from 1 to 10.
pub const fn of_ten(severity: Severity) -> u8 {
    match severity {
        Severity::Informational => 1,
        Severity::Low => 3,
        Severity::Medium => 5,
        Severity::High => 8,
        Severity::Critical => 10,
    }
}

/// What happened to a finding, in a word.
pub const fn activity(activity: pipeline::findings::Activity) -> &'static str {
    match activity {
        pipeline::findings::Activity::Create => "created",
        pipeline::findings::Activity::Update => "updated",
        pipeline::findings::Activity::Close => "closed",
    }
}

/// Texts in one.
pub fn joined(sample: &regions::threats::Sample) -> String {
    sample.iter().map(|text| &**text).collect::<Vec<_>>().join(", ")
}
