#!/usr/bin/env bash
source tests/pages/lib.bash
# A cluster on this machine, from a clone: README.md, the guides, and docs/tutorial.md.
dotnet build --nologo --verbosity quiet src/RestReplicas.Local
unset -f dotnet # from here on, in this network

step "README.md: three replicas, a document, an import"
here() { sed '/^tests.run/d; /^dotnet test/d'; } # tests/run has run all of its tests
page README.md RestReplicas 1 >/tmp/replicas &
until_true 180 curl -sf http://127.0.0.1:8083/health/ready
here() { cat; }
page README.md RestReplicas 2
[[ $(curl -sf 'http://127.0.0.1:8081/v1/books?year=1605&consistency=linearizable') == *'Don Quixote'* ]]

step "docs/import-and-export.md: a file in, a table out"
restreplicas() { dotnet run --no-build --project src/RestReplicas.Local -- "$@"; }
printf 'sku,price\n007,12.50\n' >products.csv
page docs/import-and-export.md 'Import and export'
grep 007 products.csv

step "docs/queries-and-indexes.md: a filter and an index"
page docs/queries-and-indexes.md 'Queries and indexes'
until_true 10 curl -sf http://127.0.0.1:8081/v1/orders/_indexes/by-total

step "docs/queries-in-json.md: orders with a product"
curl -sfL -X PUT http://127.0.0.1:8081/v1/orders/o1 -H 'Content-Type: application/json' -d '{"total":12,"lines":[{"sku":"tea-1","n":2}]}'
until_true 10 curl -sf http://127.0.0.1:8081/v1/orders/o1 # this node may be a follower
[[ $(page docs/queries-in-json.md 'Queries in JSON') == *'{"items":[{"id":"o1",'*'"next":null}'* ]]

step "docs/queries-and-indexes.md: a sum by month and kind of room"
curl -sfL http://127.0.0.1:8081/v1/nights -H 'Content-Type: application/json' -d '{"date":"2026-12-24","typ":"double","status":"paid","price":149}'
until_true 10 eval 'curl -sf http://127.0.0.1:8081/v1/nights | grep double' # this node may be a follower
[[ $(page docs/queries-and-indexes.md Sums) == *'"by":{"date":"2026-12","typ":"double"},"count":1,"sum":{"price":149}'* ]]

step "docs/history-and-undo.md: deleted bookings come back"
for id in 1 2; do curl -sfL -X PUT "http://127.0.0.1:8081/v1/bookings/$id" -H 'Content-Type: application/json' -d "{\"arrival\":\"2027-08-0$id\"}"; done
sleep 2
time=$(date -u +%FT%T.%3NZ)
curl -sfgL -X DELETE 'http://127.0.0.1:8081/v1/bookings?arrival[prefix]=2027-08'
here() { sed "s/2026-12-22T18:27/$time/"; }
[[ $(page docs/history-and-undo.md 'History and undo') == *'"restored":2,"skipped":0,"changed":0'* ]]

step "docs/constraints.md: a night is sold once, and a migration finds what does not fit"
here() { cat; }
stay() { curl -sL -X PUT "http://127.0.0.1:8081/v1/stays/$1" -H 'Content-Type: application/json' -d "$2"; }
stay old '{"room":1}'
page docs/constraints.md 'Constraints'
[[ $(stay first '{"room":12,"nights":["2027-08-01","2027-08-02"]}') == *'"id":"first"'* ]]
[[ $(stay second '{"room":12,"nights":["2027-08-02"]}') == *'"holder":"first"'* ]]
[[ $(stay third '{"room":12,"nights":["tomorrow"]}') == *'"pointer":"#/nights/0"'* ]]
curl -sfL 'http://127.0.0.1:8081/v1/stays/first?consistency=linearizable' # this node may be a follower
[[ $(page docs/constraints.md Schemas) == *'"id":"old"'*'"patched":1'* ]]

step "docs/http-api.md: a counter gives running numbers"
curl -sfL -X PUT http://127.0.0.1:8081/v1/counters/invoices -H 'Content-Type: application/json' -H 'If-None-Match: *' -d '{}'
[[ $(page docs/http-api.md Counters) == *'"n":1'* ]]
[[ $(page docs/http-api.md Counters) == *'"n":2'* ]]

step "docs/tutorial.md: a write at a follower, and its staleness"
tutorial() { page docs/tutorial.md "$1" "$2"; }
start=$(block docs/tutorial.md 'Start three nodes')
[[ $(block README.md RestReplicas 1) == "$start "* ]] # so these nodes are the tutorial's
until_true 60 grep Ctrl-C /tmp/replicas
follower=
tutorial 'Write at a follower' 1
answer=$(tutorial 'Write at a follower' 2)
[[ $answer == *' 307 '* ]] || curl -sf "$follower/health/leader" # it may have been elected meanwhile
[[ $answer == *' 201 '*'Replica-Acks: '[23]/3* ]]
is_read() { [[ $(tutorial 'Read the staleness' 1) == *'Replica-Staleness: '[0-9]*.[0-9]*'{"room":12}' ]]; }
until_true 60 is_read
[[ $(tutorial 'Read the staleness' 3) == '{"room":12}' ]]

step "docs/tutorial.md: the leader is killed, and comes back"
leader_of() { curl -sf "$1/cluster" | grep -oP '"leader":"\K[^"]+' | head -n 1; }
# The follower of the page must survive, also if the leader has changed since it was found.
choose() { tutorial 'Write at a follower' 1 && killed=$(leader_of "$follower") && [[ $follower != *"${killed#n}" ]]; }
until_true 60 choose
process=$(awk -F│ -v name="$killed" '$2 ~ name { print $5 + 0 }' /tmp/replicas)
((process > 1))
here() { sed "s/12345/$process/; s/start n1/start $killed/; s/^dotnet run/& --no-build/"; }
tutorial 'Kill the leader' 1
until_true 60 grep 'was ended by signal 9' /tmp/replicas
is_replaced() { [[ $(leader_of "$follower") == n[^"${killed#n}"] ]]; }
until_true 60 is_replaced
[[ $(tutorial 'Kill the leader' 2) == *'"items":[{"id":"ann"'*'{"id":"bob"'* ]]
tutorial 'Kill the leader' 3
until_true 180 curl -sf "http://127.0.0.1:808${killed#n}/v1/visits/bob"

step "docs/tutorial.md: a deletion is undone, and the later write stays"
tutorial 'Delete by mistake' 1 >/tmp/deleted
grep -F '{"deleted":2,"next":null}' /tmp/deleted
[[ $(tutorial Undo 1) == *'"id":"ann"'*'"id":"bob"'* ]]
[[ $(tutorial Undo 2) == *'"restored":2'*'"id":"ann"'*'"id":"bob"'*'"id":"eve"'* ]]
