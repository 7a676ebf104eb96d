#!/usr/bin/env bash
# One resource on three voters and many brokers: real members, many in a few JVMs, whose work does nothing. Shows how long the creation
# takes, when every partition is served, what a member holds in memory, and whether load alone cost anybody anything.
#
#   benchmarks/many.sh [BROKERS] [PARTITIONS] [REPLICAS] [JVMS] [WARM]     default: 12 200000 3 1 0
#
# WARM partitions are created first, so that the processes have compiled what they need: on few cores that is most of the work.
set -euo pipefail
cd "$(dirname "$0")/.."
source benchmarks/nodes.sh

brokers=${1:-12}
partitions=${2:-200000}
replicas=${3:-3}
jvms=${4:-1}
warm=${5:-0}
first_port=$((30000 + RANDOM % 2000)) # each member takes the next one
lib=$(echo cli/target/muster-*/lib)
heap_mb=$((100 + (brokers * 5 + (partitions + warm) * replicas * 1100 / 1000000) / jvms)) # as docs/sizing.md gives it

ask() { # ask JVM COMMAND
    local answer
    printf '%s\n' "$2" >&"${to[$1]}"
    read -r answer <&"${from[$1]}"
    printf '%s' "$answer"
}

format_nodes 3 controller
run_nodes 3
for ((j = 0; j < jvms; j++)); do
    mkfifo "$dir/to$j" "$dir/from$j"
    java "-Xmx${heap_mb}m" "-Dlogback.configurationFile=${lib%lib}conf/logback.xml" -cp "benchmarks/target/classes:$lib/*" \
        io.muster.bench.ManyMembers "$dir" "$cluster" "$MUSTER_BOOTSTRAP" $((10 + j * brokers / jvms)) $((brokers / jvms)) \
        $((first_port + j * brokers / jvms)) <"$dir/to$j" >"$dir/from$j" 2>"$dir/members$j.log" &
    pids+=($!)
    exec {out}>"$dir/to$j" {in}<"$dir/from$j"
    to[j]=$out
    from[j]=$in
done
for ((j = 0; j < jvms; j++)); do
    read -r ready <&"${from[j]}"
    [[ $ready == ready ]]
done
printf '%s brokers in %s JVMs are ready\n' "$brokers" "$jvms"

create() { # create NAME PARTITIONS EXPECTED: waits until EXPECTED partitions in all are led
    local began led=0 j
    began=$(now)
    bin/muster resources create "$1" --partitions "$2" --replicas "$replicas" --timeout 900s >/dev/null
    printf 'create %s x %s: %s ms\n' "$2" "$replicas" $(($(now) - began))
    while ((led < $3)) && (($(now) - began < 900000)); do
        sleep 0.2
        led=0
        for ((j = 0; j < jvms; j++)); do led=$((led + $(ask "$j" leads))); done
    done
    printf 'led by their owners: %s after %s ms\n' "$led" $(($(now) - began))
}

if ((warm > 0)); then
    create warm "$warm" "$warm"
    show_harm
fi
before=$(ask 0 heap)
create large "$partitions" $((warm + partitions))
show_harm # first, because measuring the heap pauses the JVM
printf 'live heap of a member: %s kB more than before\n' $((($(ask 0 heap) - before) * jvms / brokers))
for n in 1 2 3; do
    printf 'voter %s: %s\n' "$n" "$(grep VmHWM "/proc/${pids[n - 1]}/status" 2>/dev/null || echo 'has ended')"
done
