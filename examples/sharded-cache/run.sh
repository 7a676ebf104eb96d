#!/usr/bin/env bash
# Runs the cache on this machine: three nodes, a router, and a client that asks for 100 entries. One node is killed in between.
#
#   MUSTER   the muster command (default: that of the source tree)
set -euo pipefail
cd "$(dirname "$0")"
muster=${MUSTER:-../../bin/muster}
dir=target/run
small=(-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1) # starts sooner; leave it out in production

[[ -d target/lib ]] || mvn -B -q package
rm -rf "$dir"
mkdir -p "$dir"
trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT

retry() { # retry COMMAND...: until it succeeds, for half a minute or so
    for _ in {1..60}; do
        "$@" >"$dir/retry.log" 2>&1 && return
        sleep 0.5
    done
    cat "$dir/retry.log" >&2
    return 1
}

port=7200 # ten ports from here on; if they are in use, the next ten
while (exec 3<>"/dev/tcp/127.0.0.1/$((port + 1))") 2>/dev/null; do
    port=$((port + 10))
done

id=$("$muster" storage random-uuid)
nodes=()
for n in 1 2 3; do
    cat >"$dir/n$n.properties" <<END
node.id=$n
process.roles=controller,broker
controller.quorum.voters=1@127.0.0.1:$((port + 4)),2@127.0.0.1:$((port + 5)),3@127.0.0.1:$((port + 6))
controller.quorum.bootstrap.servers=127.0.0.1:$((port + 1)),127.0.0.1:$((port + 2)),127.0.0.1:$((port + 3))
quorum.listener=127.0.0.1:$((port + 3 + n))
listener=127.0.0.1:$((port + n))
log.dir=$dir/n$n
END
    "$muster" storage format -c "$dir/n$n.properties" --cluster-id "$id" >/dev/null
    java "${small[@]}" -cp 'target/classes:target/lib/*' cache.Main "$dir/n$n.properties" $((port + 6 + n)) \
        >"$dir/n$n.log" 2>&1 &
    nodes+=($!)
done
retry "$muster" resources create cache --partitions 12 --replicas 2 --bootstrap "127.0.0.1:$((port + 1))"

java "${small[@]}" -cp 'target/classes:target/lib/*' cache.Router "$port" \
    "127.0.0.1:$((port + 1)),127.0.0.1:$((port + 2)),127.0.0.1:$((port + 3))" >"$dir/router.log" 2>&1 &

client() { java "${small[@]}" -cp target/classes cache.Client "$1"; }
client $((port + 7))
echo "The same entries through the router:"
client "$port"
echo "Node 3 is killed."
kill -9 "${nodes[2]}"
wait "${nodes[2]}" 2>/dev/null || true
client "$port"
client $((port + 8))
