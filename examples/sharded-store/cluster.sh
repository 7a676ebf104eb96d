# Starts a database and the nodes of the store. For run.sh, here and in ../router: both set $dir, for data and logs.
store=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
small=(-Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1) # starts sooner; leave it out in production

[[ -d $store/target/lib ]] || mvn -B -q -f "$store" package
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
    java "${small[@]}" -cp "$store/target/lib/*" -Dh2.bindAddress=127.0.0.1 org.h2.tools.Server \
        -tcp -tcpPort "${PORTS}30" -ifNotExists -baseDir "$dir" >"$dir/database.log" 2>&1 &
    until java "${small[@]}" -cp "$store/target/lib/*" org.h2.tools.RunScript \
        -url "$url" -script "$store/schema.sql" 2>"$dir/schema.log"; do
        kill -0 $! # it still runs
        sleep 0.5
    done
}

nodes=()
start_node() { # start_node NUMBER
    cd "$store"
    MUSTER_LOG_DIR="$dir/node$1" java "${small[@]}" -cp 'target/classes:target/lib/*' \
        store.Main "$1" "${PORTS}2$1" "$url" 2>>"$dir/node$1.log" &
    nodes[$1]=$!
    cd - >/dev/null
}

kill_node() { # kill_node NUMBER
    kill -9 "${nodes[$1]}"
    wait "${nodes[$1]}" 2>/dev/null || true
}
