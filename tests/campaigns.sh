#!/usr/bin/env bash
# Are generated campaigns found at the default budget, and is benign traffic left alone?
#
#   tests/campaigns.sh WATCHFIRE [SEEDS [OPTION...]]
#
#   WATCHFIRE  the built command
#   SEEDS      how many seeds: 10 when absent
#   OPTION     for `watchfire generate`, such as --hosts 600 --users 400 --rate 30
#
# For each seed: ten hours of traffic with one campaign of each kind, learnt while watched, and the
# same hours without any. Found means a finding of a fitting class names an actor of the campaign.
# Everything else that is found is false.
set -euo pipefail
watchfire=$(realpath "$1")
seeds=${2:-10}
options=("${@:3}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

kinds=(scan brute-force beacon dns-tunnel exfiltration lateral-movement insider)
declare -A class=(
    [scan]='Network Scan'
    [brute-force]='Brute Force'
    [beacon]='Command and Control'
    [dns-tunnel]='DNS Tunneling'
    [exfiltration]='Exfiltration'
    [lateral-movement]='Lateral Movement'
    [insider]='Insider Misuse|Exfiltration'
)

# Titles of the findings in seed $1 with the campaigns $2..., one a line: "Network Scan: 10.0.0.1"
titles() {
    "$watchfire" generate --out logs --seed "$1" "${options[@]}" "${@:2}" >/dev/null
    "$watchfire" detect logs --no-state --quiet --out found.ndjson >/dev/null
    { grep -o '"title":"[^"]*: [^"]*"' found.ndjson || true; } | cut -d'"' -f4 | sort -u
    rm -rf logs found.ndjson
}

actors() { # of the campaigns of kind $1, or of all, one a line
    awk -F, -v kind="$1" 'NR > 1 && (!kind || $2 == kind) { gsub(/[;| ]/, "\n", $4); print $4 }' \
        logs.labels.csv
}

campaigns=()
for kind in "${kinds[@]}"; do campaigns+=(--campaign "$kind"); done
declare -A found
false=() quiet=()
for seed in $(seq 1 "$seeds"); do
    titles "$seed" "${campaigns[@]}" >titles.txt
    for kind in "${kinds[@]}"; do
        actors "$kind" | sed 's/.*/: &$/' | grep -f - titles.txt >seen.txt || true
        if grep -qE "^(${class[$kind]}): " seen.txt; then
            found[$kind]=$((${found[$kind]:-0} + 1))
        fi
    done
    false+=("$(actors '' | sed 's/.*/: &$/' | grep -cvf - titles.txt || true)")
    quiet+=("$(titles "$seed" | wc -l)")
done
for kind in "${kinds[@]}"; do echo "$kind: found ${found[$kind]:-0} of $seeds"; done
echo "false (class, entity) pairs a seed: ${false[*]}; without a campaign: ${quiet[*]}"
