#!/usr/bin/env bash
# Wrote the fixtures of interrupted clusters, from those of c770419e. See docs/compatibility-guards.md.
# Usage: write.sh DISTRIBUTION     Needs 0.5.0, the last release that runs below level 8, and the loopback ports 14700 to 14717.
set -euo pipefail

home=$(cd "$1" && pwd)
here=$(cd "$(dirname "$0")" && pwd)
fixtures=$here/../fixtures
work=$(cd "$(mktemp -d)" && pwd -P)
trap 'echo "write: failed; the logs are in $work" >&2' EXIT
javac -cp "$home/lib/*" -d "$work/program" "$here/InterruptedCluster.java"
javac -cp "$home/lib/*" -d "$work/crash-point" "$here/RecordTiming.java"

unpack() { # FIXTURE
    mkdir "$work/$1"
    cd "$work/$1"
    jar --extract --file "$fixtures/$1/nodes.zip"
}

step() { # NAME [CLASSES]
    java -XX:TieredStopAtLevel=1 -Duser.name=operator "-Dlogback.configurationFile=$home/conf/logback.xml" \
        -cp "${2:+$2:}$work/program:$home/lib/*" InterruptedCluster "$1" >>"$1.log" 2>&1
}

pack() { # FIXTURE
    mkdir "$fixtures/$1"
    "$home/bin/muster" log dump -c 1.properties --all -o json | sed "s#$PWD#/srv/muster#g" >log-dump.json
    jar --create --no-manifest --file "$fixtures/$1/nodes.zip" node-[0-9] data-[0-9] log-dump.json
    [[ ! -e cluster.backup ]] || mv cluster.backup "$fixtures/$1"
}

unpack level-5-c770419e
step killed
pack level-5-killed
step finalized "$work/crash-point"
pack level-8-without-terms

unpack level-4-c770419e
step drained
step recovered
pack level-4-recovered

trap - EXIT
rm -r "$work"
