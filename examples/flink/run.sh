#!/usr/bin/env bash
# Starts three Flink job managers, a task manager and a checkpointed job on loopback. Kills the leader, and shows the restore.
#
#   ./run.sh               on Muster
#   ./run.sh --zookeeper   on Flink's ZooKeeper back end
#   ./run.sh --benchmark   measures both; needs an otherwise idle machine
set -euo pipefail
cd "$(dirname "$0")"

case "$*" in
    "") program=(demo.Demo MUSTER) ;;
    --zookeeper) program=(demo.Demo ZOOKEEPER) ;;
    --benchmark) program=(demo.Benchmark) ;;
    *)
        echo "Usage: ./run.sh [--zookeeper | --benchmark]" >&2
        exit 2
        ;;
esac

[[ -d target/lib ]] || mvn -B -q package
rm -rf target/run
exec java -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp 'target/classes:target/lib/*' "${program[@]}"
