#!/usr/bin/env bash
# Writes to the broker while `muster torment` kills, pauses, restarts and drains its nodes, and then verifies every acknowledged message.
#
#   torment.sh [SECONDS]   how long the faults last (default: 600)
#   MUSTER                 the muster command (default: that of the source tree)
set -euo pipefail
cd "$(dirname "$0")"
muster=${MUSTER:-../../bin/muster}
seconds=${1:-600}
dir=$PWD/target/torment
java="java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '$PWD/target/classes:$PWD/target/lib/*'"

[[ -d target/lib ]] || mvn -B -q package -DskipTests
rm -rf "$dir"
mkdir -p "$dir"/data-{1,2,3}
trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT

"$muster" torment --command "exec $java log.Broker {config} '$dir'/data-\$TORMENT_NODE" --journal "$dir/journal" \
    --dir "$dir/nodes" --resource orders --partitions 6 --replicas 3 --state replicated --duration "${seconds}s" &
torment=$!
until bootstrap=$(sed -n 's/^controller.quorum.bootstrap.servers=//p' "$dir"/nodes/*1.properties 2>/dev/null) && [[ $bootstrap ]]; do
    kill -0 $torment
    sleep 0.2
done
eval "exec $java log.Verifier $bootstrap orders '$dir/done'" &
verifier=$!
status=0
wait $torment || status=$?

echo "Starting the brokers once more, to read what they have stored."
for node in 1 2 3; do
    eval "exec $java log.Broker '$dir'/nodes/*$node.properties '$dir/data-$node'" >"$dir/reading-$node.log" 2>&1 &
done
touch "$dir/done"
wait $verifier
exit $status
