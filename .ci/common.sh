# shellcheck shell=bash
# Functions of the scripts in .ci. Sourcing this file changes to the root of the source tree.

# Under nohup every child process would ignore SIGHUP, which SignalIT sends.
if [[ -n $(trap -p HUP) ]]; then
  exec env --default-signal=HUP bash "$0" "$@"
fi
cd "$(dirname "${BASH_SOURCE[0]}")/.." || exit

# The compiler is faster with this collector. It is not in .mvn/jvm.config, because a JVM with two collectors does not start.
export MAVEN_OPTS=${MAVEN_OPTS:-}
[[ "$MAVEN_OPTS ${JAVA_TOOL_OPTIONS:-}" == *-X* ]] || MAVEN_OPTS+=" -XX:+UseParallelGC"

die() {
  echo "$0: $1" >&2
  exit 2
}

now() {
  date -u +%FT%TZ
}

duration() { # duration SECONDS
  printf '%d:%02d' $(($1 / 60)) $(($1 % 60))
}

install_tools() ( # install_tools COMMAND...: installs the Debian packages of the missing ones
  declare -A packages=([gcc]='gcc libc6-dev' [promtool]=prometheus [ip]=iproute2 [nft]=nftables [chromedriver]=chromium-driver
    [systemd-nspawn]=systemd-container [man]=man-db [gpg]=gnupg [nginx]=nginx-light [ps]=procps [pg_lsclusters]=postgresql)
  missing=
  for tool; do
    if ! command -v "$tool" >/dev/null || [[ $tool == gcc && ! -e /usr/include/dlfcn.h ]]; then
      missing+=" ${packages[$tool]:-$tool}"
    fi
  done
  [[ -n $missing ]] || return 0
  if ((EUID != 0)) || ! command -v apt-get >/dev/null; then
    die "Missing Debian packages:$missing. Install them, or run this script as root on Debian."
  fi
  echo "Installing$missing"
  # The packages are used as commands: their services must not start.
  policy=/usr/sbin/policy-rc.d
  if [[ ! -e $policy ]]; then
    trap 'rm -f "$policy"' EXIT
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
  fi
  apt-get update -qq || echo "apt-get update failed; using the package lists that are present" >&2
  # shellcheck disable=SC2086 # a list of words
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $missing >/dev/null
)

build_distribution() { # all artifacts, the test classes, and the launcher's class archive
  mvn -B -ntp -q clean verify -Pdist -DskipTests
  MUSTER_SKIP_BUILD=1 MUSTER_CDS=now bin/muster --version
}

tagged_files() { # tagged_files TAG
  grep -rlE "^ *@(Arch)?Tag\(\"$1\"\)" -s -- {.,integrations,libraries,packaging,testing}/*/src/test/java | sed 's:^\./::' || true
}

class_names() { # class_names SUFFIX < FILES: a value for -Dtest
  local names
  names=$(sed -n "s:.*/\(.*$1\)\.java$:\1:p" | paste -sd,)
  echo "${names:-none}"
}

# Maven after a build. Modules run one at a time, because a cluster saturates two cores while it starts.
prebuilt_mvn() {
  mvn -B -ntp -T1 -Dmaven.compiler.useIncrementalCompilation=false -Dmaven.test.redirectTestOutputToFile=true \
    -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false "$@"
}

# run_tagged TAG [MAVEN_OPTION...]. It stops short of the package phase, which would replace the distribution under test.
# The class names only save the start of a test JVM in modules without such tests.
run_tagged() {
  local files started
  files=$(tagged_files "$1")
  started=$(now)
  prebuilt_mvn test failsafe:integration-test failsafe:verify -am -pl "$(awk -F /src/test/ '{ print $1 }' <<<"$files" | sort -u | paste -sd,)" \
    "-Dgroups=$1" "-Dsurefire.reportNameSuffix=$1" "-Dtest=$(class_names Test <<<"$files")" "-Dit.test=$(class_names IT <<<"$files")" "${@:2}" &&
    check_skips "$started"
}

check_skips() { # check_skips SINCE
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" integration-tests/src/test/java/io/muster/it/build/SkippedTests.java . "$1" .ci/allowed-skips.txt
}
