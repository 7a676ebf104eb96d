#!/usr/bin/env bash
# Starts the application three times, and kills the node that writes the report. Another one writes it from then on.
set -euo pipefail
cd "$(dirname "$0")"
dir=target/run
small=(-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1) # starts sooner; leave it out in production

[[ -e target/report.jar ]] || mvn -B -q package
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
    java "${small[@]}" -jar target/report.jar --muster.node.id="$n" > >(tee -a "$dir/out") 2>&1 &
    nodes[n]=$!
done

writer() { # waits until another node than $1 has written the report, and sets $writer
    for _ in {1..600}; do
        writer=$(awk -v not="$1" '/writes the report/ && $2 != not { last = $2 } END { print last }' "$dir/out")
        [[ -n $writer ]] && return
        sleep 0.2
    done
    echo "No report was written for two minutes; see $PWD/$dir." >&2
    exit 1
}

writer none
killed=$writer
sleep 2
echo "Node $killed is killed."
kill -9 "${nodes[$killed]}"
wait "${nodes[$killed]}" 2>/dev/null || true
writer "$killed"
sleep 2
