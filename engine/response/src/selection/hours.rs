//! Allocates limited analyst hours across incidents (a multiple-choice knapsack problem).

/// Bisection steps for the price of an hour, enough to reach floating-point precision.
const BISECTION_STEPS: usize = 60;

/// One possible response to an incident.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct ResponseOption {
    /// The response's value, as computed by [`super::rank`].
    pub value: f64,
    /// Analyst hours required.
    pub hours: f64,
}

/// Selects one option index per incident, aiming to maximize the total value within `hours`. `None`
/// means no response.
///
/// Uses Lagrangian relaxation: each incident chooses independently at a common price per hour.
/// Leftover hours then go to the changes with the greatest gain.
pub fn allocate_hours(incidents: &[Vec<ResponseOption>], hours: f64) -> Vec<Option<usize>> {
    let mut chosen = at_price(incidents, 0.0);
    if hours_used(incidents, &chosen) > hours {
        // Find an upper bound on the price, at which the selected options fit the budget.
        let (mut low, mut high) = (0.0, 1.0);
        while hours_used(incidents, &at_price(incidents, high)) > hours && high < f64::MAX / 2.0 {
            high *= 2.0;
        }
        for _ in 0..BISECTION_STEPS {
            let middle = (low + high) / 2.0;
            if hours_used(incidents, &at_price(incidents, middle)) > hours {
                low = middle;
            } else {
                high = middle;
            }
        }
        chosen = at_price(incidents, high);
    }
    while let Some((incident, option)) = best_change(incidents, &chosen, hours) {
        chosen[incident] = Some(option);
    }
    chosen
}

/// Returns the selected option, or a zero option for `None`.
fn selected(options: &[ResponseOption], option: Option<usize>) -> ResponseOption {
    option
        .and_then(|option| options.get(option))
        .copied()
        .unwrap_or(ResponseOption { value: 0.0, hours: 0.0 })
}

fn hours_used(incidents: &[Vec<ResponseOption>], chosen: &[Option<usize>]) -> f64 {
    incidents.iter().zip(chosen).map(|(options, chosen)| selected(options, *chosen).hours).sum()
}

/// Returns the best option for each incident at the given price per hour.
fn at_price(incidents: &[Vec<ResponseOption>], price: f64) -> Vec<Option<usize>> {
    let best = |options: &Vec<ResponseOption>| {
        let worth = |option: &ResponseOption| option.value - price * option.hours;
        let all = options.iter().enumerate().map(|(n, option)| (worth(option), n));
        let best = all.filter(|(worth, _)| *worth > 0.0).max_by(|(a, n), (b, m)| {
            // Ties go to the first option.
            a.total_cmp(b).then(m.cmp(n))
        });
        best.map(|(_, n)| n)
    };
    incidents.iter().map(best).collect()
}

/// Returns the single change with the greatest gain that fits the remaining hours.
fn best_change(
    incidents: &[Vec<ResponseOption>],
    chosen: &[Option<usize>],
    hours: f64,
) -> Option<(usize, usize)> {
    let left = hours - hours_used(incidents, chosen);
    let mut best = (0.0, None);
    for (incident, options) in incidents.iter().enumerate() {
        let current = selected(options, chosen[incident]);
        for (n, other) in options.iter().enumerate() {
            let gain = other.value - current.value;
            if other.hours - current.hours <= left && gain > best.0 {
                best = (gain, Some((incident, n)));
            }
        }
    }
    best.1
}
