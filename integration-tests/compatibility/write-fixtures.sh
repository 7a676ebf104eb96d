#!/usr/bin/env bash
# Writes the fixtures of one format level. See docs/compatibility-guards.md.
# Usage: write-fixtures.sh DISTRIBUTION LEVEL [COMMIT [EARLIER]]     Needs the loopback ports 14700 to 14705.
#   COMMIT    the release that DISTRIBUTION was built from; it becomes part of the directory name
#   EARLIER   a distribution below LEVEL that creates the cluster; required unless LEVEL is the newest of DISTRIBUTION
set -euo pipefail

die() {
    echo "write-fixtures: $1" >&2
    exit 1
}

[[ $# -ge 2 && $# -le 4 && -x $1/bin/muster && $2 =~ ^[1-9][0-9]*$ ]] || die "usage: $0 DISTRIBUTION LEVEL [COMMIT [EARLIER]]"
home=$(cd "$1" && pwd)
muster=$home/bin/muster
level=$2
earlier=${4:+$(cd "$4" && pwd)/bin/muster}
here=$(cd "$(dirname "$0")" && pwd)
target=$here/fixtures/level-$level${3:+-$3}
[[ ! -e $target ]] || die "$target exists. Released fixtures are never rewritten; add a format level."

work=$(cd "$(mktemp -d)" && pwd -P)
trap 'kill -9 $(jobs -p) 2>/dev/null || true; echo "write-fixtures: failed; the logs are in $work" >&2' EXIT
cd "$work"
mkdir -p out/answers
# The log records the user of each change.
export MUSTER_OPTS="-XX:TieredStopAtLevel=1 -Duser.name=operator" MUSTER_CDS=${MUSTER_CDS:-off} XDG_CONFIG_HOME=$work/out
bootstrap=127.0.0.1:14701
pids=()

admin() { "$muster" "$@" --bootstrap $bootstrap; }
anonymize() { sed "s#$work#/srv/muster#g"; }
unfenced() { [[ $(admin brokers list -o json | grep -c '"state": "UNFENCED"') == "$1" ]]; }
is_forgotten() { [[ $(admin brokers list -o json) != *"\"id\": $1,"* ]]; }
has_history() { [[ $(admin history --limit 50) == *"$1"* ]]; }
has_checkpoints() { [[ $(admin checkpoints list "$1" -o json) == *'"partition": 0'* ]]; }
has_failed_job() { [[ $(admin jobs list --failing) == *sync* ]]; }
has_new_snapshot() { [[ -n $(find node-1 -name 'snapshot.*[0-9]' -newer changed) ]]; }

await() {
    local deadline=$((SECONDS + 90))
    until "$@"; do
        ((SECONDS < deadline)) || die "timed out waiting for: $*"
        sleep 0.5
    done
}

format() { # ID [KEY=VALUE...]
    printf '%s\n' "node.id=$1" "log.dir=$work/node-$1" "listener=127.0.0.1:1470$1" shutdown.timeout.ms=1000 \
        broker.heartbeat.interval.ms=200 "controller.quorum.bootstrap.servers=$bootstrap" "${@:2}" >"$1.properties"
    "$muster" storage format -c "$1.properties" --cluster-id 6d757374-6572-4000-8000-000000000001 -o json |
        anonymize >"identity-$1.json"
}

start() {
    if ((level >= 4 && $1 > 1)); then
        local program=DataBroker
        ((level < 8)) || program=SavingBroker
        java -XX:TieredStopAtLevel=1 -cp "$home/lib/*" "$here/programs/$program.java" "$1.properties" "data-$1" >>"$1.log" 2>&1 &
    elif ((level >= 7)); then # a plain node would get no work beside the others
        "$muster" node -c "$1.properties" --workload witness >>"$1.log" 2>&1 &
    else
        "$muster" node -c "$1.properties" >>"$1.log" 2>&1 &
    fi
    pids[$1]=$!
}

start_log_broker() { # LENGTH
    java -XX:TieredStopAtLevel=1 -cp "$home/lib/*" "$here/programs/LogBroker.java" 5.properties data-5 "$1" >>5.log 2>&1 &
    pids[5]=$!
}

start_broker() {
    format "$1" process.roles=broker "broker.rack=rack-$1" broker.tags=disk=ssd "broker.endpoints=http=app-$1.invalid:80"
    ((level < 6)) || echo "broker.version=v$1" >>"$1.properties"
    ((level < 8)) || echo broker.load.interval.ms=1000 >>"$1.properties"
    start "$1"
}

stop() {
    kill "${pids[$1]}"
    wait "${pids[$1]}" || (($? == 143)) # an application exits with the status of SIGTERM
}

format 1 process.roles=controller quorum.listener=127.0.0.1:14700 controller.quorum.voters=1@127.0.0.1:14700 \
    snapshot.interval.batches=100
if [[ -n $earlier ]]; then
    muster=$earlier start 1
    await admin balance pause --for 1h
    stop 1
fi
start 1
start_broker 2
if [[ -n $earlier ]]; then
    await unfenced 1 # its data id then gets a record of its own
    admin features finalize "$level"
fi
start_broker 3
await unfenced 2

# These changes are in both the log and a snapshot.
admin resources create orders --partitions 4 --replicas 2 --request-id create-orders -o json >out/create-orders.json
admin resources create deleted --partitions 2 --replicas 1
admin resources create ledger --partitions 2 --replicas 2 --state durable --ownership fenced --tags disk=ssd
admin resources delete deleted
admin brokers lift-hold --for 1h
((level < 8)) || await has_history "became heavier"
answers=("brokers list" "resources list" "partitions list")
if ((level >= 2)); then
    admin balance pause --for 1h
    start_broker 4
    await unfenced 3
    admin brokers cordon 4
    stop 4
    admin brokers remove 4 --reason retired
    admin brokers free-id 4
    admin resources alter orders --partitions 5 --accept-remap
    admin resources alter orders --property owner=shop --weight 200 --replacement-delay 1h
    admin partitions reassign orders/0 --replicas 3,2
    admin brokers set 3 --capacity 150
    admin settings set moves.per.broker.max=7 --reason tuning
    admin access revoke operator/former --reason left
    answers+=("operations list" "access list" "settings describe moves.per.broker.max")
fi
if ((level >= 3)); then
    admin resources alter ledger --release-timeout 2m --serve-without-quorum on
fi
if ((level >= 4)); then
    admin resources create stream --partitions 2 --replicas 2 --state replicated --min-ready 2
    answers+=("partitions list --under-replicated")
fi
if ((level >= 5)); then
    printf '%s\n' node.id=auto process.roles=broker "log.dir=$work/node-auto" listener=127.0.0.1:14704 \
        "controller.quorum.bootstrap.servers=$bootstrap" >auto.properties
    "$muster" storage format -c auto.properties --cluster-id 6d757374-6572-4000-8000-000000000001
    "$muster" node -c auto.properties >auto.log 2>&1 &
    pids[4]=$!
    await unfenced 3
    stop 4
    admin settings set broker.forget.after.ms=1000
    await is_forgotten 100000
fi
if ((level >= 6)); then
    admin resources alter ledger --property "schema=$(printf '%0300d' 0)"
    kill -STOP "${pids[3]}" # its lease is withdrawn before it is fenced
    await unfenced 1
    kill -CONT "${pids[3]}"
    await unfenced 2
fi
if ((level >= 7)); then
    # A written partition has an unclean election, and then waits for its files. Its broker has a forgotten copy.
    format 5 process.roles=broker broker.tags=store=log
    sed -i 's/:14705$/:14704/' 5.properties
    start_log_broker 1
    await unfenced 3
    admin resources create journal --partitions 1 --replicas 1 --state replicated --min-ready 1 --tags store=log
    await has_history "first write"
    kill -9 "${pids[5]}"
    start_log_broker 1
    await has_history "unclean election"
    kill -9 "${pids[5]}"
    sed -i 's/^log.dir.id=.*/log.dir.id=another/; /^log.id=/d' data-5/muster-data.properties
    start_log_broker 0
    await has_history "has no files"
    await has_history "keeps forgotten copies"
    stop 5
fi
if ((level >= 8)); then
    admin resources pause ledger
    await admin checkpoints clear ledger
    admin checkpoints set ledger/1 --base64 AP8=
    admin resources resume ledger
    format 7 process.roles=broker
    sed -i 's/:14707$/:14705/' 7.properties
    java -XX:TieredStopAtLevel=1 -Duser.timezone=Asia/Tokyo -cp "$home/lib/*" "$here/programs/JobBroker.java" 7.properties >7.log 2>&1 &
    pids[7]=$!
    await has_failed_job
    await has_checkpoints report
    await has_checkpoints sweep
    answers+=("checkpoints list --values" "jobs list")
fi
if ((level >= 9)); then
    admin resources create trusting --partitions 1 --replicas 1 --proof-of-death always
    format 6 process.roles=broker
    sed -i 's/:14706$/:14704/' 6.properties
    java -XX:TieredStopAtLevel=1 -cp "$home/lib/*" "$here/programs/Candidate.java" 6.properties >6.log 2>&1 &
    pids[6]=$!
    await has_history "entered the election primary;"
fi
touch changed
if ((level >= 6)); then
    java -XX:TieredStopAtLevel=1 -cp "$home/lib/*" "$here/programs/StrictReader.java" $bootstrap 110
fi
await has_new_snapshot

# These follow the snapshot. Without brokers the state no longer changes, so the answers describe the files exactly.
if ((level >= 7)); then
    admin resources alter orders --lead-timeout 2m --prepare-timeout 1h
    admin resources delete journal
    await is_forgotten 5
fi
((level < 9)) || admin resources alter orders --proof-of-death always
((level < 9)) || stop 6
((level < 8)) || stop 7
admin resources create late --partitions 1 --replicas 1
stop 3
stop 2
await unfenced 0
if ((level >= 8)); then # the controller must forget what the owners of the jobs have reported
    kill -9 "${pids[1]}"
    wait "${pids[1]}" || true
    start 1
    await admin jobs list
fi
for answer in "${answers[@]}"; do
    # shellcheck disable=SC2086 # one word for each argument
    admin $answer -o json >"out/answers/${answer// /_}.json"
done
if ((level >= 2)); then
    admin backup create out/cluster.backup
    admin resources alter orders --property owner=billing --dry-run -o json >out/plan.json
    "$muster" cert ca --dir tls
    "$muster" cert user admin --ca tls --dir tls
    "$muster" context set staging --bootstrap staging.invalid:9090
    "$muster" context set production --bootstrap one.invalid:9090,two.invalid:9090 --config tls/*admin.properties
    "$muster" context use production
    anonymize <out/muster/contexts.properties >contexts
    mv contexts out/muster/contexts.properties
fi
kill -9 "${pids[1]}" # no final snapshot: the next start must replay the log
wait "${pids[1]}" || true
"$muster" log dump -c 1.properties --all -o json | anonymize >log-dump.json

# An archive keeps empty directories and compresses the preallocated log segment.
shopt -s nullglob
jar --create --no-manifest --file out/nodes.zip node-[123a]* data-[23] identity-[123].json log-dump.json
mv out "$target"
trap - EXIT
rm -r "$work"
