#!/usr/bin/env bash
# Starts a replicated pair of Artemis brokers and a third voter on loopback. Kills the primary, and shows the failover.
#
#   ./run.sh               on Muster
#   ./run.sh --zookeeper   on Artemis's own lock manager, with three ZooKeeper servers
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
mkdir target/run
exec java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.logFile=target/run/clients.log \
    -cp 'target/classes:target/lib/*' "${program[@]}"
