#!/bin/bash
# The prelude of every command of the manual, with the functions that `run` markers may call.

# shellcheck source=/dev/null
. "$SCRATCH/session"
# A background command that ends late must not overwrite what later commands have set.
echo $$ >"$SCRATCH/foreground"
save_session() {
    [ "$(<"$SCRATCH/foreground")" = $$ ] || return 0
    { export -n SHLVL; export -p; declare -f; printf 'cd %q\n' "$PWD"; } >"$SCRATCH/session.new"
    mv "$SCRATCH/session.new" "$SCRATCH/session"
}
trap save_session EXIT

# The output of the latest visible block.
export OUTPUT=$SCRATCH/output

sudo() { "$@"; }

# Drains its input, so that `pipefail` reports real failures and no broken pipes.
head() {
    command head "$@"
    [ ! -p /dev/stdin ] || cat >/dev/null
}

# Starts `watchfire up` with these options, in place of an earlier cluster and its data.
cluster() {
    stop_cluster
    rm -rf watchfire-cluster
    : >"$SCRATCH/up.log"
    watchfire up "$@" >>"$SCRATCH/up.log" 2>&1 &
    CLUSTER_PID=$!
    OPERATOR=$PWD/watchfire-cluster/operator.toml
    until grep -q '^ready[.]' "$SCRATCH/up.log" || ! is_cluster_running; do sleep 0.1; done
    cat "$SCRATCH/up.log"
    is_cluster_running
}

is_cluster_running() { [ -e "/proc/${CLUSTER_PID:-0}/exe" ]; }

stop_cluster() {
    ! is_cluster_running || kill "$CLUSTER_PID"
    while is_cluster_running; do sleep 0.1; done
}

# A page sets NO_SETTLE while its cluster cannot become idle.
settle() {
    [ -n "${NO_SETTLE:-}" ] || ! is_cluster_running || watchfire cluster wait --cluster "$OPERATOR"
}

# Sets API, and KEY to an administrator's key.
api_key() {
    export API=http://127.0.0.1:8300
    KEY=$(watchfire access key manual --role admin | head -n 1)
    export KEY
}

# Fills each directory with an hour of Zeek and SSH logs that contain a port scan.
logs() {
    local directory
    for directory; do
        watchfire generate --out "$directory" --duration 1h --rate 0.2 --campaign scan
    done
}

# Prints an SSH log in which 203.0.113.77 has just guessed the password of ann on web1.
ssh_attack() {
    local prefix port
    prefix="$(date -u -d '1 minute ago' +%FT%TZ) web1 sshd[7]:"
    for port in {4000..4039}; do
        echo "$prefix Failed password for ann from 203.0.113.77 port $port ssh2"
    done
    echo "$prefix Accepted password for ann from 203.0.113.77 port 4040 ssh2"
}

# Gives the cluster a Critical incident, from /var/log/auth.log.
incident() {
    ssh_attack >/var/log/auth.log
    watchfire send /var/log/auth.log
    settle
}

first_id() { jq -er '[.. | .id? | strings][0] // error("the list is empty")'; }
first_finding() { watchfire findings list --output json "$@" 2>/dev/null | first_id; }
first_incident() { watchfire incidents list --output json "$@" 2>/dev/null | first_id; }
latest_run() { watchfire respond list --output json | first_id; }

# Replaces a text in all later visible commands: `replace TEXT VALUE`.
replace() { printf '%s\t%s\n' "$1" "${2:?is empty}" >>"$SCRATCH/replacements"; }

# Asserts that the latest visible block printed a match of this regular expression.
printed() { grep -E -- "$1" "$OUTPUT" || { cat "$OUTPUT"; false; }; }

# The remaining functions serve examples.py.

node_template() {
    [ -d "$SCRATCH/etc" ] || watchfire config template 3-region --out "$SCRATCH/etc" &>/dev/null
    cat "$SCRATCH/etc/eu-1.toml"
}

check_query() {
    ssh_attack >"$SCRATCH/auth.log"
    watchfire search -- "$1" "$SCRATCH/auth.log"
}

check_finding_query() {
    is_cluster_running || cluster --regions eu >/dev/null
    watchfire findings list --search="$1" --cluster "$OPERATOR"
}

check_responses() {
    is_cluster_running || cluster --regions eu >/dev/null
    watchfire respond setup "$1" --replace --allow-incomplete --cluster "$OPERATOR"
}

# One invalid rule among several is only a warning, so the loaded ones are counted.
check_rules() {
    watchfire rules add "$1" --state "$(mktemp -d)" | grep -E ": $(grep -c '^title:' "$1") rules? "
}

check_cases() { watchfire rules test "$1" --rules "$CHECKOUT/content/rules"; }

# Exit code 2 means that the one seed missed a coverage goal.
check_experiment() { watchfire simulate run "$1" --seeds 1..1 || [ $? -eq 2 ]; }

# Makes curl fail on an HTTP error.
curl() { command curl --fail-with-body --no-progress-meter "$@"; }

set -aeuo pipefail
