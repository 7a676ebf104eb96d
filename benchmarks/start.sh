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

# An archive takes no directory.
jars=$PWD/benchmarks/target/muster-benchmarks-$version.jar:$("$java" -cp "$class_path" io.muster.bench.EmbeddedJars "$dist")
TIMEFORMAT='%U %S'

embedded() { # embedded [JVM-FLAG]: exits when its member is unfenced
    { time "$java" "$@" "-Dlogback.configurationFile=$dist/conf/logback.xml" -cp "$jars" io.muster.bench.cluster.Members \
        "$dir/1.properties" </dev/null 2>"$dir/1.log"; } 2>>"$dir/cpu" || die "The embedded node failed: $(tail -n 3 "$dir/1.log")"
}

measure_embedded() { # measure_embedded TITLE [JVM-FLAG]
    : >"$dir/cpu"
    measure "an embedded node, $1, until it is unfenced" new_node embedded "${@:2}"
    printf '| its processor time | %s |\n' "$(tr , . <"$dir/cpu" | awk '{ print 1000 * ($1 + $2) }' | spread)"
}

node() {
    run_nodes 1
    await 'an unfenced node' 0.02 grep -qs 'FENCED -> ACTIVE' "$dir/1.log"
}

printf '| | ms |\n|---|---|\n'
measure_embedded 'without a class archive'
new_node
embedded "-XX:DumpLoadedClassList=$dir/classes" >/dev/null
"$java" -Xshare:dump "-XX:SharedClassListFile=$dir/classes" "-XX:SharedArchiveFile=$dir/classes.jsa" -cp "$jars" >/dev/null
measure_embedded 'with a class archive' "-XX:SharedArchiveFile=$dir/classes.jsa"
new_node
embedded "-XX:AOTCacheOutput=$dir/classes.aot" >/dev/null
measure_embedded 'with an AOT cache' "-XX:AOTCache=$dir/classes.aot"
measure "\`muster node\`, until it is unfenced" new_node node
measure "\`muster brokers list\`" true "$muster" brokers list
