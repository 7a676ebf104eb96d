#!/usr/bin/env bash
# Looks for bytes that a decoder neither reads nor refuses, with Jazzer, guided by coverage.
# Usage: integration-tests/fuzz.sh SECONDS [DECODER...]; the decoders are those of io.muster.it.fuzz.Decoder, all by default.
set -euo pipefail
cd "$(dirname "$0")/.."

seconds=${1:?usage: integration-tests/fuzz.sh SECONDS [DECODER...]}
shift
decoders=("$@")
[[ ${#decoders[@]} -gt 0 ]] || decoders=(LOG_ENTRY SNAPSHOT FEED REQUEST CONFIG IDENTITY SEGMENT SEGMENT_ENTRY)

work=$(pwd)/integration-tests/target/fuzz
mkdir -p "$work"
mvn -B -ntp -q test-compile -pl integration-tests -am
jazzer=com.code-intelligence:jazzer:0.30.0
mvn -B -ntp -q -N dependency:get -Dartifact=$jazzer
repository=${MAVEN_REPOSITORY:-$HOME/.m2/repository}
home=$(find cli/target -maxdepth 2 -name lib -path '*/muster-*' | head -n 1)
[[ -n $home ]] || { echo "build the distribution first: mvn package" >&2; exit 1; }

classes=integration-tests/target/test-classes:$(find "$home" -name '*.jar' | tr '\n' ':')
tools=$(find "$repository/com/code-intelligence" -name '*.jar' | tr '\n' ':')
for decoder in "${decoders[@]}"; do
    echo "== $decoder, $seconds s"
    corpus=$work/$decoder
    mkdir -p "$corpus"
    java -cp "$tools$classes" -Dmuster.fuzz.decoder="$decoder" io.muster.it.fuzz.Examples "$corpus"
    java -cp "$tools$classes" -Dmuster.fuzz.decoder="$decoder" com.code_intelligence.jazzer.Jazzer \
        --target_class=io.muster.it.fuzz.FuzzTarget --instrumentation_includes='io.muster.**' \
        --reproducer_path="$work" -artifact_prefix="$work/$decoder-" -max_total_time="$seconds" -print_final_stats=1 \
        -timeout=300 -rss_limit_mb=4096 "$corpus" 2>&1 | tee "$work/$decoder.log" | grep -aE '^(== |stat::|.*ERROR|Done)' || true
done
