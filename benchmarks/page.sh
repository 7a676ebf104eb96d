#!/usr/bin/env bash
# Loads the status page of a small and a large cluster in headless Chromium, and prints its size and load times.
#
#   benchmarks/page.sh [LOADS] [IDLE_SECONDS]     default: 5 10
#
# Needs chromium and chromedriver.
set -euo pipefail
cd "$(dirname "$0")/.."
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT

mvn -B -ntp -q -DskipTests '-P!dist' -pl integration-tests -am package \
    dependency:build-classpath -Dmdep.outputFile=target/classpath.txt
version=$(sed -n '1,/<artifactId>muster<\/artifactId>/d; s:.*<version>\(.*\)</version>.*:\1:p' pom.xml | head -n 1)
java -cp "integration-tests/target/test-classes:$(<integration-tests/target/classpath.txt)" \
    "-Dmuster.dist=cli/target/muster-$version" io.muster.it.StatusPageFigures "$dir" "${1:-5}" "${2:-10}"
