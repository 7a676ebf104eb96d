#!/usr/bin/env bash
# Creates RUNS large resources one after the other on three new nodes, and shows whether the load alone fenced a broker or let a
# lease lapse.
#
#   benchmarks/large.sh [PARTITIONS] [REPLICAS]     default: 250000 2
set -euo pipefail
cd "$(dirname "$0")/.."
source benchmarks/nodes.sh

partitions=${1:-250000}
replicas=${2:-2}
export MUSTER_HEAP_OPTS=${MUSTER_HEAP_OPTS:--Xms1500m -Xmx1500m}

logged() { cat "$dir"/*.log | grep -c "$1" || true; }

start_nodes 3
for ((i = 1; i <= runs; i++)); do
    began=$(now)
    "$muster" resources create "large-$i" --partitions "$partitions" --replicas "$replicas" --timeout 120s >/dev/null
    echo $(($(now) - began)) >>"$dir/times"
done
sleep 4 # longer than the session timeout
printf '| resource | creation, ms | leases that lapsed | brokers fenced |\n|---|---|---|---|\n'
printf '| %s × %s | %s | %s | %s |\n' "$(commas <<<"$partitions")" "$replicas" "$(spread <"$dir/times")" \
    "$(logged 'the lease has expired')" "$(logged 'Fencing broker')"
