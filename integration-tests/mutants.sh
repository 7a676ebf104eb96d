#!/usr/bin/env bash
# Plants bugs in the code that trust rests on, one at a time, in a copy of the last commit. The named tests must fail for each.
set -euo pipefail
cd "$(dirname "$0")/.."

copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
git clone -q . "$copy"
cd "$copy"
survivors=0

plant() { # plant BUG CLASS RIGHT WRONG MODULE TESTS
    local file code
    file=$(git ls-files "*/src/main/*/$2.java")
    code=$(<"$file")
    [[ $code == *"$3"* ]] || { echo "$file no longer contains: $3" >&2; exit 2; }
    printf '%s\n' "${code/"$3"/"$4"}" >"$file"
    # A build that fails for another reason ends the script, and catches nothing.
    mvn -B -ntp test -pl ":muster-$5" -am "-Dtest=$6" -Dsurefire.failIfNoSpecifiedTests=false \
        -Dmaven.test.failure.ignore=true >build.log 2>&1 || { tail -n 30 build.log >&2; exit 2; }
    if grep -q '^\[ERROR\] Tests run:' build.log; then
        echo "caught by $6: $1"
    else
        echo "SURVIVED $6: $1"
        survivors=$((survivors + 1))
    fi
    git checkout -q -- "$file"
}

plant "Ratis stores the term itself" MembershipRules 'ratis().storeTermIn(own.term());' '' quorum QuorumGuardTest
plant "a term that was not stored stays in effect" RatisInternals 'revertTo(file.getMetadata());' '' quorum FailedWriteTest
plant "a truncation is not recorded" OwnProgress 'next.write(storage);' '' quorum FailedWriteTest
plant "no check of the receiver" QuorumGuard '!self.equals(sender.getReplyId())' 'self.isEmpty()' quorum QuorumGuardTest
plant "a joiner starts with the full list" RatisMetadataLog 'settings.voters() : List.of()' 'settings.voters() : List.copyOf(settings.voters())' \
    quorum QuorumRecoveryTest
plant "finalize skips fenced brokers" ClusterSoftware 'for (Broker broker : image.brokers()) {' \
    'for (Broker broker : image.brokers()) { if (broker.isFenced()) { continue; }' controller FinalizeLevelTest
plant "the writer takes its own newest level" Speculation 'image.formatLevel(),' 'LogCodec.NEWEST_LEVEL,' controller SpeculationTest
plant "the name in a message is believed" QuorumGuard 'why = whyCertificateRefused(peer, sender.getRequestorId());' '' cli TlsClusterTest
plant "offsets are not raised at a recovery" Generation 'editor.build(firstOffset(generation),' 'editor.build(image.nextOffset(),' \
    metadata-log GenerationTest
((survivors == 0))
