//! The built-in experiments, which can be run as they are or used as templates.

/// The name and TOML text of each file in `simulations/experiments/`.
pub const EXPERIMENTS: &[(&str, &str)] = &[
    ("broken-models", include_str!("../experiments/broken-models.toml")),
    ("clock-step", include_str!("../experiments/clock-step.toml")),
    ("cut-off-region", include_str!("../experiments/cut-off-region.toml")),
    ("cut-off-response", include_str!("../experiments/cut-off-response.toml")),
    ("damaged-logs", include_str!("../experiments/damaged-logs.toml")),
    ("explore", include_str!("../experiments/explore.toml")),
    ("explore-in-process", include_str!("../experiments/explore-in-process.toml")),
    ("failing-disk", include_str!("../experiments/failing-disk.toml")),
    ("flapping-link", include_str!("../experiments/flapping-link.toml")),
    ("forgetful-firewall", include_str!("../experiments/forgetful-firewall.toml")),
    ("full-disk", include_str!("../experiments/full-disk.toml")),
    ("leader-loss", include_str!("../experiments/leader-loss.toml")),
    ("learned-detectors-down", include_str!("../experiments/learned-detectors-down.toml")),
    ("lossy-ocean", include_str!("../experiments/lossy-ocean.toml")),
    ("lost-disk", include_str!("../experiments/lost-disk.toml")),
    ("maintenance", include_str!("../experiments/maintenance.toml")),
    ("narrow-link", include_str!("../experiments/narrow-link.toml")),
    ("noise", include_str!("../experiments/noise.toml")),
    ("one-way-cut", include_str!("../experiments/one-way-cut.toml")),
    ("overload", include_str!("../experiments/overload.toml")),
    ("paused-leader", include_str!("../experiments/paused-leader.toml")),
    ("power-cut-of-every-node", include_str!("../experiments/power-cut-of-every-node.toml")),
    ("power-cuts", include_str!("../experiments/power-cuts.toml")),
    ("region-loss-during-rollout", include_str!("../experiments/region-loss-during-rollout.toml")),
    ("removed-node-returns", include_str!("../experiments/removed-node-returns.toml")),
    ("responses", include_str!("../experiments/responses.toml")),
    ("rolling-upgrade", include_str!("../experiments/rolling-upgrade.toml")),
    ("slow-disk", include_str!("../experiments/slow-disk.toml")),
    ("small-machines", include_str!("../experiments/small-machines.toml")),
    ("split-region", include_str!("../experiments/split-region.toml")),
    ("split-triage", include_str!("../experiments/split-triage.toml")),
    ("strangers", include_str!("../experiments/strangers.toml")),
    ("thirty-nodes", include_str!("../experiments/thirty-nodes.toml")),
    ("three-datacenters", include_str!("../experiments/three-datacenters.toml")),
    ("whole-node", include_str!("../experiments/whole-node.toml")),
];

pub fn find(name: &str) -> Option<&'static str> {
    EXPERIMENTS.iter().find(|(known, _)| *known == name).map(|(_, text)| *text)
}
