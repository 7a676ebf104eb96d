#!/usr/bin/env bash
# Starts three nodes, and kills one when each partition has a leader. The others take over.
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
    java "${small[@]}" -cp 'target/classes:target/lib/*' Hello "$n" > >(tee -a "$dir/out") 2>"$dir/$n.log" &
    nodes+=($!)
done

led() { # how many partitions are led by one of these nodes, by the last line about each
    awk -v nodes="$1" '/ leads / { last[$4] = $2 } END { for (p in last) n += index(nodes, last[p]) > 0; print n + 0 }' "$dir/out"
}
await() { # await NODES: until they lead all six partitions
    for _ in {1..600}; do
        (($(led "$1") == 6)) && return
        sleep 0.2
    done
    echo "After two minutes nodes $1 do not lead all partitions; see $PWD/$dir." >&2
    exit 1
}

await 123
echo "Node 3 is killed."
kill -9 "${nodes[2]}"
wait "${nodes[2]}" 2>/dev/null || true
await 12
echo "Nodes 1 and 2 lead all partitions. They are told to end."
