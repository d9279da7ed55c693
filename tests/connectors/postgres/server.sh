#!/usr/bin/env bash
# usage: server.sh DIRECTORY PORT [OPTION...]
# Becomes a PostgreSQL server on loopback, for tests and demos; SIGQUIT ends it. Its user is "weir", with the password in PGPASSWORD. The
# same directory again goes on with its data, which survive a kill of the server but not a crash of the machine.
set -euo pipefail
programs=${POSTGRES_PROGRAMS:-$(printf '%s\n' /usr/lib/postgresql/*/bin | sort --version-sort | tail -1)}
[[ -x $programs/postgres ]] || { echo "there is no PostgreSQL server; install postgresql"; exit 3; }
cd "$1"
as_owner=(setpriv --pdeathsig QUIT)
if ((EUID == 0)); then  # the server refuses to run as root
  chown postgres .
  as_owner+=(--reuid postgres --regid postgres --clear-groups)
fi
if [[ ! -d data ]]; then
  echo "$PGPASSWORD" >password
  chmod a+r password
  "${as_owner[@]}" "$programs/initdb" --pgdata data --username weir --pwfile password --auth scram-sha-256 --no-locale --encoding UTF8 \
    --no-sync >/dev/null
fi
# Tests fill a disk by /dev/full, which refuses the fallocate of PostgreSQL 16 and later with another error than a full disk does.
settings=()
[[ $("$programs/postgres" --describe-config) != *file_extend_method* ]] || settings=(-c file_extend_method=write_zeros)
exec "${as_owner[@]}" "$programs/postgres" -D data -h 127.0.0.1 -p "$2" -k '' -c wal_level=logical -c max_replication_slots=64 \
  -c fsync=off -c shared_buffers=32MB -c dynamic_shared_memory_type=mmap "${settings[@]}" "${@:3}"
