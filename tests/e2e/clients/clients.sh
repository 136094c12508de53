#!/usr/bin/env bash
# TIER Extended
source tests/e2e/lib.bash
# The generators of docs/clients/generated-clients.md, against the nodes of the one command.

# With the network outside, from which packages come.
npm() { nsenter --net=/proc/1/ns/net npm "$@"; }
installed
(cd /tmp && exec restreplicas) &
until_true 60 curl -sfo /dev/null http://127.0.0.1:8081/health/ready

step "C#"
page docs/clients/generated-clients.md 'C#'
grep -q 'CreateDocumentAsync' RestReplicas.cs

step "JavaScript: the package works installed, and from the clone's folder"
(
    page docs/clients/javascript-client.md 'Getting started' 1
    block docs/clients/javascript-client.md 'Getting started' 2 >bookings.mjs
    node bookings.mjs | diff - <(block docs/clients/javascript-client.md 'Getting started' 3)
    rm -r node_modules && npm install "$clone/src/RestReplicas.JavaScript" && node bookings.mjs
)

step "TypeScript"
page docs/clients/generated-clients.md TypeScript
grep -q '"/v1/{collection}/{id}"' restreplicas.ts
