#!/usr/bin/env bash
# How long one new node takes until it is unfenced, embedded and as `muster node`, and how long a command takes. Each RUNS times.
set -euo pipefail
cd "$(dirname "$0")/.."
source benchmarks/nodes.sh

measure() { # measure TITLE PREPARE COMMAND...
    local i began
    : >"$dir/times"
    for ((i = 0; i < runs; i++)); do
        "$2"
        began=$(now)
        "${@:3}" >/dev/null
        echo $(($(now) - began)) >>"$dir/times"
    done
    printf '| %s | %s |\n' "$1" "$(spread <"$dir/times")"
}

new_node() {
    stop_nodes
    rm -rf "$dir/data1" "$dir/1.log"
    format_nodes 1
}

embedded() { # exits when its member is unfenced
    "$java" "-Dlogback.configurationFile=$dist/conf/logback.xml" -cp "$class_path" io.muster.bench.cluster.Members \
        "$dir/1.properties" </dev/null 2>"$dir/1.log" || die "The embedded node failed: $(tail -n 3 "$dir/1.log")"
}

node() {
    run_nodes 1
    await 'an unfenced node' 0.02 grep -qs 'FENCED -> ACTIVE' "$dir/1.log"
}

printf '| | ms |\n|---|---|\n'
measure 'an embedded node, without a class archive, until it is unfenced' new_node embedded
measure "\`muster node\`, until it is unfenced" new_node node
measure "\`muster brokers list\`" true "$muster" brokers list
