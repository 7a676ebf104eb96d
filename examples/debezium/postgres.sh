#!/usr/bin/env bash
# Runs a temporary PostgreSQL with schema.sql on loopback, until this script is stopped. Prints "ready" when it is.
#
#   postgres.sh PORT [SETTING=VALUE...]
set -euo pipefail
schema=$(realpath "$(dirname "$0")/schema.sql")
port=${1:?Usage: postgres.sh PORT [SETTING=VALUE...]}

bin=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
if [[ ! -x $bin/initdb ]]; then
    echo "PostgreSQL is missing. Install the Debian package postgresql." >&2
    exit 1
fi

dir=$(mktemp -d)
cd "$dir"
owner=(env)
if ((EUID == 0)); then # PostgreSQL refuses to run as root
    owner=(setpriv --reuid postgres --regid postgres --init-groups)
    chown postgres .
fi
trap '"${owner[@]}" "$bin/pg_ctl" stop -s -m immediate -D data 2>/dev/null || true; rm -rf "$dir"' EXIT

"${owner[@]}" "$bin/initdb" --no-sync -A trust -U shop data >/dev/null
printf '%s\n' "port=$port" "listen_addresses='127.0.0.1'" "unix_socket_directories=''" wal_level=logical \
    max_wal_senders=30 fsync=off "${@:2}" >>data/postgresql.conf
"${owner[@]}" "$bin/postgres" -D data &
# The server's own file, because another server may answer on the port.
until grep -qs '^ready' data/postmaster.pid; do
    kill -0 $! 2>/dev/null || exit 1
    sleep 0.1
done
"$bin/psql" -Xq -v ON_ERROR_STOP=1 -h 127.0.0.1 -p "$port" -U shop -f "$schema" postgres
echo ready
wait
