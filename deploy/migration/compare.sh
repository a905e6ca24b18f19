#!/usr/bin/env bash
# Compares topics of Kafka with the copies that MirrorMaker has made in Ottla, and changes nothing. See `ottla manual mirror-maker`.
set -euo pipefail

usage='usage: compare.sh ends TOPIC...            do the copies end with the same records?
       compare.sh offsets <KAFKA.csv >OTTLA.csv   translates lines of topic,partition,offset
KAFKA and OTTLA must have the addresses for Kafka clients. Options of kcat may follow an address, such as "-F login.conf".'

fail() { echo "$1" >&2; exit 1; }

records() { # records CLUSTER OFFSET FORMAT: the committed records of the partition from this offset on
  kcat -C -q -e -b $1 -t "$topic" -p "$partition" -o "$2" -f "$3" -X isolation.level=read_committed -X auto.offset.reset=earliest
}
count() { records "$KAFKA" "$1" . | wc -c; }
checksum() { records "$1" "$2" '%T %K %k %S %s %h\n' | cksum; }
end_of() { # end_of CLUSTER ISOLATION
  kcat -Q -q -b $1 -t "$topic:$partition:-1" -X "isolation.level=$2" -X log_level=3 | grep -Eo ' [0-9]+$' | tr -d ' '
}

# Sets `copied` to the offset in the copy, or fails. The copy has no aborted records and no markers of transactions. So if 40 committed
# records follow an offset in Kafka, its place in the copy is 40 before the end. The checksums show whether that holds.
translate() { # translate OFFSET PROBLEM
  local left end original copy
  left=$(count "$1")
  end=$(end_of "$OTTLA" read_uncommitted)
  copied=$((end - left))
  [ "$copied" -ge 0 ] || fail "$topic-$partition: $2"
  original=$(checksum "$KAFKA" "$1")
  copy=$(checksum "$OTTLA" "$copied")
  [ "$original" = "$copy" ] || fail "$topic-$partition: $2"
}

compare_end() {
  local end stable offset left=0 back=1
  end=$(end_of "$KAFKA" read_uncommitted)
  stable=$(end_of "$KAFKA" read_committed)
  [ "$stable" = "$end" ] || fail "$topic-$partition: a transaction is open in Kafka, or a producer still writes; stop it, and try again"
  # The last offsets may have only markers and aborted records.
  offset=$end
  while [ "$left" -eq 0 ] && [ "$offset" -gt 0 ]; do
    offset=$((end > back ? end - back : 0))
    left=$(count "$offset")
    back=$((back * 8))
  done
  translate "$offset" 'the copy does not end with the last records of Kafka; let MirrorMaker run, see its log, and try again'
}

[ -n "${KAFKA:-}" ] && [ -n "${OTTLA:-}" ] || fail "$usage"
if [ "${1:-}" = ends ] && [ $# -gt 1 ]; then
  for topic in "${@:2}"; do
    partitions=$(kcat -L -b $KAFKA -t "$topic" -X allow.auto.create.topics=false | sed -n 's/^ *partition \([0-9]*\),.*/\1/p')
    [ -n "$partitions" ] || fail "Kafka has no topic $topic"
    for partition in $partitions; do compare_end; done
    echo "$topic: each partition ends with the last records of Kafka"
  done
elif [ "$*" = offsets ]; then
  lines=
  while read -r line || [ -n "$line" ]; do
    [ -n "$line" ] || continue
    [[ $line =~ ^\"?([A-Za-z0-9._-]+)\"?,([0-9]+),([0-9]+)$ ]] || fail "this line is not topic,partition,offset: $line"
    topic=${BASH_REMATCH[1]} partition=${BASH_REMATCH[2]} position=${BASH_REMATCH[3]}
    compare_end
    translate "$position" "the records from offset $position on differ in the copy; let the group read to the end in Kafka, and export its offsets again"
    lines+="$topic,$partition,$copied"$'\n'
  done
  [ -n "$lines" ] || fail 'the input has no offsets; check the name of the group, and stop its consumers'
  # All or nothing, so that no group is moved with some of its partitions.
  printf %s "$lines"
else fail "$usage"; fi
