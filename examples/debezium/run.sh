#!/usr/bin/env bash
# Starts PostgreSQL and three nodes with six connectors. Inserts rows, kills a node, inserts more, and checks that all arrive.
set -euo pipefail
cd "$(dirname "$0")"
dir=target/run
small=(-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1) # starts sooner; leave it out in production
tables=(orders payments invoices shipments customers products)

[[ -d target/lib ]] || mvn -B -q package
rm -rf "$dir"
mkdir -p "$dir"
trap 'kill $(jobs -p) 2>/dev/null || true; wait' EXIT

is_taken() { # is_taken PORT: or one of the cluster's ports above it
    for offset in 0 {1,2,3} {11,12,13}; do
        if (exec 3<>"/dev/tcp/127.0.0.1/$(($1 + offset))") 2>/dev/null; then
            return 0
        fi
    done
    return 1
}
port=7500
while is_taken "$port"; do
    port=$((port + 20))
done

await() { # await WHAT COMMAND...
    local deadline=$((SECONDS + 120))
    until "${@:2}"; do
        if ! kill -0 "$postgres" 2>/dev/null || ((SECONDS > deadline)); then
            cat "$dir/postgres.log" >&2
            echo "Gave up waiting for $1; see the logs in $PWD/$dir." >&2
            exit 1
        fi
        sleep 0.3
    done
}
changes() { # a line for each delivered change: table and id
    sed -nE 's/.*"after":\{"id":([0-9]+)\}.*"table":"([a-z]+)".*/\2 \1/p' "$dir"/*.json
}
has_rows() { # has_rows COUNT: of each table
    (($(changes | sort -u | wc -l) == $1 * ${#tables[@]}))
}
insert() { # insert FIRST LAST: into each table, and waits for the changes
    printf "INSERT INTO %s SELECT generate_series($1, $2);" "${tables[@]}" | psql -Xq -h 127.0.0.1 -p "$port" -U shop postgres
    await "rows $1 to $2" has_rows "$2"
}

echo "Starting PostgreSQL and three nodes. Their logs and the changes are in $PWD/$dir"
bash postgres.sh "$port" >"$dir/postgres.log" 2>&1 &
postgres=$!
await PostgreSQL grep -qsx ready "$dir/postgres.log"
{ cat connector.properties && echo "database.port=$port"; } >"$dir/connector.properties"

nodes=()
for n in 1 2 3; do
    cat >"$dir/$n.properties" <<END
cluster.name=debezium-example
node.id=$n
controller.quorum.voters=1@127.0.0.1:$((port + 11)),2@127.0.0.1:$((port + 12)),3@127.0.0.1:$((port + 13))
log.dir=$dir/muster-$n
END
    : >"$dir/$n.json"
    java "${small[@]}" -cp 'target/classes:target/lib/*' cdc.Main "$dir/$n.properties" "$dir/connector.properties" "${tables[@]}" \
        >>"$dir/$n.json" 2>"$dir/$n.log" &
    nodes+=($!)
done
await "the snapshots" has_rows 100
echo "The snapshots of ${#tables[@]} tables have arrived."
insert 101 200
echo "So have 100 new rows of each."

victim=$(basename "$(grep -l '"after":{"id":200}' "$dir"/*.json | head -n 1)" .json)
echo "Node $victim is killed."
kill -9 "${nodes[victim - 1]}"
wait "${nodes[victim - 1]}" 2>/dev/null || true
insert 201 300
echo "Its connectors continue on the other nodes. All $((300 * ${#tables[@]})) rows have arrived, in $(changes | wc -l) changes."

unset "nodes[victim - 1]"
kill "${nodes[@]}" # before their database
wait "${nodes[@]}" || true
