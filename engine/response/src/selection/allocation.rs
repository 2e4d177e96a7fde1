//! Allocates limited analyst hours to the responses to several findings.
//!
//! This is a multiple-choice knapsack problem. It is solved exactly by dynamic programming, on
//! hours that are rounded up to a grid.

/// The number of steps into which the available hours are divided. It has many divisors, so that
/// usual fractions of usual shifts lie on the grid.
const STEPS: usize = 5_040;

/// One possible response to a finding.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ResponseOption {
    /// The expected benefit. An option without any is never chosen.
    pub value: f64,
    /// The analyst hours that it needs.
    pub hours: f64,
}

/// Chooses at most one option per finding, so that the total value is greatest within `hours`.
/// Returns the index of each chosen option.
pub fn allocate(findings: &[Vec<ResponseOption>], hours: f64) -> Vec<Option<usize>> {
    let steps = |option: &ResponseOption| {
        if option.hours > 0.0 {
            // The margin absorbs the rounding error of the division.
            (option.hours / hours * STEPS as f64 - 1e-9).ceil().max(1.0) as usize
        } else {
            0
        }
    };

    // `best[budget]` is the greatest value of the findings so far within that many steps.
    // `choices[finding][budget]` is the option with which that finding achieved it.
    let mut best = vec![0.0; STEPS + 1];
    let mut choices = Vec::with_capacity(findings.len());
    for options in findings {
        let before = best.clone();
        let mut chosen = vec![None; STEPS + 1];
        for (index, option) in options.iter().enumerate() {
            let needed = steps(option);
            for budget in needed..=STEPS {
                let value = before[budget - needed] + option.value;
                if value > best[budget] {
                    best[budget] = value;
                    chosen[budget] = Some(index);
                }
            }
        }
        choices.push(chosen);
    }

    // Trace the choices back from the full budget.
    let mut left = STEPS;
    let mut allocation = vec![None; findings.len()];
    for (finding, options) in findings.iter().enumerate().rev() {
        allocation[finding] = choices[finding][left];
        left -= allocation[finding].map_or(0, |index| steps(&options[index]));
    }
    allocation
}

#[cfg(test)]
mod tests {
    use super::*;
    use domain::entropy::Rng;

    fn best_by_enumeration(findings: &[Vec<ResponseOption>], hours: f64) -> f64 {
        let Some((options, rest)) = findings.split_first() else { return 0.0 };
        let affordable = options.iter().filter(|option| option.hours <= hours);
        let with = affordable.map(|it| it.value + best_by_enumeration(rest, hours - it.hours));
        with.fold(best_by_enumeration(rest, hours), f64::max)
    }

    #[test]
    fn allocation_matches_exhaustive_search() {
        let mut rng = Rng::new(1);
        for hours in [0.0, 0.5, 1.0, 2.0, 3.0, 4.0, 6.0].repeat(5) {
            let mut option = |_| ResponseOption {
                value: rng.unit() - 0.2,
                hours: (rng.unit() * 9.0).floor() / 4.0,
            };
            let findings: Vec<Vec<_>> = (0..5).map(|_| (0..3).map(&mut option).collect()).collect();
            let chosen = allocate(&findings, hours).into_iter().zip(&findings);
            let chosen: Vec<_> = chosen.filter_map(|(index, all)| Some(all[index?])).collect();
            assert!(chosen.iter().map(|it| it.hours).sum::<f64>() <= hours);
            let value: f64 = chosen.iter().map(|it| it.value).sum();
            assert!((value - best_by_enumeration(&findings, hours)).abs() < 1e-9, "{findings:?}");
        }
    }
}
