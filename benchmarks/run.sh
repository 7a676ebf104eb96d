#!/usr/bin/env bash
# Measures Muster and prints the tables of docs/benchmarks.md. About ten minutes on two cores; nothing else should run meanwhile.
#
#   benchmarks/run.sh                  all parts but failover
#   benchmarks/run.sh image commit     only these parts
#   benchmarks/run.sh headline         what a user reads first: four kinds of failover, with and without proof (about twelve minutes)
#   benchmarks/run.sh failover         kill -9 on real processes, 10 runs of each of four kinds (about twelve minutes)
#   benchmarks/run.sh spectators      a thousand programs that follow the cluster: how soon does each know of a change? (about two minutes)
#   benchmarks/run.sh large            large resources on three nodes: does load alone cost a lease? (about two minutes)
#   benchmarks/run.sh kafka            Muster beside Kafka, which is downloaded: a table and the README's chart (about ten minutes)
#   benchmarks/run.sh processes        Muster's column of that table alone (about two minutes)
#   benchmarks/run.sh start            starts of commands and of three nodes (about two minutes)
#
# Parts: image routes acknowledge decision liveness snapshot heap commit controller heartbeat spectators headline failover large start
# kafka processes.
# MUSTER_SKIP_BUILD=1 measures what was built before.
set -euo pipefail
cd "$(dirname "$0")/.."

parts=("$@")
((${#parts[@]})) || parts=(image routes acknowledge decision liveness snapshot heap commit controller heartbeat)

if [[ -z ${MUSTER_SKIP_BUILD:-} ]]; then
    mvn -B -q -Dmaven.test.skip package -pl benchmarks -am
fi
class_path=benchmarks/target/classes:$(<benchmarks/target/classpath.txt)
java=${JAVA_HOME:+$JAVA_HOME/bin/}java

bench() { # bench HEAP MAIN ARGS...
    "$java" "-Xmx$1" -cp "$class_path" "io.muster.bench.$2" "${@:3}"
}

compare() { # compare [KAFKA-CLASS-PATH CHART]
    MUSTER_CDS=now bin/muster --version >/dev/null
    # The client shares the processors with the nodes, so it does without the optimising compiler.
    MUSTER_SKIP_BUILD=1 "$java" -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$class_path" \
        io.muster.bench.KafkaComparison bin/muster "$@"
}

printf '# %s, %s cores, %s\n' "$("$java" -version 2>&1 | sed -n 2p)" "$(nproc)" "$(uname -srm)"
printf '# load before: %s\n' "$(cut -d' ' -f1-3 /proc/loadavg 2>/dev/null || uptime)"
for part in "${parts[@]}"; do
    printf '\n## %s\n' "$part"
    case $part in
        image) bench 512m JmhFigures ImageBenchmark ;;
        routes) bench 512m JmhFigures RoutesBenchmark ;;
        acknowledge) bench 512m JmhFigures AcknowledgeBenchmark ;;
        decision) bench 512m JmhFigures DecisionBenchmark ;;
        liveness) bench 512m JmhFigures LivenessBenchmark ;;
        snapshot) bench 512m JmhFigures SnapshotBenchmark ;;
        heap) bench 2g HeapPerPartition ;;
        commit) bench 2g CommitLatency ;;
        controller) bench 2g ControllerFigures ;;
        heartbeat) bench 2g HeartbeatCost ;;
        spectators) bench 2g SpectatorFigures 1000 4 100 ;;
        large) benchmarks/large.sh ;;
        start) benchmarks/start.sh ;;
        kafka)
            mvn -B -q -Pkafka -pl benchmarks/kafka package
            compare "$(<benchmarks/kafka/target/classpath.txt)" benchmarks/target/kafka.svg
            ;;
        processes) compare ;;
        headline) bench 256m HeadlineFigures bin/muster "${RUNS:-10}" ;;
        failover)
            bench 256m FailoverBench bin/muster 10 --partitions 300
            bench 256m FailoverBench bin/muster 10 --partitions 10000
            bench 256m FailoverBench bin/muster 10 --partitions 300 --kill controller
            bench 256m FailoverBench bin/muster 10 --partitions 300 --set broker.proof.of.death.enabled=false
            ;;
        *)
            printf 'run.sh: no part is called %s; see the head of this file.\n' "$part" >&2
            exit 2
            ;;
    esac
done
