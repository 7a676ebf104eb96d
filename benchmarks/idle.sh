#!/usr/bin/env bash
# What three nodes without work cost: processor time, threads, live heap and resident memory of the controller's node and of a follower. Below the
# table, comment lines show how often their threads wake up.
#
#   benchmarks/idle.sh [SECONDS] [WARM_UP_SECONDS]     default: 30 900
set -euo pipefail
cd "$(dirname "$0")/.."
source benchmarks/nodes.sh

seconds=${1:-30}
start_nodes 3
sleep "${2:-900}"

ticks() { awk '{ print $14 + $15 }' "/proc/$1/stat"; }
wakes() { # wakes PID: a line "STATUS-FILE NAME COUNT" for each thread
    awk '/^Name:/ { sub(/^Name:[ \t]*/, ""); gsub(/ /, "_"); name = $0 }
        /^voluntary/ { print FILENAME, name, $2 }' "/proc/$1/task/"*/status 2>/dev/null || true
}

for i in 0 1 2; do
    ticks "${pids[i]}" >"$dir/ticks$i"
    wakes "${pids[i]}" >"$dir/wakes$i"
done
sleep "$seconds"
for i in 0 1 2; do
    ticks "${pids[i]}" >"$dir/ticks-now$i"
    wakes "${pids[i]}" >"$dir/now$i"
    awk '/^VmRSS:/ { print $2 / 1024 }' "/proc/${pids[i]}/status" >"$dir/resident$i"
done

live_heap_mb() { # live_heap_mb PID
    "${java%java}jcmd" "$1" GC.run >/dev/null
    "${java%java}jcmd" "$1" GC.heap_info | awk '/ total / && match($0, /used [0-9]+K/) { kb += substr($0, RSTART + 5, RLENGTH - 6) }
        END { printf "%.0f", kb / 1024 }'
}

show() { # show ROLE INDEX
    awk -v ticks="$(($(<"$dir/ticks-now$2") - $(<"$dir/ticks$2")))" -v s="$seconds" -v role="$1" -v hz="$(getconf CLK_TCK)" \
        -v heap="$(live_heap_mb "${pids[$2]}")" -v resident="$(<"$dir/resident$2")" -v details="$dir/details" '
        NR == FNR { before[$1] = $3; next }
        { threads++; name = $2; gsub(/[0-9]+/, "#", name); count[name]++; woke[name] += $3 - before[$1] }
        END {
            printf "| %s | %.1f %% | %d | %d MB | %d MB |\n", role, 100 * ticks / hz / s, threads, heap, resident
            for (name in woke) if (woke[name] / s >= 0.5)
                printf "# %-10s %-16s %3d threads %7.1f wakes/s\n", role, name, count[name], woke[name] / s >>details
        }' "$dir/wakes$2" "$dir/now$2"
}

leader=$("$muster" quorum status | awk '/^LeaderId/ { print $2 }')
: >"$dir/details"
printf '| node | share of one core | threads | live heap | resident memory |\n|---|---|---|---|---|\n'
show controller $((leader - 1))
show follower $((leader % 3))
sort -k2,2 -k6,6nr "$dir/details"
