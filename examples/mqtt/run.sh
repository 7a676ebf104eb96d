#!/usr/bin/env bash
# Starts three brokers and a device, and kills the broker that the device is connected to.
set -euo pipefail
cd "$(dirname "$0")"
dir=target/run
small=(-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1) # starts sooner; leave it out in production

[[ -d target/lib ]] || mvn -B -q package
rm -rf "$dir"
mkdir -p "$dir"
touch "$dir/out"
trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT

PORTS=$((100 + RANDOM % 30)) # what the ports of this cluster begin with
while (exec 3<>"/dev/tcp/127.0.0.1/${PORTS}01") 2>/dev/null; do
    PORTS=$((100 + RANDOM % 30))
done
export PORTS

nodes=()
for n in 1 2 3; do
    java "${small[@]}" -cp 'target/classes:target/lib/*' mqtt.Node "$n" >"$dir/$n.log" 2>&1 &
    nodes[n]=$!
done
at=tcp://127.0.0.1:${PORTS}2
java "${small[@]}" -cp 'target/classes:target/lib/*' mqtt.Device thermometer "${at}1,${at}2,${at}3" \
    > >(tee -a "$dir/out") 2>"$dir/device.log" &

connected() { # waits until the device is connected to another node than $1, and sets $node
    for _ in {1..600}; do
        node=$(tail -n 1 "$dir/out")
        node=${node: -1}
        [[ -n $node && $node != "$1" ]] && return
        sleep 0.2
    done
    echo "The device has found no node for two minutes; see $PWD/$dir." >&2
    exit 1
}

connected none
killed=$node
echo "Node $killed is killed."
kill -9 "${nodes[$killed]}"
wait "${nodes[$killed]}" 2>/dev/null || true
connected "$killed"
echo "Node $node has taken the device over."
