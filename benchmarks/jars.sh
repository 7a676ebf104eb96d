#!/usr/bin/env bash
# The number and size of the jars that each artifact adds to an application. Needs the jars of `mvn package`.
set -euo pipefail
cd "$(dirname "$0")/.."
source benchmarks/common.sh

tree=$(mktemp)
trap 'rm -f "$tree"' EXIT

printf '| artifact | jars | size |\n|---|---|---|\n'
for path in client broker-agent voter packaging/embedded; do
    module=${path##*/}
    if [[ $module == embedded ]]; then # its jar contains most dependencies, and its published POM lists the rest
        project=(-f "$path/target/dependency-reduced-pom.xml")
    else
        project=(-pl "$path" -am) # the module comes last, and overwrites the file
    fi
    mvn -B -q "${project[@]}" dependency:tree -Dscope=runtime "-DoutputFile=$tree" >&2
    jars=("$path/target/muster-$module-$version.jar")
    while IFS=: read -r _ artifact _ its_version _; do
        jar=$artifact-$its_version.jar
        case $artifact in
            # The distribution has these in one jar, without Ratis's own gRPC.
            muster-quorum) jars+=("quorum/target/$jar") ;;
            ratis-*) jars+=("${MAVEN_REPOSITORY:-$HOME/.m2/repository}/org/apache/ratis/$artifact/$its_version/$jar") ;;
            *) if [[ -e $dist/lib/$jar ]]; then jars+=("$dist/lib/$jar"); fi ;; # the others are relocated into the jar of the broker agent
        esac
    done < <(grep -E ':(compile|runtime)$' "$tree")
    bytes=$(cat "${jars[@]}" | wc -c)
    printf "| \`muster-%s\` | %d | %d MB |\n" "$module" "${#jars[@]}" $(((bytes + 500000) / 1000000))
done
