#!/usr/bin/env bash
# TIER Extended
source tests/e2e/lib.bash
# What real nodes would hide in the balancers' files: half of compose/haproxy/haproxy.cfg is a line for each node of each cluster, and a write that is sent
# twice is done once.

# backends CLUSTER: with the names that they have in the first one, which is ''.
backends() { sed -n "/^backend restreplicas$1[.]/,/^\(\.endif\)\?$/p" compose/haproxy/haproxy.cfg | sed "/^$/d; /^\.endif/d; s/restreplicas$1[.]/restreplicas./g; s/RESTREPLICAS_${1:+${1#-}_}N/RESTREPLICAS_N/"; }
# servers N: the lines of that node in all backends, as if it were the first one.
servers() { backends '' | grep -E "^ +server (n|held)$1 " | tr "$1" 1; }

step "All clusters have the same backends, and all nodes the same lines"
[[ $(backends '' | grep -c ^backend) == 7 && $(servers 1 | wc -l) == 10 ]]
for i in 2 3; do diff <(backends '') <(backends "-$i"); done
for i in {2..9}; do diff <(servers 1) <(servers "$i"); done

step "Each collection whose name is a beginning of the word prefix has the same line"
for name in p pr pre pref prefi prefix; do grep -E "^ +http-request set-map.* $name [.]%" compose/haproxy/haproxy.cfg | sed "s/\b$name\b/NAME/g"; done | uniq -c | grep -E "^ +6 "

step "A write has a key and is sent again if a node breaks off, and one that cannot have a key is sent once"
folder=$(mktemp -d)
cat >"$folder/node.js" <<'END'
const { createServer } = require('http');
const asked = {}; // every other write is broken off
createServer((request, response) => {
    if (request.url.includes('/left')) return response.on('close', () => console.log('closed', request.method, request.url));
    const [, seconds] = request.url.match(/slow(\d)/) ?? [];
    if (seconds) return console.log(request.url) ?? setTimeout(() => response.end(), seconds * 1000);
    if (request.method === 'GET') return response.end();
    console.log(request.url, request.headers['idempotency-key']);
    return (asked[request.url] ^= 1) ? request.socket.destroy() : request.url.includes('/_') ? request.pipe(response) : response.end();
}).listen(8081, '127.0.0.1');
END
node "$folder/node.js" >"$folder/sent" &
until_true 30 curl -sfo /dev/null http://127.0.0.1:8081/v1 # or the first checks fail, and the backends come up one by one
export PATH=$PATH:/usr/sbin RESTREPLICAS_BIND=127.0.0.1:8080 RESTREPLICAS_{N1,N2,N3}=127.0.0.1:8081
patient_checks compose/haproxy/haproxy.cfg >"$folder/haproxy.cfg"
haproxy -db -f "$folder/haproxy.cfg" &
{ echo 'daemon off; pid nginx.pid; events {} http { access_log off;' && RESTREPLICAS_BIND=127.0.0.1:8090 envsubst "$(printf '$%s ' RESTREPLICAS_{BIND,N1,N2,N3})" <compose/nginx-once.conf.template && echo '}'; } >"$folder/conf"
nginx -p "$folder" -c conf -e stderr &
trap 'kill $(jobs -p)' EXIT
for balancer in 8080 8090; do
    until_true 10 curl -sfo /dev/null http://127.0.0.1:$balancer/v1
    for method in POST PUT PATCH DELETE; do
        at=/v1/$method-$balancer
        write() { curl -s -X $method -d '{}' -o /dev/null -w '%{http_code} ' "http://127.0.0.1:$balancer$at/$1" "${@:2}"; }
        [[ $(write first; write second -H 'Idempotency-Key: mine'; write 'third?acks=leader') == "200 200 50"[24]" " ]]
        grep -E "^$at/first relay:[0-9.]{13,14}-[0-9a-f-]{32,36}$" "$folder/sent" | uniq -c | grep '^ *2 '
        diff <(grep "^$at/[st]" "$folder/sent") <(printf '%s\n' $at/second\ mine $at/second\ mine "$at/third?acks=leader undefined")
    done
done

step "A query in JSON has no key, and is sent again with its body if a node breaks off"
for balancer in 8080 8090; do
    for route in _find _summary _FIND/; do
        [[ $(curl -sf -d '{"where":{"n":1}}' "http://127.0.0.1:$balancer/v1/query-$balancer/$route") == '{"where":{"n":1}}' ]]
        [[ $(grep -cx "/v1/query-$balancer/$route undefined" "$folder/sent") == 2 ]]
    done
done

step "A query ends when its client leaves. HAProxy keeps waiting for a write"
curl -s -m 1 -X PUT -d '{}' 'http://127.0.0.1:8080/v1/left/a?timeout=600000' || true
for balancer in 8080 8090; do
    curl -s -m 2 -d '{}' "http://127.0.0.1:$balancer/v1/left-$balancer/_find?timeout=600000" || true
    until_true 10 grep "^closed POST /v1/left-$balancer/" "$folder/sent"
done
if grep '^closed PUT' "$folder/sent"; then exit 1; fi

step "What may take long is neither cut nor sent twice"
slow=("slow7/a?timeout=9000" "slow7/a?timeout=10000" "slow3/a?acks=all" "slow7/_changes?wait=9000" slow3 slow3/_find slow3/_summary)
answered=()
for balancer in 8080 8090; do
    for request in "${slow[@]}"; do
        method=GET
        [[ $request != */a* ]] || method=PUT
        [[ $request != */_[fs]* ]] || method=POST
        curl -sf -m 120 -X $method "http://127.0.0.1:$balancer/v1/$request" &
        answered+=($!)
    done
done
for process in "${answered[@]}"; do wait "$process"; done
diff <(grep slow "$folder/sent" | sort | uniq -c | sed 's/^ *//') <(printf '2 /v1/%s\n' "${slow[@]}" | sort)

step "HAProxy reads from fresh nodes, and from stale ones only if none is fresh"
cat >"$folder/health.js" <<'END'
for (const i of [1, 2, 3]) {
    require('http').createServer((request, response) => {
        const state = require('fs').readFileSync(`${__dirname}/states`, 'utf8').trim().split(' ')[i - 1];
        const [ready, bounded] = { fresh: [200, 200], stale: [200, 503], unready: [503, 503] }[state];
        if (request.url.startsWith('/health/')) response.statusCode = request.url.includes('maxStaleness') ? bounded : ready;
        response.end(`n${i}\n`);
    }).listen(8180 + i, '127.0.0.1');
}
END
nodes_are() { echo "$*" >"$folder/next" && mv "$folder/next" "$folder/states"; }
reads_from() { [[ $(curl -s 'http://127.0.0.1:8180/v1/books/[1-12]' | sort -u | xargs) == "$*" ]]; }
nodes_are fresh stale fresh
node "$folder/health.js" &
RESTREPLICAS_BIND=127.0.0.1:8180 RESTREPLICAS_N1=127.0.0.1:8181 RESTREPLICAS_N2=127.0.0.1:8182 RESTREPLICAS_N3=127.0.0.1:8183 \
    haproxy -db -f "$folder/haproxy.cfg" &
until_true 10 reads_from n1 n3
nodes_are stale stale unready
until_true 10 reads_from n1 n2
nodes_are stale fresh stale
until_true 10 reads_from n2
