#!/usr/bin/env bash
# Runs the store on this machine: a database and three nodes. One node is killed, and one is paused while it writes.
set -euo pipefail
cd "$(dirname "$0")"
dir=target/run
small=(-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1) # starts sooner; leave it out in production

[[ -d target/lib ]] || mvn -B -q package
rm -rf "$dir"
mkdir -p "$dir"
dir=$(cd "$dir" && pwd)
trap 'kill -CONT $(jobs -p) 2>/dev/null || true; kill $(jobs -p) 2>/dev/null || true; wait' EXIT

PORTS=$((100 + RANDOM % 30)) # what the ports of this cluster begin with
while (exec 3<>"/dev/tcp/127.0.0.1/${PORTS}01") 2>/dev/null; do
    PORTS=$((100 + RANDOM % 30))
done
export PORTS
url="jdbc:h2:tcp://127.0.0.1:${PORTS}30/./store"

start_database() {
    java "${small[@]}" -cp 'target/lib/*' -Dh2.bindAddress=127.0.0.1 org.h2.tools.Server \
        -tcp -tcpPort "${PORTS}30" -ifNotExists -baseDir "$dir" >"$dir/database.log" 2>&1 &
    until java "${small[@]}" -cp 'target/lib/*' org.h2.tools.RunScript \
        -url "$url" -script schema.sql 2>"$dir/schema.log"; do
        kill -0 $! # it still runs
        sleep 0.5
    done
}

nodes=()
start_node() { # start_node NUMBER
    MUSTER_LOG_DIR="$dir/node$1" java "${small[@]}" -cp 'target/classes:target/lib/*' \
        store.Main "$1" "${PORTS}2$1" "$url" 2>>"$dir/node$1.log" &
    nodes[$1]=$!
}

kill_node() { # kill_node NUMBER
    kill -9 "${nodes[$1]}"
    wait "${nodes[$1]}" 2>/dev/null || true
}

ask() { # ask NODE NAME [CURL OPTION...]: until it is answered, for two minutes at most
    curl -sSfL -m 5 --retry 120 --retry-delay 1 --retry-all-errors --retry-max-time 120 "${@:3}" \
        "http://127.0.0.1:${PORTS}2$1/$2" 2>>"$dir/curl.log"
}

start_database
for n in 1 2 3; do
    start_node "$n"
done
for i in {1..20}; do
    ask 1 "fruit$i" -X PUT -d "apple $i" >/dev/null
done

echo "20 entries are written. Node 3 is killed."
kill_node 3
for i in {1..20}; do
    [[ $(ask 1 "fruit$i") == *" = apple $i" ]]
done
echo "The other nodes have all 20 entries. Node 3 is started again."
start_node 3
ask 3 fruit1 >/dev/null

# The value of a drink arrives in two halves. In between, the node that receives it is paused, and replaced.
leader=$(ask 1 drink -X PUT -d water -o /dev/null -w '%{url_effective}')
leader=${leader%/drink}
leader=${leader: -1}
other=$((leader % 3 + 1))
{
    printf 'old '
    until [[ -e $dir/resumed ]]; do sleep 0.1; done
    printf 'wine'
} | curl -sS -X PUT -T - "http://127.0.0.1:${PORTS}2$leader/drink" >"$dir/late" &
late=$!
sleep 1
echo "Node $leader is paused while it receives drink = old wine."
kill -STOP "${nodes[$leader]}"
ask "$other" drink -X PUT -d juice
echo "Node $leader is resumed."
kill -CONT "${nodes[$leader]}"
touch "$dir/resumed"
wait "$late"
cat "$dir/late"
grep -q refused "$dir/late"
[[ $(ask "$other" drink) == *" = juice" ]]
echo "The drink is still juice."
