//! Findings, which aggregate the verdicts for one entity, class and hour.

use crate::entity::Entity;
use crate::{DetectorKind, Severity, Text, Timestamp};
use derive_more::Display;
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use strum::{IntoStaticStr, VariantArray};
use utoipa::ToSchema;

/// The kind of attack that a finding reports, with its typical ATT&CK technique or tactic.
#[derive(
    Clone,
    Copy,
    Debug,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Serialize,
    Deserialize,
    ToSchema,
    IntoStaticStr,
    VariantArray,
)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum FindingClass {
    /// Probing many ports or hosts (T1046).
    Scan,
    /// Credential guessing (T1110).
    BruteForce,
    /// Beaconing to a C2 server (T1071).
    CommandAndControl,
    /// Lookups of algorithmically generated domains (T1568.002).
    DomainGeneration,
    /// Data tunneled through DNS (T1071.004).
    DnsTunnel,
    /// Large outbound transfers (T1048).
    Exfiltration,
    /// One account or host accessing many hosts (T1021).
    LateralMovement,
    /// An account deviating from its baseline (T1078).
    InsiderMisuse,
    /// A third-party alert, or a rule without a more specific class.
    Signature,
    /// Activity that the voters flag as anomalous and that no rule classifies.
    Anomaly,
    /// Entry through mail, websites or exposed services (TA0001).
    InitialAccess,
    /// Execution of malicious code (TA0002).
    Execution,
    /// Persistence through services, tasks, accounts or keys (TA0003).
    Persistence,
    /// Gaining higher privileges (TA0004).
    PrivilegeEscalation,
    /// Hiding activity or disabling defenses (TA0005).
    DefenceEvasion,
    /// Theft of passwords, hashes and tickets (TA0006). Guessing them is [`Self::BruteForce`].
    CredentialTheft,
    /// Host or directory enumeration (TA0007). Network enumeration is [`Self::Scan`].
    Discovery,
    /// Gathering data for exfiltration (TA0009).
    Collection,
    /// Destroying or encrypting data, or inhibiting recovery (TA0040).
    Impact,
}

/// The prefix of a target that is an account to which an attacker logged on.
pub const ACCOUNT_PREFIX: &str = "account ";

/// The ATT&CK techniques of each host tactic, without sub-techniques. A technique with several
/// tactics is listed under its primary one. Reconnaissance counts as discovery, and resource
/// development as initial access, because logs show it only when the resource is used.
const TACTICS: &[(FindingClass, &[u16])] = &[
    (
        FindingClass::InitialAccess,
        &[
            1091, 1133, 1189, 1190, 1195, 1199, 1200, 1566, 1583, 1584, 1585, 1586, 1587, 1588,
            1598, 1608, 1650, 1669,
        ],
    ),
    (
        FindingClass::Execution,
        &[
            1047, 1059, 1072, 1106, 1129, 1203, 1204, 1559, 1569, 1609, 1610, 1648, 1651, 1674,
            1675, 1677,
        ],
    ),
    (
        FindingClass::Persistence,
        &[
            1037, 1053, 1098, 1136, 1137, 1176, 1197, 1205, 1505, 1525, 1542, 1543, 1546, 1547,
            1554, 1574, 1653, 1668, 1671,
        ],
    ),
    (FindingClass::PrivilegeEscalation, &[1055, 1068, 1134, 1484, 1548, 1611]),
    (
        FindingClass::DefenceEvasion,
        &[
            1006, 1014, 1027, 1036, 1070, 1112, 1127, 1140, 1202, 1207, 1211, 1216, 1218, 1220,
            1221, 1222, 1480, 1497, 1535, 1550, 1553, 1562, 1564, 1578, 1599, 1600, 1601, 1612,
            1620, 1622, 1647, 1656, 1666, 1672, 1678, 1679, 1685, 1686, 1688, 1689, 1690,
        ],
    ),
    (
        FindingClass::CredentialTheft,
        &[
            1003, 1040, 1056, 1111, 1187, 1212, 1528, 1539, 1552, 1555, 1556, 1557, 1558, 1606,
            1621, 1649,
        ],
    ),
    (
        FindingClass::Discovery,
        &[
            1007, 1010, 1012, 1016, 1018, 1033, 1049, 1057, 1069, 1082, 1083, 1087, 1120, 1124,
            1135, 1201, 1217, 1482, 1518, 1526, 1538, 1580, 1589, 1590, 1591, 1592, 1593, 1596,
            1597, 1613, 1614, 1615, 1619, 1652, 1654, 1673, 1680, 1681,
        ],
    ),
    (
        FindingClass::Collection,
        &[1005, 1025, 1039, 1074, 1113, 1114, 1115, 1119, 1123, 1125, 1185, 1213, 1530, 1560, 1602],
    ),
    (
        FindingClass::Impact,
        &[1485, 1486, 1489, 1490, 1491, 1495, 1496, 1498, 1499, 1529, 1531, 1561, 1565, 1657, 1667],
    ),
];

impl FindingClass {
    pub const ALL: [Self; 19] = crate::variants();

    /// Returns the stable short name.
    pub const fn name(self) -> &'static str {
        self.into_str()
    }

    pub const fn title(self) -> &'static str {
        match self {
            Self::Scan => "Network Scan",
            Self::BruteForce => "Brute Force",
            Self::CommandAndControl => "Command and Control",
            Self::DomainGeneration => "Domain Generation",
            Self::DnsTunnel => "DNS Tunneling",
            Self::Exfiltration => "Exfiltration",
            Self::LateralMovement => "Lateral Movement",
            Self::InsiderMisuse => "Insider Misuse",
            Self::Signature => "Signature Match",
            Self::Anomaly => "Anomalous Activity",
            Self::InitialAccess => "Initial Access",
            Self::Execution => "Execution",
            Self::Persistence => "Persistence",
            Self::PrivilegeEscalation => "Privilege Escalation",
            Self::DefenceEvasion => "Defense Evasion",
            Self::CredentialTheft => "Credential Access",
            Self::Discovery => "Discovery",
            Self::Collection => "Collection",
            Self::Impact => "Impact",
        }
    }

    /// Returns the name of a finding of this class that has `technique`.
    pub fn title_with(self, technique: Option<&str>) -> &'static str {
        if is_denial_of_service(technique) { "Denial of Service" } else { self.title() }
    }

    /// Returns the name of a finding that only the models made. They see that activity is
    /// unusual, and can only suggest its purpose.
    pub const fn hypothesis(self) -> &'static str {
        match self {
            Self::Scan => "Possible network scan",
            Self::BruteForce => "Possible password guessing",
            Self::CommandAndControl => "Possible command and control",
            Self::DomainGeneration => "Possible domain generation",
            Self::DnsTunnel => "Possible DNS tunneling",
            Self::Exfiltration => "Possible data exfiltration",
            Self::LateralMovement => "Possible lateral movement",
            Self::InsiderMisuse => "Possible account misuse",
            Self::Collection => "Possible data collection",
            Self::Execution => "Possible attacker's commands",
            _ => "Unusual volume of activity",
        }
    }

    /// Returns the ATT&CK technique to use if the evidence has none. Broad classes have none.
    pub const fn technique(self) -> Option<&'static str> {
        match self {
            Self::Scan => Some("T1046"),
            Self::BruteForce => Some("T1110"),
            Self::CommandAndControl => Some("T1071"),
            Self::DomainGeneration => Some("T1568.002"),
            Self::DnsTunnel => Some("T1071.004"),
            Self::Exfiltration => Some("T1048"),
            Self::LateralMovement => Some("T1021"),
            Self::InsiderMisuse => Some("T1078"),
            _ => None,
        }
    }

    /// Returns the class of an ATT&CK technique, if it has one.
    pub fn from_technique(technique: &str) -> Option<Self> {
        let base = technique.split('.').next().unwrap_or(technique);
        Some(match base {
            _ if technique == "T1071.004" => Self::DnsTunnel,
            _ if technique == "T1568.002" => Self::DomainGeneration,
            "T1046" | "T1594" | "T1595" => Self::Scan,
            "T1110" => Self::BruteForce,
            "T1071" | "T1571" | "T1573" | "T1568" | "T1095" | "T1105" | "T1090" | "T1102"
            | "T1104" | "T1132" | "T1572" | "T1219" | "T1659" | "T1001" | "T1008" | "T1092"
            | "T1665" => Self::CommandAndControl,
            "T1048" | "T1041" | "T1567" | "T1030" | "T1020" | "T1011" | "T1029" | "T1052"
            | "T1537" => Self::Exfiltration,
            "T1021" | "T1534" | "T1563" | "T1570" | "T1080" | "T1210" => Self::LateralMovement,
            "T1078" => Self::InsiderMisuse,
            _ => {
                let number = base.strip_prefix('T')?.parse::<u16>().ok()?;
                let (class, _) = TACTICS.iter().find(|(_, numbers)| numbers.contains(&number))?;
                *class
            }
        })
    }

    /// Returns whether the class describes activity on a host, as reported by that host's logs.
    pub fn is_on_host(self) -> bool {
        TACTICS.iter().any(|(class, _)| *class == self)
    }
}

/// Returns whether `technique` is ATT&CK's Network Denial of Service or a sub-technique of it.
fn is_denial_of_service(technique: Option<&str>) -> bool {
    technique.is_some_and(|id| id.starts_with("T1498"))
}

/// A finding's ID: a hash of its entity, class and event-time hour, and so stable across replays.
///
/// Human-readable formats use 32 hex digits, because most JSON parsers lose precision on 128-bit
/// numbers. Binary formats use the integer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Display, derive_more::Debug)]
#[display("{_0:032x}")]
#[debug("FindingId({})", self)]
pub struct FindingId(pub u128);

impl Serialize for FindingId {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            serializer.collect_str(self)
        } else {
            serializer.serialize_u128(self.0)
        }
    }
}

impl<'de> Deserialize<'de> for FindingId {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            let hex = <std::borrow::Cow<'de, str>>::deserialize(deserializer)?;
            hex.parse().map_err(serde::de::Error::custom)
        } else {
            u128::deserialize(deserializer).map(Self)
        }
    }
}

impl FindingId {
    pub fn new(entity: &Entity, class: FindingClass, hour: i64) -> Self {
        // The input is short, so hashing it in one call is several times faster than incrementally.
        let kind = entity.kind().as_bytes();
        let class_and_hour = [class.name().as_bytes(), &hour.to_le_bytes()].concat();
        let bytes = entity.with_text(|text| [kind, text.as_bytes(), &class_and_hour].join(&0));

        let mut id = [0u8; 16];
        id.copy_from_slice(&blake3::hash(&bytes).as_bytes()[..16]);
        Self(u128::from_le_bytes(id))
    }
}

impl std::str::FromStr for FindingId {
    type Err = std::num::ParseIntError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        u128::from_str_radix(text, 16).map(Self)
    }
}

/// A bounded set of indicators with their counts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Indicators {
    /// The count of each stored indicator.
    #[serde(rename = "kept")]
    pub counts: BTreeMap<Text, u64>,
    /// Occurrences of indicators that did not fit.
    #[serde(rename = "turned_away")]
    pub overflow: u64,
}

impl Indicators {
    pub fn add(&mut self, indicator: &str, count: u64) {
        self.add_within(crate::limits::MAX_FINDING_INDICATORS, indicator, count);
    }

    /// Adds `count` occurrences of `indicator`, storing at most `limit` distinct indicators.
    pub fn add_within(&mut self, limit: usize, indicator: &str, count: u64) {
        if let Some(known) = self.counts.get_mut(indicator) {
            *known += count;
        } else if self.counts.len() < limit {
            self.counts.insert(indicator.into(), count);
        } else {
            self.overflow += count;
        }
    }

    /// Returns the stored indicators, most frequent first, with ties ordered by name.
    pub fn top(&self) -> Vec<(&Text, u64)> {
        let mut all: Vec<_> = self.counts.iter().map(|(name, &count)| (name, count)).collect();
        all.sort_by_key(|&(name, count)| (Reverse(count), name));
        all
    }
}

/// The aggregate of all flagged verdicts for one entity, class and hour.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Finding {
    pub id: FindingId,
    pub entity: Entity,
    pub class: FindingClass,
    /// The ATT&CK technique from the evidence or the class, if any.
    pub technique: Option<Text>,
    /// The highest severity among the verdicts.
    pub severity: Severity,
    /// The highest score among the verdicts.
    pub score: f32,
    pub first_seen: Timestamp,
    pub last_seen: Timestamp,
    /// The number of verdicts.
    pub count: u64,
    /// The other parties involved: peers with ports, accounts and names.
    pub targets: Indicators,
    /// Rules that matched, by title.
    pub rules: Indicators,
    /// The number of verdicts that each voter flagged.
    pub voters: BTreeMap<DetectorKind, u64>,
    /// The number of verdicts from which each voter was missing.
    pub missing: BTreeMap<DetectorKind, u64>,
    /// The ground-truth labels of the events, if the capture has them, and the mark of
    /// [untrusted](Self::is_untrusted) evidence.
    pub labels: Indicators,
}

/// The label of a finding with untrusted evidence. Every release stores a label unchanged.
const UNTRUSTED_LABEL: &str = "untrusted evidence";

impl Finding {
    /// Returns whether the finding rests at least in part on records that anyone could have
    /// written.
    pub fn is_untrusted(&self) -> bool {
        self.labels.counts.contains_key(UNTRUSTED_LABEL)
    }

    pub fn mark_untrusted(&mut self) {
        // Unlike `add`, this cannot be crowded out by the labels of events.
        self.labels.counts.entry(UNTRUSTED_LABEL.into()).or_insert(1);
    }

    /// Returns whether the window detectors flagged the entity.
    pub fn has_window_votes(&self) -> bool {
        DetectorKind::PER_WINDOW.iter().any(|kind| self.voters.contains_key(kind))
    }

    /// Returns whether a model suggested this finding's class, and no rule did.
    pub fn is_hypothesis(&self) -> bool {
        self.rules.counts.is_empty() && self.voters.keys().any(|kind| kind.suggests_class())
    }

    /// Returns whether this is a flood of a network or host.
    pub fn is_denial_of_service(&self) -> bool {
        is_denial_of_service(self.technique.as_deref())
    }

    /// Returns the name of the activity, such as `Network Scan` or `Possible data exfiltration`.
    pub fn name(&self) -> &'static str {
        let title = self.class.title_with(self.technique.as_deref());
        if self.is_hypothesis() { self.class.hypothesis() } else { title }
    }
}
