#!/usr/bin/env bash
# Measures Muster and prints the tables of docs/benchmarks.md.
#
#   benchmarks/run.sh [PART...]     default: all parts but kafka, rolling, shutdown, processes and peers
#
# Timed parts, which need an otherwise idle machine:
#   failover     the faults of `muster demo`; needs root
#   embedded     the failover of an embedded application whose lead takes LEAD_MS (100)
#   checkpoints  the latency of a save, and a failover during 1,000 saves a second
#   faults       delay, loss, stalled disks, frozen voters and a lost zone; needs root, ip and gcc
#   brokers      BROKERS (300) brokers and PARTITIONS (30000) partitions, at SESSION_MS (3000) and HEARTBEAT_MS (500);
#                beside Kafka's controllers, which are downloaded
#   large        large resources on three nodes
#   breadth      planned events and reads, at SIZES (300 100 25 3000: resources, jobs, elections, partitions) and ten times as many
#   idle         processor time, threads and memory of nodes without work, after 15 minutes
#   start        the start of a node and of a command
#   check        the check of an ownership
#   kafka        examples/kafka-broker beside Kafka, which is downloaded: a table and the README's chart
#   rolling      the rolling restart of that table alone
#   shutdown     the controlled shutdown of a Kafka node that leads PARTITIONS (10000)
#   processes    Muster's column of that table alone
#   peers        one application on Muster, on Helix with ZooKeeper and on Pekko, which are downloaded
# Parts whose results do not depend on the machine's load:
#   heap         heap for each partition and replica
#   jars         the dependencies of each artifact
#   placement    replicas moved as brokers join and leave, among BROKERS (30) and PARTITIONS (10000); moves under a skewed load
#
# RUNS (3) sets the repetitions of failover, embedded, large, start, kafka, rolling and the kills of peers.
# MUSTER_SKIP_BUILD=1 measures what was built before.
# MUSTER_DIST names another unpacked distribution to measure, by its absolute path.
set -euo pipefail
cd "$(dirname "$0")/.."

parts=("$@")
((${#parts[@]})) || parts=(failover embedded checkpoints faults brokers large breadth idle start check heap jars placement)
for part in "${parts[@]}"; do
    if ! grep -q "^#   $part  " benchmarks/run.sh; then
        printf 'run.sh: no part is called %s; see the head of this file.\n' "$part" >&2
        exit 2
    fi
done

if [[ -z ${MUSTER_SKIP_BUILD:-} ]]; then
    mvn -B -q -Dmaven.test.skip package -pl benchmarks,packaging/embedded -am
fi
source benchmarks/common.sh
make_class_archive

native=--enable-native-access=ALL-UNNAMED
# A measuring process shares the processors with the nodes, so it does without the optimising compiler.
observer=("$native" -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1)

bench() { # bench MAIN ARGS...
    "$java" "$native" -Xmx2g -cp "$class_path" "io.muster.bench.$1" "${@:2}"
}

observe() { # observe MAIN ARGS...
    "$java" "${observer[@]}" -cp "$class_path" "io.muster.bench.$1" "${@:2}"
}

kafka_observer=("$java" "${observer[@]}" -cp "benchmarks/target/classes:$(<benchmarks/target/classpath.txt)")

with_kafka_clients() { # with_kafka_clients MAIN ARGS...
    "${kafka_observer[@]}" "io.muster.bench.kafka.$1" "${@:2}"
}

download_kafka() {
    mvn -B -q -Pkafka -pl benchmarks/kafka package
    kafka=$(<benchmarks/kafka/target/classpath.txt)
}

compare() { # compare [KAFKA-CLASS-PATH [CHART]]
    with_kafka_clients KafkaComparison examples "$dist" "$runs" "$@"
}

peers() {
    local peer libraries class_paths=()
    local logger=("$dist"/lib/{slf4j-api,logback}-*.jar)
    mvn -B -q -Ppeers -pl benchmarks/helix,benchmarks/pekko package >&2
    for peer in "$PWD"/benchmarks/{helix,pekko}; do
        libraries=$(printf '%s:' "$PWD/benchmarks/target/classes" "${logger[@]}")$(<"$peer/target/classpath.txt")
        "${java}c" -proc:none -d "$peer/target/classes" -cp "$libraries" "$peer"/src/main/java/io/muster/bench/*/*.java
        class_paths+=("$peer/target/classes:$peer/src/main/resources:$libraries")
    done
    observe peers.PeerComparison "$dist" "$runs" "${class_paths[@]}"
}

faults() {
    local tools=$PWD/benchmarks/target
    gcc -O2 -o "$tools/slowlink" benchmarks/src/main/c/slowlink.c
    gcc -O2 -shared -fPIC -o "$tools/slowdisk.so" integration-tests/src/test/resources/io/muster/it/lab/slowdisk.c
    observe cluster.FaultScenes "$dist" "$tools/slowlink" "$tools/slowdisk.so"
}

printf '# %s; %s; %s cores; %s\n' "$("$muster" --version | sed -n 1p)" "$("$java" -version 2>&1 | sed -n 2p)" "$(nproc)" "$(uname -srm)"
printf '# load before: %s\n' "$(cut -d' ' -f1-3 /proc/loadavg 2>/dev/null || uptime)"
for part in "${parts[@]}"; do
    printf '\n## %s\n' "$part"
    began=$SECONDS
    case $part in
        failover) observe HeadlineFigures "$muster" "$runs" ;;
        embedded) observe cluster.EmbeddedFailover "$dist" "$runs" "${LEAD_MS:-100}" ;;
        checkpoints) observe cluster.CheckpointCosts "$dist" "$runs" ;;
        faults) faults ;;
        brokers)
            download_kafka
            observe cluster.ManyBrokers "$dist" "${BROKERS:-300}" "${PARTITIONS:-30000}" "${SESSION_MS:-3000}" "${HEARTBEAT_MS:-500}" \
                "${kafka_observer[@]}" io.muster.bench.kafka.KafkaControllers "$kafka"
            ;;
        large | idle | start | jars) "benchmarks/$part.sh" ;;
        breadth)
            read -ra sizes <<<"${SIZES:-300 100 25 3000}"
            "$java" "$native" -Xmx2g -XX:+UseG1GC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=256m \
                -cp "$class_path" io.muster.bench.breadth.Breadth "${sizes[@]}"
            ;;
        check) bench OwnershipCheck 2000000 ;;
        kafka)
            download_kafka
            compare "$kafka" benchmarks/target/kafka.svg
            ;;
        rolling)
            download_kafka
            compare "$kafka"
            ;;
        shutdown)
            download_kafka
            with_kafka_clients ControlledShutdown "$kafka" "${PARTITIONS:-10000}"
            ;;
        processes) compare ;;
        peers) peers ;;
        heap)
            bench HeapPerPartition
            observe cluster.HeapPerReplica "$dist" 50000 3
            observe cluster.HeapPerReplica "$dist" 50000 1
            ;;
        placement)
            bench placement.PlacementFigures "${PARTITIONS:-10000}" "${BROKERS:-30}"
            echo
            bench placement.LoadFigures
            ;;
    esac
    printf '# took %d s\n' $((SECONDS - began))
done
