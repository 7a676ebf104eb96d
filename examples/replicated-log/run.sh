#!/usr/bin/env bash
# Runs the broker on this machine: three nodes, a broken replication link and a killed leader. Fails if an acknowledged message is lost.
set -euo pipefail
cd "$(dirname "$0")"

[[ -d target/lib ]] || mvn -B -q package -DskipTests
rm -rf target/run
exec java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=error \
    -cp 'target/classes:target/lib/*' log.Demo target/run
