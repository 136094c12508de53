#!/usr/bin/env bash
# LIMIT 1200
source tests/e2e/lib.bash
# A cluster on this machine, from a clone: README.md, an import, and docs/start/tutorial.md. ExampleTests runs the guides' requests.
dotnet build --nologo --verbosity quiet src/RestReplicas.Local
unset -f dotnet # from here on, in this network

step "a node without settings prints the commands for three plain instances, which work"
if dotnet run --no-build --project src/RestReplicas 2>/tmp/advice; then exit 1; fi
grep -F "$(block README.md RestReplicas 1)" /tmp/advice
redis-server --bind 127.0.0.1 --save '' --dir /tmp &
plain=($!)
while read -r command; do
    bash -c "exec $command" >>/tmp/plain &
    plain+=($!)
done < <(grep -F -- --Node:Name= /tmp/advice)
holds_lease() { [[ $(curl -s http://127.0.0.1:8083/cluster) == *'"lease":"held"'* ]]; }
until_true 180 curl -sfL -X PUT http://127.0.0.1:8082/v1/books/edda -H 'Content-Type: application/json' -d '{}'
until_true 60 holds_lease
grep -F 'n2 listens: clients use http://127.0.0.1:8082' /tmp/plain
stop "${plain[@]}"

step "README.md: three nodes, a document, a query on another node"
page README.md RestReplicas 1 >/tmp/replicas &
until_true 180 curl -sf http://127.0.0.1:8081/health/ready
[[ $(page README.md RestReplicas 2) == *' 201 '* ]]
is_found() { [[ $(page README.md RestReplicas 4) == *'"title":"Edda"'* ]]; }
until_true 60 is_found

step "docs/build/import-and-export.md: a file in, a table out"
restreplicas() { dotnet run --no-build --project src/RestReplicas.Local -- "$@"; }
printf 'sku,price\n007,12.50\n' >products.csv
page docs/build/import-and-export.md 'Import and export'
grep 007 exported.csv
page docs/build/import-and-export.md 'Copying or renaming a collection'
curl -f 'http://127.0.0.1:8081/v1/articles/007?consistency=linearizable'

step "docs/start/tutorial.md: a write at a follower, and its staleness"
tutorial() { page docs/start/tutorial.md "$1" "$2"; }
start=$(block docs/start/tutorial.md 'Start three nodes')
[[ $(block README.md RestReplicas 1) == "$start" ]] # so these nodes are the tutorial's
until_true 60 grep Ctrl-C /tmp/replicas
has_lease() { tutorial 'See who holds the lease' 1 | grep -P '^"name":"n."\t"role":"leader"\t"lease":"held"$'; }
until_true 60 has_lease
follower=
tutorial 'Write at a follower' 1
answer=$(tutorial 'Write at a follower' 2)
[[ $answer == *' 307 '* ]] || curl -sf "$follower/health/leader" # it may have been elected meanwhile
[[ $answer == *' 201 '*'Replica-Acks: '[23]/3* ]]
is_stored() { [[ $(tutorial 'Write at a follower' 3) == data/n1/*data/n2/*data/n3/* ]]; }
until_true 60 is_stored
is_read() { [[ $(tutorial 'Read the staleness' 1) == *'Replica-Staleness: '[0-9]*.[0-9]*'{"room":12}' ]]; }
until_true 60 is_read
[[ $(tutorial 'Read the staleness' 3) == '{"room":12}' ]]

step "docs/start/tutorial.md: acks decides for how many frozen followers a write waits"
leader_of() { curl -sf "$1/cluster" | grep -oP '"leader":"\K[^"]+' | head -n 1; }
process_of() { awk -F│ -v name="$1" '$2 ~ name { print $5 + 0 }' /tmp/replicas | grep -E '^[1-9][0-9]+$'; }
# shellcheck disable=SC2317,SC2329 # page calls it.
here() { sed "s/12346/${frozen[0]-}/; s/12347/${frozen[1]-}/"; }
# freezes COMMAND PATTERN: on a busy machine, any write can miss the page's half second.
freezes() {
    local name leader=''
    frozen=()
    tutorial 'Freeze a follower' 1
    [[ -n $leader ]] || return 1
    for name in n1 n2 n3; do
        [[ $leader == *"${name#n}" ]] || frozen+=("$(process_of $name)")
    done
    "$1" | xargs | grep -E "$2"
}
freeze_one() { tutorial 'Freeze a follower' 2; }
freeze_both() { tutorial 'Freeze a follower' 4; }
until_true 60 freezes freeze_one 'leader: 202 .*majority: 201 .*all: 504 '
until_true 60 freezes freeze_both 'leader: 202 .*majority: 504 '

step "docs/start/tutorial.md: the leader is killed, and comes back"
# The follower of the page must survive, also if the leader has changed since it was found.
choose() { tutorial 'Write at a follower' 1 && killed=$(leader_of "$follower") && [[ $follower != *"${killed#n}" ]]; }
until_true 60 choose
process=$(process_of "$killed")
# shellcheck disable=SC2317,SC2329 # page calls it.
here() { sed "s/12345/$process/; s/start n1/start $killed/; s/^dotnet run/& --no-build/"; }
tutorial 'Kill the leader' 1
until_true 60 grep 'was ended by signal 9' /tmp/replicas
is_replaced() { [[ $(leader_of "$follower") == n[^"${killed#n}"] ]]; }
until_true 60 is_replaced
is_logged() { tutorial 'Kill the leader' 2 | grep -v "^data/$killed" | grep -F "$1"; }
for line in "no longer receives messages from $killed" ' Held' 'is elected leader'; do until_true 60 is_logged "$line"; done
[[ $(tutorial 'Kill the leader' 4) == *'"items":[{"id":"ann"'*'{"id":"bob"'* ]]
is_retried() { tutorial 'Watch the retries' 1 | grep "\"$killed\",\"retries\":[1-9].*true"; }
until_true 60 is_retried
tutorial 'Watch the retries' 3
until_true 180 curl -sf "http://127.0.0.1:808${killed#n}/v1/visits/bob"
has_caught_up() { [[ $(tutorial 'Watch the retries' 4) == *"to $killed fail"*"to $killed succeed again"*room*room*room* ]]; }
until_true 60 has_caught_up

step "docs/start/tutorial.md: a deletion is undone, and the later write stays"
tutorial 'Delete by mistake' 1 >/tmp/deleted
grep -F '{"deleted":2,"next":null}' /tmp/deleted
[[ $(tutorial Undo 1) == *'"id":"ann"'*'"id":"bob"'* ]]
[[ $(tutorial Undo 2) == *'"restored":2'*'"id":"ann"'*'"id":"bob"'*'"id":"eve"'* ]]

step "docs/start/tutorial.md: the balancer sends writes to the leader and reads to all nodes"
tutorial 'Add a load balancer' 1 &
is_balanced() {
    tutorial 'Add a load balancer' 2 >/tmp/balanced
    cat /tmp/balanced
    killed=$(sed -n '1s/.* 20[01] .*: //p' /tmp/balanced)
    [[ -n $killed && $(sed -n '2,$s/.* 200 .*: //p' /tmp/balanced | sort | xargs) == 'n1 n2 n3' ]]
}
until_true 60 is_balanced
listener_of() { ss -Hltnp "sport = :808${1#n}" | grep -oP 'pid=\K\d+'; }

step "docs/start/tutorial.md: a plain read may miss the write before it, and neither remedy does"
paused=$(listener_of "n$((${killed#n} % 3 + 1))")
# shellcheck disable=SC2317,SC2329 # page calls it.
here() { sed "s/12346/$paused/"; }
tutorial 'Read your own write' 1
read_plainly() { tutorial 'Read your own write' 2; }
read_at_position() { tutorial 'Read your own write' 4; }
read_linearizably() { tutorial 'Read your own write' 6; }
# is_answered COMMAND: the write and all three reads. On a busy machine, the balancer can refuse any of them.
is_answered() {
    "$1" >/tmp/own
    cat /tmp/own
    grep -qE 'at position [0-9]+\.[0-9]+$' /tmp/own && [[ $(grep -c '{"room":' /tmp/own) == 3 ]]
}
# has_room_by_position ROOM: each read at or after the write's position has the new room. Whether a read is before it depends on timing.
has_room_by_position() {
    local written line
    written=$(grep -oP 'at position \d+\.\K\d+' /tmp/own)
    while read -r line; do
        [[ $line =~ position:\ [0-9]+\.([0-9]+) ]]
        ((BASH_REMATCH[1] < written)) || [[ $line == *"{\"room\":$1}" ]]
    done < <(grep '{"room":' /tmp/own)
}
until_true 60 is_answered read_plainly
has_room_by_position 21
until_true 60 is_answered read_at_position
[[ $(grep -c '{"room":22}' /tmp/own) == 3 ]]
until_true 60 is_answered read_linearizably
[[ $(grep -c '{"room":23}' /tmp/own) == 3 ]]

step "docs/start/tutorial.md: the balancer finds the next leader"
until_true 60 is_balanced
process=$(listener_of "$killed")
here() { sed "s/12345/$process/"; }
tutorial 'Fail over behind the balancer' 1
is_written() { ask -X PUT -H 'Content-Type: application/json' -d '{}' | grep " 200 .*: n[^${killed#n}]"; }
until_true 60 is_written
