#!/usr/bin/env bash
# check.sh: opens what earlier releases stored with the build of this repository, and compares everything that a user stored.
# One line a directory; exit 1 when anything differs. `check.sh --write VERSION` makes the directories of a new format version.
# The variables FORMAT and KIND choose directories, as in `FORMAT=3 KIND=streams check.sh`.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
write=; [ "${1:-}" = --write ] && write=$2
project=$here/../../..
work=$(mktemp -d); pids=()
trap 'for p in "${pids[@]:-}"; do [ -z "$p" ] || kill -9 "$p" 2>/dev/null || true; done; rm -rf "$work"' EXIT

ready() { # ready DIR...: waits until all nodes serve
  local dir; for dir; do
    for _ in $(seq 1 600); do
      [ -s "$dir/ports.json" ] && curl -fsS -o /dev/null "http://127.0.0.1:$(port "$dir" http)/readyz" 2>/dev/null && continue 2
      sleep 0.1
    done
    echo "not ready: $dir: $(tail -n 2 "$dir.log" | tr '\n' ' ')" >&2; return 1
  done
}
port() { [[ $(<"$1/ports.json") =~ \"$2\":\ *([0-9]+) ]] && echo "${BASH_REMATCH[1]}"; }
start() { # start DIR [FLAG...]
  local dir=$1; shift; rm -f "$dir/ports.json"
  node "$project/packages/programs/cli/bin/ottla.js" start --data-dir "$dir" --kafka-port 0 --grpc-port 0 --http-port 0 --set offsets.retention.minutes=52560000 "$@" >"$dir.log" 2>&1 & pids+=($!); disown $!
}
# The stored clusters have these addresses.
members=1@127.0.0.1:39194,2@127.0.0.1:39294,3@127.0.0.1:39394
# The system may have given one of these ports to an outgoing connection, which holds it for a minute after its end.
await_ports() {
  for _ in $(seq 1 120); do
    node -e 'for (const port of [39194, 39294, 39394, 39494, 39504, 39693, 39694, 39793, 39794]) net.createServer().listen(port, "127.0.0.1").unref()' 2>/dev/null && return
    sleep 1
  done
}
start_kind() { # start_kind KIND DIR
  local bucket=()
  [ ! -d "$2/bucket" ] || bucket=(--remote-storage-url "file://$2/bucket" --backup-enable true --set log.retention.check.interval.ms=1000)
  if [ "$1" = cluster ]; then
    await_ports
    for i in 1 2 3; do start "$2/n$i" --node-id $i --cluster-id released --metadata-nodes $members --peer-port "39${i}94" "${bucket[@]}"; done
    ready "$2"/n1 "$2"/n2 "$2"/n3
  elif [ "$1" = grown ]; then
    await_ports
    start_grown "$2" "${bucket[@]}"
  elif [ "$1" = sites ]; then
    await_ports
    for i in 1 2; do start "$2/n$i" --cluster-id "site$i" --grpc-port "39$((i + 5))93" --peer-port "39$((i + 5))94"; done
    ready "$2"/n1 "$2"/n2
  elif [ "$1" = host ]; then await_ports; start "$2/n1" --peer-port 39494 --brokers 2 "${bucket[@]}"; ready "$2"/n1
  else start "$2/n1" --peer-port 0 "${bucket[@]}"; ready "$2"/n1; fi
}
start_grown() { # start_grown DIR [FLAG...]: the first node has no list of peers, and the others know only the first
  local dir=$1; shift
  start "$dir/n1" --peer-port 39194 "$@"
  for i in 2 3; do start "$dir/n$i" --peer-port "39${i}94" --join 127.0.0.1:39194 "$@"; done
  ready "$dir"/n1 "$dir"/n2 "$dir"/n3
}
stop() { # stop SIGNAL
  for p in "${pids[@]}"; do kill "-$1" "$p" 2>/dev/null || true; done
  for p in "${pids[@]}"; do while kill -0 "$p" 2>/dev/null; do sleep 0.05; done; done
  pids=()
}

grpc() { echo "127.0.0.1:$(port "$1/n1" grpc)"; }
apps() { # apps STEP DIR
  node "$here/apps.mjs" "$1" "$project/packages/programs/cli/bin/ottla.js" "$(grpc "$2")" "http://127.0.0.1:$(port "$2/n1" http)" "$2/apps"
}
jobs_of() { # jobs_of STEP DIR
  node "$here/jobs.mjs" "$1" "$project/packages/programs/cli/bin/ottla.js" "$(grpc "$2")"
}
keys_of() { # keys_of STEP DIR [SOURCE…]
  node "$here/keys.mjs" "$1" "$project/packages/programs/cli/bin/ottla.js" "$(grpc "$2")" "${@:3}"
}
failures_of() { # failures_of STEP DIR
  node "$here/failures.mjs" "$1" "$project/packages/programs/cli/bin/ottla.js" "$(grpc "$2")"
}
periods_of() { # periods_of STEP DIR
  node "$here/periods.mjs" "$1" "$project/packages/programs/cli/bin/ottla.js" "$(grpc "$2")"
}
options_of() { # options_of STEP DIR
  node "$here/options.mjs" "$1" "$project/packages/programs/cli/bin/ottla.js" "$(grpc "$2")"
}
steps_of() { # steps_of STEP DIR
  node "$here/steps.mjs" "$1" "$project/packages/programs/cli/bin/ottla.js" "$(grpc "$2")"
}
sites_of() { # sites_of STEP
  node "$here/sites.mjs" "$1" "$project/packages/programs/cli/bin/ottla.js" 127.0.0.1:39693 127.0.0.1:39793
}
restored() { # restored DIR FORMAT: a node that is made from the bucket alone continues too
  node "$project/packages/programs/cli/bin/ottla.js" restore "file://$1/bucket" --data-dir "$1/copy/n1" >"$1/restore.log" 2>&1 ||
    { tail -n 2 "$1/restore.log" >&2; return 1; }
  start_kind node "$1/copy" && jobs_of continue "$1/copy" && { [ "$2" -lt 10 ] || steps_of continue "$1/copy"; } && stop TERM
}
archive() { # archive DIR FILE
  (cd "$1" && tar --sort=name --exclude=ports.json --exclude=reserve -cJf "$2" -- */)
}
contents() { # contents KIND DIR: prints what must equal the stored JSON
  if [ "$1" = streams ]; then node "$here/streams.mjs" continue "$(grpc "$2")" "$2/state"; else node "$here/read.mjs" "$(grpc "$2")"; fi
}

if [ -n "$write" ]; then
  mkdir -p "$here/$write"
  for kind in ${KIND:-clean killed cluster grown host streams sites embedded}; do
    dir=$work/$kind; mkdir -p "$dir"/n1
    if [ "$kind" = embedded ]; then
      # The program kills itself.
      node "$here/steps.mjs" hold "$dir/n1" || [ $? = 137 ]
      archive "$dir" "$here/$write/$kind.tar.xz"
      continue
    fi
    [[ $kind != cluster && $kind != grown ]] || mkdir "$dir"/n2 "$dir"/n3
    [[ $kind = streams || $kind = sites ]] || mkdir "$dir"/bucket
    start_kind "$kind" "$dir"
    if [ "$kind" = streams ]; then node "$here/streams.mjs" write "$(grpc "$dir")" "$dir/state"
    elif [ "$kind" = sites ]; then sites_of write
    else
      node "$here/write.mjs" "$(grpc "$dir")" "$([ "$kind" = cluster ] && echo 3 || echo 1)"
      contents "$kind" "$dir" >"$here/$write/$kind.json"
      source=$work/source-$kind; mkdir "$source"; start "$source" --peer-port 0; ready "$source"
      keys_of write "$dir" "127.0.0.1:$(port "$source" kafka)" "127.0.0.1:$(port "$source" grpc)"
      apps write "$dir"
      failures_of write "$dir"
      periods_of write "$dir"
      options_of write "$dir"
      steps_of write "$dir"
      [ "$kind" != grown ] || periods_of grown "$dir"
      jobs_of write "$dir"
    fi
    [[ $kind = killed || $kind = sites ]] && stop KILL || stop TERM
    archive "$dir" "$here/$write/$kind.tar.xz"
    # Later builds must continue as the release itself does.
    [ "$kind" != streams ] || { start_kind "$kind" "$dir"; contents "$kind" "$dir" >"$here/$write/$kind.json"; stop TERM; }
  done
  exit 0
fi

failed=0
check() { # check ARCHIVE [FOLDER]: without this folder of the archive
  local kind name dir; kind=$(basename "$1" .tar.xz); name="$(basename "$(dirname "$1")")/$kind${2:+ without $2}"; dir=$(mktemp -d -p "$work")
  tar -C "$dir" ${2:+--exclude="$2"} -xJf "$1"
  if [ "$kind" = sites ]; then
    if start_kind sites "$dir" && sites_of continue; then echo "$name: whole"; else echo "$name: DIFFERS"; failed=1; fi
  elif [ "$kind" = embedded ]; then
    if node "$here/steps.mjs" release "$dir/n1"; then echo "$name: whole"; else echo "$name: DIFFERS"; failed=1; fi
  elif { [ ! -d "$dir/bucket" ] || restored "$dir" "${name%/*}"; } &&
    start_kind "$kind" "$dir" && contents "$kind" "$dir" >"$dir.json" && diff -U 2 "${1%.tar.xz}.json" "$dir.json" >"$dir.diff" &&
    { [ "$kind" != grown ] || periods_of grown "$dir"; } &&
    { [ "${name%/*}" -lt 8 ] || [ "$kind" = streams ] || periods_of continue "$dir"; } &&
    { [ ! -d "$dir/apps" ] || apps continue "$dir"; } && { [ ! -d "$dir/bucket" ] || jobs_of continue "$dir"; } &&
    { [ "${name%/*}" -lt 5 ] || [ "$kind" = streams ] || keys_of continue "$dir"; } &&
    { [ "${name%/*}" -lt 7 ] || [ "$kind" = streams ] || failures_of continue "$dir"; } &&
    { [ "${name%/*}" -lt 9 ] || [ "$kind" = streams ] || options_of continue "$dir"; } &&
    { [ "${name%/*}" -lt 10 ] || [ "$kind" = streams ] || steps_of continue "$dir"; }; then echo "$name: whole"
  else echo "$name: DIFFERS"; head -n 30 "$dir.diff" 2>/dev/null || true; failed=1; fi
  stop TERM
}
for archive in "$here"/${FORMAT:-*}/${KIND:-*}.tar.xz; do
  check "$archive"
  # The stores are then restored from their changelogs.
  [[ $archive != */streams.tar.xz ]] || check "$archive" state
done
exit $failed
