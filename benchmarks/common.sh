# shellcheck shell=bash disable=SC2034 # the scripts that source this file use its variables
# The distribution under test: MUSTER_DIST, or the one built in this tree. To be sourced in the root of the tree.

die() {
    printf '%s: %s\n' "${0##*/}" "$1" >&2
    exit 1
}

version=$(sed -n '1,/<artifactId>muster<\/artifactId>/d; s:.*<version>\(.*\)</version>.*:\1:p' pom.xml | head -n 1)
dist=${MUSTER_DIST:-$PWD/cli/target/muster-$version}
muster=$dist/bin/muster
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
class_path="$PWD/benchmarks/target/classes:$dist/lib/*"
runs=${RUNS:-3}
[[ -x $muster ]] || die "There is no distribution in $dist: run 'mvn package', or set MUSTER_DIST to an unpacked one."
[[ $runs =~ ^[1-9][0-9]*$ ]] || die "RUNS is '$runs': set it to a positive number."

make_class_archive() { # now, so that no measurement pays for it
    [[ ${MUSTER_CDS:-} == off ]] || MUSTER_CDS=now "$muster" --version >/dev/null
}
