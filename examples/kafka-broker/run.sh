#!/usr/bin/env bash
# Starts three brokers on KAFKA_PORT (19092) and the next two ports, creates a topic, and prints commands to try. Runs until Ctrl-C.
# If CI is set, it runs those commands itself, and exits.
set -euo pipefail
cd "$(dirname "$0")"
dir=target/run
port=${KAFKA_PORT:-19092}
small=(-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1) # starts sooner; leave it out in production
java=(java "${small[@]}" -cp 'target/classes:target/lib/*')

die() {
    echo "$1" >&2
    exit 1
}

if [[ ! $port =~ ^[1-9][0-9]{3,4}$ ]] || ((port > 65000)); then
    die "KAFKA_PORT is '$port'. Set it to a port from 1000 to 65000."
fi
for offset in {0,1,2} {10,11,12} {20,21,22}; do
    used=$((port + offset))
    if (exec 3<>"/dev/tcp/127.0.0.1/$used") 2>/dev/null; then
        die "Port $used is in use. Stop the other cluster, or set KAFKA_PORT."
    fi
done

[[ -d target/lib ]] || mvn -B -q package
rm -rf "$dir"
trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT

echo "Starting three brokers; their logs and data are in $PWD/$dir"
pids=()
for n in 1 2 3; do
    mkdir -p "$dir/data-$n"
    cat >"$dir/$n.properties" <<CONFIG
cluster.name=kafka-example
node.id=$n
controller.quorum.voters=1@127.0.0.1:$((port + 20)),2@127.0.0.1:$((port + 21)),3@127.0.0.1:$((port + 22))
log.dir=$dir/muster-$n
CONFIG
    "${java[@]}" broker.KafkaBroker "$dir/$n.properties" "$dir/data-$n" $((port + n - 1)) >"$dir/$n.log" 2>&1 &
    pids+=($!)
done
deadline=$((SECONDS + 120))
for n in 1 2 3; do
    until grep -qs '^Serving on' "$dir/$n.log"; do
        if ! kill -0 "${pids[n - 1]}" 2>/dev/null || ((SECONDS > deadline)); then
            die "Broker $n did not start; see $PWD/$dir/$n.log."
        fi
        sleep 0.2
    done
done

servers=127.0.0.1:$port,127.0.0.1:$((port + 1)),127.0.0.1:$((port + 2))
"${java[@]}" -Dorg.slf4j.simpleLogger.defaultLogLevel=error broker.CreateTopic "$servers" orders 3

commands="kcat -b $servers -L
echo first | kcat -b $servers -P -t orders
kill -9 ${pids[0]}
echo second | kcat -b $servers -P -t orders
kcat -b $servers -C -t orders -e"
printf '\nThe topic "orders" is ready. In another terminal, list it, write, kill broker 1, write again, and read:\n\n%s\n\n' "$commands"

if [[ -n ${CI:-} ]]; then
    bash -ec "$commands" | tee "$dir/out"
    (($(grep -cxE 'first|second' "$dir/out") >= 2)) || die "A record is missing."
else
    echo "Ctrl-C stops the brokers."
    wait
fi
