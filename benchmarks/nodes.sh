# shellcheck shell=bash
# Fresh nodes on loopback for a measurement; to be sourced. Everything that it starts ends with the script.

source benchmarks/common.sh
make_class_archive
dir=$(mktemp -d)
pids=()

stop_nodes() {
    local pid
    for pid in "${pids[@]}"; do
        if kill -9 "$pid"; then wait "$pid" || true; fi
    done 2>/dev/null
    pids=()
}
end() { # KEEP_LOGS names a directory that gets the logs of all processes
    stop_nodes
    if [[ -n ${KEEP_LOGS:-} ]]; then mkdir -p "$KEEP_LOGS" && cp "$dir"/*.log "$KEEP_LOGS"; fi
    rm -rf "$dir"
}
trap end EXIT

format_nodes() { # format_nodes COUNT: config files and directories of nodes that are both voter and broker
    local base=$((20000 + RANDOM % 10000)) voters='' n
    MUSTER_BOOTSTRAP=
    for ((n = 1; n <= $1; n++)); do
        voters+=${voters:+,}$n@127.0.0.1:$((base + n))
        MUSTER_BOOTSTRAP+=${MUSTER_BOOTSTRAP:+,}127.0.0.1:$((base + 100 + n))
    done
    export MUSTER_BOOTSTRAP
    cluster=$("$muster" storage random-uuid)
    for ((n = 1; n <= $1; n++)); do
        cat >"$dir/$n.properties" <<CONFIG
node.id=$n
process.roles=controller,broker
controller.quorum.voters=$voters
controller.quorum.bootstrap.servers=$MUSTER_BOOTSTRAP
listener=127.0.0.1:$((base + 100 + n))
log.dir=$dir/data$n
CONFIG
        "$muster" storage format -c "$dir/$n.properties" --cluster-id "$cluster" >/dev/null
    done
}

run_nodes() { # run_nodes COUNT: those that were formatted
    local n
    for ((n = 1; n <= $1; n++)); do
        MUSTER_OPTS='' "$muster" node -c "$dir/$n.properties" >"$dir/$n.log" 2>&1 &
        pids+=($!)
    done
}

await() { # await WHAT INTERVAL COMMAND...: repeats the command until it succeeds, for two minutes at most
    local deadline=$((SECONDS + 120))
    until "${@:3}"; do
        if ((SECONDS > deadline)); then
            tail -n 3 "$dir"/*.log >&2
            die "Timed out waiting for $1."
        fi
        sleep "$2"
    done
}

unfenced() { [[ $("$muster" brokers list 2>/dev/null | grep -c UNFENCED) == "$1" ]]; }

start_nodes() { # start_nodes COUNT: starts combined nodes and waits until all may own work
    format_nodes "$1"
    run_nodes "$1"
    await "$1 unfenced brokers" 1 unfenced "$1"
}

now() { echo $(($(date +%s%N) / 1000000)); }

commas() { sed -E ':more; s/([0-9])([0-9]{3})($|[, ])/\1,\2\3/; t more'; }

spread() { # spread < one number a line: minimum / median / maximum
    sort -n | awk '{ v[NR] = $1 } END { printf "%d / %d / %d\n", v[1], (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2, v[NR] }' | commas
}
