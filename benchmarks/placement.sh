#!/usr/bin/env bash
# How good the placement is: what moves when brokers come and go, how even it is afterwards, and what deciding it costs. Prints the
# tables of docs/benchmarks.md, "Placement quality".
#
#   benchmarks/placement.sh                       10,000 x 30, 100,000 x 100 and 1,000,000 x 300; the last takes far more than half an hour
#   benchmarks/placement.sh 1000000 300 100 DIE   partitions, brokers, moves at once, scenarios (default: all; see Scenario.java)
#
# RUNS (3) is how often each scenario is played; the median of the milliseconds counts.
# MUSTER_SKIP_BUILD=1 measures what was built before.
set -euo pipefail
cd "$(dirname "$0")/.."

if [[ -z ${MUSTER_SKIP_BUILD:-} ]]; then
    mvn -B -q -Dmaven.test.skip package -pl benchmarks -am
fi
java=${JAVA_HOME:+$JAVA_HOME/bin/}java

play() { # play PARTITIONS BROKERS MOVES SCENARIO...
    "$java" -Xmx2g -XX:+UseParallelGC -cp "benchmarks/target/classes:$(<benchmarks/target/classpath.txt)" \
        io.muster.bench.placement.PlacementFigures "$1" "$2" "$3" "${RUNS:-3}" "${@:4}"
}

printf '# %s, %s cores, load before: %s\n' "$("$java" -version 2>&1 | sed -n 2p)" "$(nproc)" "$(cut -d' ' -f1-3 /proc/loadavg)"
if (($#)); then
    play "$@"
else
    play 10000 30 100
    play 100000 100 1000
    play 1000000 300 10000
fi
