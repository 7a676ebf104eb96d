#!/usr/bin/env bash
# Starts three nodes with 300 customers, kills the node that runs the timer route, and shows where the work goes.
#
#   ./run.sh --benchmark   measures failovers beside ZooKeeper's instead; needs an otherwise idle machine
set -euo pipefail
cd "$(dirname "$0")"

if [[ $* == --benchmark ]]; then
    mvn -B -q test-compile dependency:build-classpath -Dmdep.outputFile=target/classpath.txt
    exec java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "target/test-classes:$(<target/classpath.txt)" service.Benchmark
elif (($#)); then
    echo "Usage: ./run.sh [--benchmark]" >&2
    exit 2
fi
dir=target/run
small=(-Xmx300m -XX:+UseSerialGC -XX:TieredStopAtLevel=1) # starts sooner; leave it out in production

[[ -e target/service.jar ]] || mvn -B -q package
rm -rf "$dir"
mkdir -p "$dir/inbox"
touch "$dir/journal" "$dir"/inbox/file-{1..200}
printf 'customer-%s\n' {1..300} >"$dir/customers"
trap 'kill -9 $(jobs -p) 2>/dev/null || true; wait 2>/dev/null' EXIT

ports=$((100 + RANDOM % 30)) # what the ports of this cluster begin with
while (exec 3<>"/dev/tcp/127.0.0.1/${ports}01") 2>/dev/null; do
    ports=$((100 + RANDOM % 30))
done

owners() { # the node that has last begun each piece of work, after the line $from of the journal
    tail -n "+$from" "$dir/journal" | awk '$3 == "begin" { owner[$4] = $2 } END { for (key in owner) print key, owner[key] }'
}

show() { # show DEAD: waits until other nodes have all work
    for _ in {1..120}; do
        if [[ $(owners | grep -cv " $1$") == 303 ]]; then
            owners | sed 's/-[0-9]*//' | sort | uniq -c | awk '{ print "  node " $3 ": " ($2 == "customer" ? $1 " customers" : $2) }' | sort
            return
        fi
        sleep 1
    done
    echo "Some work has not run for two minutes; see $PWD/$dir." >&2
    exit 1
}

echo "Starting three nodes; their logs are in $PWD/$dir."
nodes=()
for n in 1 2 3; do
    java "${small[@]}" -jar target/service.jar --muster.node.id="$n" \
        --muster.controller.quorum.voters="1@127.0.0.1:${ports}11,2@127.0.0.1:${ports}12,3@127.0.0.1:${ports}13" >"$dir/$n.log" 2>&1 &
    nodes[n]=$!
done
from=1
show 0

dead=$(owners | awk '$1 == "ticks" { print $2 }')
echo "Node $dead is killed."
kill -9 "${nodes[dead]}"
wait "${nodes[dead]}" 2>/dev/null || true
from=$(wc -l <"$dir/journal")
show "$dead"
