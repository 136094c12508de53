#!/usr/bin/env bash
# TIER Extended
source tests/e2e/lib.bash
# What compose/move-collection.sh says and leaves behind, above all where something is wrong, in seconds. HAProxy is real, and so are its files;
# nodes are files here. moving.sh has real ones.
move=$PWD/compose/move-collection.sh
haproxy=$PWD/compose/haproxy/haproxy.cfg
cd "$(mktemp -d)"
mkdir programs nodes
export PATH=$PWD/programs:$PATH:/usr/sbin
export RESTREPLICAS_BIND=127.0.0.1:8080 RESTREPLICAS_{N1,N2,N3}=127.0.0.1:8081 RESTREPLICAS_2_{N1,N2,N3}=127.0.0.1:8181
export RESTREPLICAS_MAP=$PWD/clusters.map RESTREPLICAS_ADMIN=$PWD/admin

# The command, as far as it is used: nodes/PORT has all changes, and a position is the number of those before it.
cat >programs/restreplicas <<'END'
#!/usr/bin/env bash
set -euo pipefail
command=$1 file=$2 output=/dev/stdout since=''
while (($#)); do
    case $1 in
        --from | --to) node=nodes/${2##*:} ;;
        --output) output=$2 ;;
        --since) since=${2#7.} ;;
    esac
    shift
done
[[ ! -e before ]] || source ./before
[[ $command == export ]] || { cat "$file" >>"$node" && exit; }
[[ -e $node ]] || { echo "There is no collection orders." >&2 && exit 1; }
now=$(mktemp) && cp "$node" "$now" && node=$now # others write meanwhile
documents() { tac "$node" | awk -F '"' '!seen[$4]++' | { grep -v '"deleted":true}$' || true; } | sort; }
{ if [[ -n $since ]]; then tail -n "+$((since + 1))" "$node"; else documents; fi; } >"$output"
echo "Written, up to position 7.$(wc -l <"$node"). There are $(documents | wc -l) documents now." >&2
END
chmod +x programs/restreplicas

cat >nodes.cfg <<'END'
frontend nodes from common
    bind 127.0.0.1:8081
    bind 127.0.0.1:8181
    http-request return status 200
END
prefixes=("prefix:o restreplicas" "prefix:ord restreplicas-2" "prefix:or restreplicas") # the longest counts, wherever it stands
printf '%s\n' "${prefixes[@]}" >clusters.map
patient_checks "$haproxy" >haproxy.cfg
haproxy -db -f haproxy.cfg -f nodes.cfg &>log &
trap 'kill %1' EXIT
until_true 10 curl -sfo /dev/null http://127.0.0.1:8081/health/ready

# places: what the file of the map says, and what the HAProxy that runs knows.
places() { cat clusters.map && echo "show map $RESTREPLICAS_MAP" | socat - "$RESTREPLICAS_ADMIN" | cut -d ' ' -f 2- | grep .; }
# refuses TEXT COMMAND...: to move, with that reason, and changes nothing.
refuses() {
    local was
    was=$(places)
    ! "${@:2}" &>said || return
    grep -F "$1" said
    diff <(places) <(echo "$was")
}
document() { echo "{\"id\":\"$1\",\"document\":{\"n\":${2-0}}}"; }

step "What cannot be moved stays as it is, and the reason is said"
document a >nodes/8181
refuses "Say which collection, and to which cluster: $move orders restreplicas-2" "$move" orders
refuses "RESTREPLICAS_MAP: is not set" env -u RESTREPLICAS_MAP "$move" orders restreplicas
refuses "RESTREPLICAS_ADMIN: is not set" env -u RESTREPLICAS_ADMIN "$move" orders restreplicas
cp clusters.map other.map
refuses "does not use $PWD/other.map. Nothing was changed." env RESTREPLICAS_MAP=other.map "$move" orders restreplicas
refuses "No node of restreplicas-3 is ready. Its addresses are in RESTREPLICAS_3_N1 to _N9." "$move" orders restreplicas-3
refuses "orders is in restreplicas-2 already." "$move" orders restreplicas-2
refuses "Another collection is being moved. Nothing was changed." flock . "$move" orders restreplicas
echo 'echo "The key is wrong." >&2 && exit 1' >before
refuses "The key is wrong." "$move" orders restreplicas
rm before
sed -i '/^moving:/d' clusters.map
document b >nodes/8081
refuses "restreplicas has a collection orders, too. If nobody needs that: curl -L -X DELETE 'http://127.0.0.1:8081/v1/orders?all=true'" "$move" orders restreplicas
rm nodes/8081

step "Where somebody writes to the copy, it is not used"
cat >before <<'END'
[[ $output != */taken.ndjson ]] || echo '{"id":"wrong","document":{}}' >>"$node"
END
! "$move" orders restreplicas &>said || exit
diff said - <<END
Copying orders from restreplicas-2 to restreplicas, while it is used
The copy in restreplicas is not the same. Does anybody write to it?
orders is still in restreplicas-2, and takes writes. The same command goes on.
END

step "Where it fails while writes are held, they go on"
cat >before <<'END'
if grep -q ^held: clusters.map; then
    for path in v1/{orders,orders/a,_batch,others} restreplicas-2/v1/{orders,_batch}; do curl -so /dev/null -w "$path %{http_code}\n" -X POST "http://127.0.0.1:8080/$path" >>answers; done
    echo "The disk is full." >&2 && exit 1
fi
END
! "$move" orders restreplicas &>said || exit
diff said - <<END
Copying orders from restreplicas-2 to restreplicas, while it is used
Holding its writes
The disk is full.
orders is still in restreplicas-2, and takes writes. The same command goes on.
END
diff answers <(printf '%s\n' v1/{orders,orders/a,_batch}" 503" "v1/others 200" restreplicas-2/v1/{orders,_batch}" 503")
diff <(places) <(printf '%s\n' "${prefixes[@]}" "moving:orders restreplicas" "${prefixes[@]}")

step "The same command goes on, with what has changed since, and meanwhile in more than ten parts"
sleep() { [[ $1 == 0.1 ]] || command sleep "$1"; } # the script waits for that between two parts, fifty times
export -f sleep
cat >before <<'END'
[[ $command$file != import*/all.ndjson ]] || for i in {1..12}; do
    echo "{\"id\":\"c\",\"document\":{\"n\":$i}}" >>nodes/8181
    until grep -qs "position 7.$(wc -l <nodes/8181)[.]" "${file%/*}"/changes-*.said; do sleep 0.02; done
done
END
{ document b 1 && echo '{"id":"a","document":null,"deleted":true}' && document c; } >>nodes/8181
"$move" orders restreplicas &>said
diff <(sed 's/for [0-9]* ms/for 5 ms/' said) - <<END
Copying orders from restreplicas-2 to restreplicas, while it is used
Holding its writes
orders is in restreplicas, with 2 documents. Its writes were held for 5 ms.
The old copy is still in restreplicas-2. To remove its documents: curl -L -X DELETE 'http://127.0.0.1:8181/v1/orders?all=true'
END
diff <(restreplicas export --from http://127.0.0.1:8081) <(document b 1 && document c 12)
diff <(places) <(printf '%s\n' "${prefixes[@]}" "orders restreplicas" "${prefixes[@]}" "orders restreplicas")
refuses "orders is in restreplicas already." "$move" orders restreplicas
