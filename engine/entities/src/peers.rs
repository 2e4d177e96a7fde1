//! Peer groups and their baselines. Hosts form one group. Service accounts form another, and the
//! other accounts are clustered by their activity.

use crate::features::Kind;
use crate::level::{Level, SCALE};
use crate::profile::{DEFAULT_GROUP, Levels, Profile, SERVICE_GROUP};
use domain::EntityId;
use fitting::Centroids;
use ndarray::Array2;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The fewest accounts in a cluster, below which they are compared with all other people.
const MIN_CLUSTER: usize = 10;

const MAX_CLUSTERS: usize = 8;

/// The most accounts on which the clusters are fitted.
const MAX_CLUSTERED: usize = 2_048;

/// An account that is active in this many hours of the day is no person.
const SERVICE_HOURS: u32 = 23;

/// Returns whether the name is that of a system account, or marks a service account.
pub(crate) fn is_service_account(name: &str) -> bool {
    const SYSTEM: [&str; 8] = [
        "root",
        "system",
        "local service",
        "network service",
        "daemon",
        "nobody",
        "www-data",
        "postgres",
    ];
    const PREFIXES: [&str; 6] = ["svc", "sa-", "sa_", "systemd-", "dwm-", "umfd-"];

    // Drop the domain of `CORP\name`. Windows machine accounts end in `$`.
    let name = name.rsplit('\\').next().unwrap_or(name).to_ascii_lowercase();
    name.ends_with('$')
        || SYSTEM.contains(&name.as_str())
        || PREFIXES.iter().any(|prefix| name.starts_with(prefix))
}

/// Returns an account's coordinates for clustering: 0.5 or 0 for each hour of the day, by whether
/// it is usually active then, followed by the natural logarithms of its peaks.
fn point(profile: &Profile) -> Vec<f32> {
    let hours = (0..24).map(|hour| (profile.usual_hours >> hour & 1) as f32 / 2.0);
    let peaks = &profile.own.as_flattened()[..Kind::Account.width()];
    hours.chain(peaks.iter().map(|level| f32::from(*level) / SCALE)).collect()
}

/// Returns the k-means cluster of each point. The clusters are fitted on the first points only.
fn cluster_points(points: &[Vec<f32>], seed: u64) -> Vec<usize> {
    let shape = (points.len().min(MAX_CLUSTERED), points.first().map_or(0, Vec::len));
    let rows = Array2::from_shape_fn(shape, |(row, column)| points[row][column]);
    let count = (points.len() / (2 * MIN_CLUSTER)).clamp(1, MAX_CLUSTERS);

    let centroids = Centroids::fit(rows.view(), count, seed);
    points.iter().map(|point| centroids.cluster_of(point)).collect()
}

/// Returns the peer group of each account that is not already a service account.
pub(crate) fn cluster_accounts<'a>(
    profiles: impl Iterator<Item = (EntityId, &'a Profile)>,
    seed: u64,
) -> Vec<(EntityId, u8)> {
    let accounts = profiles
        .filter(|(_, profile)| profile.kind == Kind::Account && profile.group != SERVICE_GROUP);
    let (services, mut people): (Vec<_>, Vec<_>) =
        accounts.partition(|(_, profile)| profile.usual_hours.count_ones() >= SERVICE_HOURS);
    // IDs are hashes, so the first points are a sample that does not depend on the order of
    // arrival.
    people.sort_by_key(|(id, _)| *id);

    let points: Vec<Vec<f32>> = people.iter().map(|(_, profile)| point(profile)).collect();
    let clusters = cluster_points(&points, seed);
    let mut sizes = [0; MAX_CLUSTERS];
    for &cluster in &clusters {
        sizes[cluster] += 1;
    }

    // The groups of clusters are numbered after the two fixed groups.
    let group = |cluster: usize| match sizes[cluster] {
        MIN_CLUSTER.. => SERVICE_GROUP + 1 + cluster as u8,
        _ => DEFAULT_GROUP,
    };
    let people = people.iter().map(|(id, _)| *id).zip(clusters.into_iter().map(group));
    people.chain(services.iter().map(|(id, _)| (*id, SERVICE_GROUP))).collect()
}

/// Returns the 90th percentile of each column among `members`, rounded down to a member.
fn ninetieth_percentile(kind: Kind, members: &[Levels]) -> Levels {
    let rank = (members.len() - 1) * 9 / 10;
    let mut levels = Levels::default();
    let mut column = Vec::<Level>::new();

    for (index, level) in levels.as_flattened_mut()[..kind.width()].iter_mut().enumerate() {
        column.clear();
        column.extend(members.iter().map(|member| member.as_flattened()[index]));
        let (_, selected, _) = column.select_nth_unstable(rank);
        *level = *selected;
    }
    levels
}

/// For each peer group, the levels that nine in ten of its members have not exceeded.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct PeerBaselines(BTreeMap<(Kind, u8), Levels>);

impl PeerBaselines {
    /// Computes each group's baseline from the highest levels that its members have reached.
    pub(crate) fn measure<'a>(profiles: impl Iterator<Item = &'a Profile>) -> Self {
        let mut groups: BTreeMap<(Kind, u8), Vec<Levels>> = BTreeMap::new();
        for profile in profiles {
            let greatest = profile.greatest();
            groups.entry((profile.kind, profile.group)).or_default().push(greatest);
            // Members of a cluster also count for the default group, which stands for all people.
            if profile.group > SERVICE_GROUP {
                groups.entry((profile.kind, DEFAULT_GROUP)).or_default().push(greatest);
            }
        }

        // A lone member would be its own baseline, so an attacker would excuse itself. With two or
        // more, the percentile rounds down and leaves the greatest member out.
        groups.retain(|_, members| members.len() > 1);
        let baselines = groups
            .into_iter()
            .map(|((kind, group), members)| ((kind, group), ninetieth_percentile(kind, &members)));
        Self(baselines.collect())
    }

    /// Adds the groups of `other` that are missing, and raises the others to its levels. This keeps
    /// the baselines that a site has inherited as a floor under those that it measures.
    pub(crate) fn raise(&mut self, other: &Self) {
        for (group, levels) in &other.0 {
            crate::profile::raise(self.0.entry(*group).or_default(), levels);
        }
    }

    /// Returns whether the profile has any peers.
    pub(crate) fn covers(&self, profile: &Profile) -> bool {
        self.0.contains_key(&(profile.kind, profile.group))
    }

    /// Returns the baseline of the profile's group, or zeros if the group has none.
    pub(crate) fn of(&self, profile: &Profile) -> &Levels {
        const NONE: Levels = [[0; 2]; crate::features::MAX_FEATURES];
        self.0.get(&(profile.kind, profile.group)).unwrap_or(&NONE)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::entropy::mix64;

    #[test]
    fn accounts_are_grouped_by_their_hours_and_services_stay_apart() {
        let account = |n: u64| {
            let mut profile = Profile::new(Kind::Account, 0, DEFAULT_GROUP);
            profile.usual_hours = [0x3_ff00, 0xf0_003f, 0xff_ffff][(n / 20) as usize];
            (EntityId(mix64(n)), profile)
        };
        let accounts: Vec<_> = (0..42).map(account).collect();
        let cluster = || cluster_accounts(accounts.iter().map(|(id, it)| (*id, it)), 7);
        let groups: BTreeMap<_, _> = cluster().into_iter().collect();
        let groups: Vec<u8> = accounts.iter().map(|(id, _)| groups[id]).collect();
        assert_eq!(groups.chunk_by(u8::eq).map(<[u8]>::len).collect::<Vec<_>>(), [20, 20, 2]);
        assert_eq!(groups[41], SERVICE_GROUP);
        assert_eq!(cluster(), cluster());
    }

    #[test]
    fn service_accounts_are_recognized_by_name() {
        assert!(
            ["root", "NT AUTHORITY\\SYSTEM", "WS01$", "svc_backup"].map(is_service_account)
                == [true; 4]
        );
        assert!(["sam", "rootes"].map(is_service_account) == [false; 2]);
    }
}
