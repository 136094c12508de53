#!/usr/bin/env bash
source tests/e2e/lib.bash
source tests/e2e/hand-installed.bash
installed
redis

step "Three nodes without a folder take a write at any of them, with the key"
create_credentials >key
nodes
curl -sf -L -X PUT http://10.0.0.2:8081/v1/books/edda -H "Authorization: Bearer $(<key)" -H 'Content-Type: application/json' -d '{"title":"Edda"}'
[[ $(curl -sf -H "X-Api-Key: $(<key)" http://10.0.0.1:8081/cluster) == *'"leader":'* ]]

step "Only their owner can read the secret and the data"
[[ $(stat -c %a secret /tmp/n1/data) == 600$'\n'700 ]]

step "Redis lets a user with the page's rights hold the lease, and refuses nothing"
# shellcheck disable=SC2016 # These are the page's quotes.
rights=$(sed -n 's/.*`\(~restreplicas:[^`]*\)`.*/\1/p' "$clone/docs/operate/deploy.md")
read -ra rights <<<"${rights//restreplicas/other}"
redis-cli -h 10.0.0.9 ACL SETUSER lease on '>pw' "${rights[@]}"
mkdir /tmp/n4 && cp secret keys.json /tmp/n4
(
    cd /tmp/n4
    export Cluster__Name=other Cluster__Voters__n4=http://10.0.0.4:9081
    commands=$(serve_commands | as_node 4 | sed 's/6379$/6379,user=lease,password=pw/; s/Cluster__Voters__n[123]=[^ ]*//g; s/^export *$//')
    eval "$commands" >log 2>&1
) &
until_true 180 curl -sfo /dev/null http://10.0.0.4:8081/health/leader
sleep 3 # a node that has a leader warms up, with a lease of its own
until_true 180 test ! -e /tmp/n4/data/rehearsal
[[ -z $(redis-cli -h 10.0.0.9 ACL LOG) ]]

step "The cluster keeps its promises (docs/operate/troubleshooting.md)"
here() { sed 's/--seconds 60/--seconds 10/'; }
RESTREPLICAS_API_KEY=$(<key) page docs/operate/manual-setup.md 'Checking a cluster'
