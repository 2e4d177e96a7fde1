//! Groups accounts with similar behaviour into peer groups. Uses k-means (Lloyd 1982) with
//! k-means++ seeding (Arthur and Vassilvitskii 2007) on the square roots of their value
//! frequencies.
//!
//! Values are hashed into a fixed number of buckets, which bounds the work for any input.

use super::profile::Profile;
use domain::entropy::{Rng, mix64};

/// Number of hash buckets: enough that two frequent values rarely collide.
const BUCKETS: usize = 128;

/// Maximum number of groups. With more, the groups degenerate into individuals.
const MAX_GROUPS: usize = 12;

/// Maximum number of iterations. A few thousand accounts converge sooner.
const MAX_ITERATIONS: usize = 20;

type Point = [f32; BUCKETS];

/// Returns the square roots of the value frequencies per bucket, weighting all columns equally.
fn point(profile: &Profile) -> Point {
    let mut point = [0.0f32; BUCKETS];
    for (number, counts) in profile.kinds.iter().chain([&profile.tokens]).enumerate() {
        for (value, count) in counts.iter() {
            let bucket = mix64(value ^ mix64(number as u64)) as usize % BUCKETS;
            point[bucket] += count as f32 / counts.total as f32;
        }
    }
    point.map(f32::sqrt)
}

fn distance(a: &Point, b: &Point) -> f32 {
    a.iter().zip(b).map(|(x, y)| (x - y) * (x - y)).sum()
}

/// Returns the nearest centre and its squared distance. Ties go to the first.
fn nearest(point: &Point, centres: &[Point]) -> (usize, f32) {
    let mut best = (0, f32::INFINITY);
    for (i, centre) in centres.iter().enumerate() {
        let d = distance(point, centre);
        if d < best.1 {
            best = (i, d);
        }
    }
    best
}

/// Picks each centre with probability proportional to its squared distance from earlier ones.
fn initial_centres(points: &[Point], count: usize, rng: &mut Rng) -> Vec<Point> {
    let mut centres = vec![points[rng.below(points.len())]];
    while centres.len() < count {
        let distances: Vec<f64> =
            points.iter().map(|p| f64::from(nearest(p, &centres).1)).collect();
        let total: f64 = distances.iter().sum();
        if total <= 0.0 {
            break;
        }
        let mut left = rng.range(0.0, total);
        let drawn = distances.iter().position(|d| {
            left -= d;
            left < 0.0
        });
        centres.push(points[drawn.unwrap_or(points.len() - 1)]);
    }
    centres
}

/// Returns each account's group, numbered from 0 and deterministic for a given seed.
pub fn assign(accounts: &[Profile], seed: u64) -> Vec<u16> {
    let points: Vec<Point> = accounts.iter().map(point).collect();
    if points.is_empty() {
        return Vec::new();
    }
    let group_count = ((points.len() as f64 / 2.0).sqrt() as usize).clamp(1, MAX_GROUPS);
    let mut centres = initial_centres(&points, group_count, &mut Rng::fork(seed, "users/groups"));
    let mut groups = vec![0; points.len()];
    for _ in 0..MAX_ITERATIONS {
        let next: Vec<usize> = points.iter().map(|p| nearest(p, &centres).0).collect();
        let converged = next == groups;
        groups = next;
        if converged {
            break;
        }
        for (number, centre) in centres.iter_mut().enumerate() {
            let own = || points.iter().zip(&groups).filter(|(_, g)| **g == number).map(|(p, _)| p);
            let size = own().count();
            if size > 0 {
                *centre = [0.0; BUCKETS];
                own().for_each(|p| centre.iter_mut().zip(p).for_each(|(c, x)| *c += x));
                centre.iter_mut().for_each(|c| *c /= size as f32);
            }
        }
    }
    groups.into_iter().map(|g| g as u16).collect()
}
