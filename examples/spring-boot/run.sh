#!/usr/bin/env bash
# Starts three nodes and sends them orders. Node 3 is restarted, and node 2 is killed. Every order is accepted.
set -euo pipefail
cd "$(dirname "$0")"
dir=target/run
small=(-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1) # starts sooner; leave it out in production

[[ -e target/shop.jar ]] || mvn -B -q package
rm -rf "$dir"
mkdir -p "$dir"
trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT

ports=$((100 + RANDOM % 30)) # what the ports of this cluster begin with
while (exec 3<>"/dev/tcp/127.0.0.1/${ports}01") 2>/dev/null; do
    ports=$((100 + RANDOM % 30))
done

nodes=()
start() { # start NODE. The first node to start embeds the database, and serves it to the others.
    java "${small[@]}" -Dh2.bindAddress=127.0.0.1 -jar target/shop.jar --muster.node.id="$1" --server.port="${ports}3$1" --shop.replicas=2 \
        --muster.controller.quorum.voters="1@127.0.0.1:${ports}11,2@127.0.0.1:${ports}12,3@127.0.0.1:${ports}13" \
        --spring.datasource.url="jdbc:h2:./$dir/shop;MODE=PostgreSQL;AUTO_SERVER=TRUE" >>"$dir/$1.log" 2>&1 &
    nodes[$1]=$!
}

await() { # await NODE liveness|readiness
    for _ in {1..600}; do
        curl -fso /dev/null "http://127.0.0.1:${ports}3$1/actuator/health/$2" && return
        sleep 0.2
    done
    echo "Node $1 has failed its $2 check for two minutes; see $PWD/$dir." >&2
    exit 1
}

id=0
order() { # order COUNT: sends orders to node 1
    for ((i = 0; i < $1; i++)); do
        id=$((id + 1))
        curl -fsS -X PUT "http://127.0.0.1:${ports}31/customers/customer-$id/orders/$id"
    done
    echo "$id orders are accepted."
}

echo "Starting three nodes; their logs are in $PWD/$dir."
start 1
await 1 liveness
start 2
start 3
for n in 1 2 3; do await "$n" readiness; done
order 50

echo "Node 3 is restarted."
kill "${nodes[3]}"
order 50
wait "${nodes[3]}" || true
start 3
await 3 readiness

echo "Node 2 is killed."
kill -9 "${nodes[2]}"
wait "${nodes[2]}" 2>/dev/null || true
order 50

kill "${nodes[3]}" # before the database stops
wait "${nodes[3]}" || true
