#!/usr/bin/env bash
# TIER Extended
source tests/e2e/lib.bash
# LIMIT 1200
# Several clusters on one machine (docs/operate/multiple-clusters.md). Their services are in service.sh, their containers in compose.sh.
installed
# A node that has handed over because it was slow gets no leadership for ten minutes. Slow is a 25th of ElectionSilence.
export Replication__QuorumTimeout=00:00:14 Replication__ElectionSilence=00:00:15 Lease__Ttl=00:00:20 Node__Rehearse=false
asked=1 # the machine whose node tells who leads: it finds that out from the other nodes on its machine
leaders() { curl -sf "http://127.0.0.1:818$asked/cluster" | grep -o '"leader":"n[1-3]"' | sort -u | wc -l; }
first() { curl -sf "http://127.0.0.1:818$asked/cluster" | grep -oP '"name":"restreplicas","url":"[^"]*","leader":"n\K[1-3]'; } # the leader of the first cluster
spread() { [[ $(leaders) == 3 ]]; }

step "One command starts three clusters, and their leaders spread"
here() { sed 's/^restreplicas/exec &/'; }
(cd ~ && page docs/operate/multiple-clusters.md 'Multiple clusters' 1 >started) &
until_true 180 grep 'Ctrl-C' ~/started
until_true 240 spread

step "They spread again when one has failed"
find_leader() { failed=$(first); }
until_true 60 find_leader
process=$(awk -F│ -v name="n$failed" '$2 ~ / restreplicas / && $3 ~ name { print $5 }' ~/started)
asked=$((failed % 3 + 1))
kill -9 "${process// /}"
spread_again() { [[ $(first) != "$failed" ]] && spread; }
until_true 240 spread_again
