#!/usr/bin/env bash
# Moves a collection to another cluster behind haproxy.cfg, while programs read and write it there: docs/operate/move-a-collection.md.
#
#   compose/move-collection.sh orders restreplicas-2
#
# It takes the variables of haproxy.cfg, and keys and certificates as "restreplicas export" does. If it is interrupted, or writes would be held
# for more than 20 s, the collection stays where it was, and the same command resumes the move. It needs curl and socat.
set -euo pipefail

(($# == 2)) || { echo "Say which collection, and to which cluster: $0 orders restreplicas-2" >&2 && exit 1; }
collection=$1 target=$2 longest_hold=20
: "${RESTREPLICAS_MAP:?is not set: where is clusters.map?}" "${RESTREPLICAS_ADMIN:?is not set: which is the socket of HAProxy?}"
RESTREPLICAS_MAP=$(realpath "$RESTREPLICAS_MAP") # the file itself is replaced, not a link to it
[[ $RESTREPLICAS_ADMIN == */* ]] && socket=$RESTREPLICAS_ADMIN || socket=TCP:$RESTREPLICAS_ADMIN

fail() { echo "$*" >&2 && exit 1; }
count() { [[ $1 == 1 ]] && echo "1 document" || echo "$1 documents"; }

# admin COMMAND: sends the command to HAProxy, and prints the response.
admin() { socat -t 10 - "$socket" <<<"$1" | grep . || true; }

# line KEY: the value of that key in the map.
line() { awk -v key="$1" '$1 == key { print $2 }' "$RESTREPLICAS_MAP"; }

# place: the cluster that has the collection, as haproxy.cfg finds it.
place() {
    awk -v name="$collection" '
        $1 == name { exact = $2 }
        sub(/^prefix:/, "", $1) && index(name, $1) == 1 && length($1) > longest { longest = length($1); begun = $2 }
        END { print exact ? exact : begun ? begun : "restreplicas" }' "$RESTREPLICAS_MAP"
}

# keep KEY [VALUE]: writes the line into the map file, for the next start of HAProxy; without a value, removes the line.
keep() {
    awk -v key="$1" -v value="${2-}" '$1 != key; END { if (value) print key, value }' "$RESTREPLICAS_MAP" >"$RESTREPLICAS_MAP.new"
    mv "$RESTREPLICAS_MAP.new" "$RESTREPLICAS_MAP"
}

# set_line KEY VALUE, remove_line KEY: change both the map file and the running HAProxy.
set_line() {
    keep "$1" "$2"
    [[ -z $(admin "set map $map $1 $2") ]] || admin "add map $map $1 $2"
}
remove_line() {
    admin "del map $map $1" >/dev/null
    keep "$1"
}

# node CLUSTER: the address of one of its nodes that is ready.
node() {
    local number=${1#restreplicas} i variable address options
    for i in {1..9}; do
        variable=RESTREPLICAS_${number:+${number#-}_}N$i
        read -r address options <<<"${!variable-}"
        [[ $address ]] || continue
        [[ " $options " == *" ssl "* ]] && address=https://${address#*@} || address=http://${address#*@} # HAProxy knows ipv4@localhost
        ! curl -skfo /dev/null -m 2 "$address/health/ready" || { echo "$address" && return; }
    done
    fail "No node of $1 is ready. Its addresses are in RESTREPLICAS_${number:+${number#-}_}N1 to _N9."
}

# exports NODE NAME [OPTION...], imports NAME: export NAME.ndjson from a node, or import it into the copy. The messages go to NAME.said.
# The schema goes to schema-of-NAME.ndjson. The copy gets it last, because the source may have documents that do not fit it.
tool() { restreplicas "${@:2}" --collection "$collection" >"$work/$1.said" 2>&1 || fail "$(<"$work/$1.said")"; }
exports() {
    tool "$2" export --from "$1" --output "$work/$2.ndjson" "${@:3}"
    ! grep "^The unique index" "$work/$2.said" >&2 || fail "Wait until that index is ready, or delete it."
    local schema='^{"index":{"name":"_schema"'
    if grep "$schema" "$work/$2.ndjson" >"$work/schema-of-$2.ndjson"; then sed -i "/$schema/d" "$work/$2.ndjson"; fi
}
imports() { [[ ! -s $work/$1.ndjson ]] || tool "$1" import "$work/$1.ndjson" --to "$to" --replace; }
position() { sed -n 's/.* position \([0-9]*\.[0-9]*\)\..*/\1/p' "$work/$1.said"; }
documents() { sed -n 's/.*There are \([0-9,]*\) documents now.*/\1/p' "$work/$1.said"; }
ids() { sed -n 's/^{"id":"\([^"]*\)".*/\1/p' "$work/$1.ndjson"; }
definitions() { grep '^{"index":' "$work/$1.ndjson" || true; }

# deletions: turns ids into lines that delete their documents.
deletions() { sed 's/.*/{"id":"&","document":null,"deleted":true}/'; }

# removals OLD NEW: prints lines that delete the indexes and the schema of OLD, unless NEW has the same ones.
removals() {
    LC_ALL=C comm -23 <(definitions "$1" | LC_ALL=C sort) <(definitions "$2" | LC_ALL=C sort) |
        sed 's/^\({"index":{"name":"[^"]*"\).*/\1,"deleted":true}}/'
}

# exports_earlier: exports what the target has of the collection, if anything, to earlier.ndjson.
exports_earlier() {
    local said
    said=$(restreplicas export --from "$to" --collection "$collection" --output "$work/earlier.ndjson" 2>&1) ||
        [[ $said == "There is no collection"* ]] || fail "$said"
    touch "$work/earlier.ndjson"
}

# run COMMAND...: runs it in a process group that ends with this script, so that no import is still running during the next attempt.
start() {
    set -m
    "$@" &
    set +m
}
run() { start "$@" && wait "$!"; }

# fetch: exports the changes since the last fetch into a new file. The source keeps only its latest changes, so long commands run
# as "meanwhile COMMAND...", which keeps fetching while the command runs.
fetched=0
fetch() {
    printf -v last 'changes-%04d' $((++fetched))
    run exports "$from" "$last" --since "$since"
    since=$(position "$last") there=$(documents "$last")
}
meanwhile() {
    start "$@"
    local running=$! beat=0
    while kill -0 "$running" 2>/dev/null; do
        sleep 0.1
        ((++beat % 50)) || fetch
    done
    wait "$running"
}

# lasting FILE...: prints each document's last state in these consecutive exports. Expiring documents are left out: they may expire between two exports.
lasting() {
    { grep -h '^{"id":"' "$@" || true; } | LC_ALL=C sort -s -t '"' -k 4,4 | awk -F '"' '$4 != id && NR > 1 { print last } { id = $4; last = $0 } END { print last }' |
        { grep -v '"expiresAt":\|"deleted":true}$' || true; } | LC_ALL=C sort
}

# apply NAME: imports changes into the copy. Unique values may have moved between any number of the changed documents, so these are
# deleted first. What is left in the copy is as in the source, and holds no value that they need.
apply() {
    removals defined "$1" >"$work/deleted.ndjson"
    definitions "$1" >"$work/defined.ndjson"
    if grep -q '"unique":true' "$work/defined.ndjson"; then ids "$1" | deletions >>"$work/deleted.ndjson"; fi
    imports deleted
    imports "$1"
}

# take_over: imports all changes into the copy, and checks that nothing else has changed there.
take_over() {
    fetch
    local file changes=("$work"/changes-*.ndjson)
    for file in "${changes[@]}"; do run apply "$(basename "$file" .ndjson)"; done
    run exports "$to" taken --since "$copied"
    copied=$(position taken)
    [[ -z $(LC_ALL=C comm -13 <(lasting "${changes[@]}") <(lasting "$work/taken.ndjson")) ]] || fail "$written"
    rm "${changes[@]}"
}

# is_copied: whether the copy equals the exported file byte for byte.
is_copied() { { cmp -s <(grep -v '"expiresAt":' "$work/all.ndjson") <(grep -v '"expiresAt":' "$work/copy.ndjson"); } 2>/dev/null; }
written="The copy in $target is not the same. Does anybody write to it?"

hold() { for key in "$collection" _batch; do set_line "held:$key" yes; done; }
release() { for key in "$collection" _batch; do remove_line "held:$key"; done; }
has_writes() { admin "show table writes data.conn_cur gt 0" | grep -qE "key=($collection|_batch) "; }
alarm() { sleep "$longest_hold" && kill -s ALRM $$; }

exec {lock}<"$(dirname "$RESTREPLICAS_MAP")"
flock -n "$lock" || fail "Another collection is being moved. Nothing was changed."
map=$(admin "show map" | sed -n 's/^\([0-9]*\) (.*'"$(basename "$RESTREPLICAS_MAP")"').*/#\1/p')
[[ -n $map ]] || fail "HAProxy at $RESTREPLICAS_ADMIN does not use $RESTREPLICAS_MAP. Nothing was changed."
source=$(place)
if [[ $source == "$target" ]]; then
    # A run that was killed at the last moment may not have updated HAProxy or released the writes.
    [[ -z $(line "held:$collection") ]] || { set_line "$collection" "$target" && release; }
    fail "$collection is in $target already."
fi
from=$(node "$source")
to=$(node "$target")

work=$(mktemp -d)
ended() {
    set +e
    for job in $(jobs -p); do
        kill -- "-$job"
        while kill -0 -- "-$job"; do sleep 0.1; done
    done 2>/dev/null
    rm -rf "$work"
    [[ $(place) == "$target" ]] && return
    release && echo "$collection is still in $source, and takes writes. The same command goes on." >&2
}
trap ended EXIT
trap 'exit 1' HUP INT TERM

run exports_earlier
if [[ $(line "moving:$collection") != "$target" ]]; then
    ! grep -q '^{"id":' "$work/earlier.ndjson" ||
        fail "$target has a collection $collection, too. If nobody needs that: curl -L -X DELETE '$to/v1/$collection?all=true'"
    keep "moving:$collection" "$target"
fi

echo "Copying $collection from $source to $target, while it is used"
run exports "$from" all
since=$(position all)
definitions all >"$work/defined.ndjson"

# An earlier attempt or move has left documents and rules. Unique indexes are removed even if they are the same: values may have moved.
grep -v '"unique":true' "$work/defined.ndjson" >"$work/plain.ndjson" || true
{ removals earlier plain && LC_ALL=C comm -13 <(ids all) <(ids earlier) | deletions; } >"$work/deleted.ndjson"
rm "$work/earlier.ndjson"
meanwhile imports deleted
meanwhile imports all
meanwhile exports "$to" copy
if ! is_copied; then
    # The last writes of an earlier attempt may have arrived late.
    LC_ALL=C comm -13 <(ids all) <(ids copy) | deletions >"$work/deleted.ndjson"
    meanwhile imports deleted
    meanwhile exports "$to" copy
    is_copied || fail "$written"
fi
copied=$(position copy)
for _ in {1..10}; do
    began=$SECONDS
    take_over
    ((SECONDS - began > 2)) || break
done

echo "Holding its writes"
held=$(date +%s%N)
trap 'fail "Its writes would be held for more than $longest_hold s. Is one of the clusters very busy, or without a leader?"' ALRM
start alarm
hold
while has_writes; do sleep 0.1; done
take_over
run imports "schema-of-$last"
trap '' HUP INT TERM ALRM
set_line "$collection" "$target"
release
trap 'exit 1' HUP INT TERM
echo "$collection is in $target, with $(count "$there"). Its writes were held for $((($(date +%s%N) - held) / 1000000)) ms."
keep "moving:$collection"

until=$since
fetch
late=$(grep -v '"deleted":true}$' "$work/$last.ndjson" | grep -c '^{"id":' || true) # deletions are of documents that have expired
((late == 0)) || echo "But $(count "$late") went to nodes of $source, past HAProxy, and only there: restreplicas export --from $from --collection $collection --since $until" >&2
echo "The old copy is still in $source. To remove its documents: curl -L -X DELETE '$from/v1/$collection?all=true'"
