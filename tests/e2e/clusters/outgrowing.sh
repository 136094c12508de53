#!/usr/bin/env bash
# TIER Extended
source tests/e2e/lib.bash
# Two clusters behind HAProxy, a collection that moves from one to the other, and all of it in PostgreSQL at the end.
installed
patient_checks -i compose/haproxy/haproxy.cfg
patient_moves
(cd /tmp && Writes__OnFollower=Forward exec restreplicas --clusters 2) &
for port in 8081 8181; do until_true 120 curl -sfo /dev/null http://127.0.0.1:$port/health/ready; done
here() { sed 's/^haproxy/exec &/'; }
(page docs/operate/load-balancing.md 'Several clusters' 1) &
here() { grep ^export; }
page docs/operate/load-balancing.md 'Several clusters' 1
seq 1000 | sed 's/.*/{"title":"&"}/' >/tmp/orders.ndjson
until_true 20 restreplicas import /tmp/orders.ndjson --to http://127.0.0.1:8080 --collection orders

step "A collection moves"
here() { cat; }
page docs/operate/move-a-collection.md 'Move a collection' 2 | tee /tmp/moved
grep -q '^orders restreplicas-2$' compose/haproxy/clusters.map
[[ $(curl -s http://127.0.0.1:8181/v1) == *'"name":"orders","count":1000'* ]]
[[ $(curl -s http://127.0.0.1:8080/v1/orders?limit=1) == *'"title"'* ]]
eval "$(sed -n 's/.*To remove it: //p' /tmp/moved)"
[[ $(curl -s 'http://127.0.0.1:8081/v1?consistency=linearizable') != *'"name":"orders"'* ]]

step "PostgreSQL takes everything"
mount -t tmpfs none /run && install -d -o postgres /run/postgresql /tmp/postgresql
as_postgres() { setpriv --reuid postgres --regid postgres --clear-groups "$@"; }
programs=$(echo /usr/lib/postgresql/*/bin | awk '{ print $NF }')
as_postgres "$programs/initdb" --pgdata /tmp/postgresql --auth trust --encoding UTF8
as_postgres "$programs/postgres" -D /tmp/postgresql -k /run/postgresql -c listen_addresses= &
until_true 30 as_postgres createuser --superuser root
curl -sfo /dev/null -L -X PUT http://127.0.0.1:8081/v1/books/edda -H 'Content-Type: application/json' -d '{"title":"Edda","author":"Snorri"}'
page docs/operate/migrate-to-postgresql.md 'Migrate to PostgreSQL' 1
page docs/operate/migrate-to-postgresql.md 'Migrate to PostgreSQL' 2 | grep 'edda | Edda'

step "An export of what has changed"
cd /tmp
eval "$(block docs/build/import-and-export.md 'What export writes' 1 | sed -n 1p)" 2>&1 | tee /tmp/said
position=$(sed -n 's/.* position \(.*\)\.$/\1/p' /tmp/said)
curl -sfo /dev/null -L -X DELETE http://127.0.0.1:8081/v1/books/edda
here() { sed "1d; s/7\.48213/$position/"; }
page docs/build/import-and-export.md 'What export writes' 1
grep '"id":"edda","document":null,"deleted":true' tuesday.ndjson
