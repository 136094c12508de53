#!/usr/bin/env bash
source tests/e2e/lib.bash
source tests/e2e/hand-installed.bash
installed
redis

step "The page's keys open what they are for"
openssl rand -hex 32 >secret
mkdir /etc/restreplicas
here() { grep -v ^curl; }
page docs/operate/manual-setup.md 'API keys' >made
cp /etc/restreplicas/keys.json keys.json
nodes
answers() { [[ $(page docs/operate/manual-setup.md 'API keys') == *"$1" ]]; }
here() { sed -n "s/rr_shop_…/$key/; s/^curl/& -s -w '%{http_code}'/p"; }
key=$(grep rr_shop made)
until_true 30 answers 404
key=rr_shop_other
until_true 30 answers 401

step "One command revokes a key on all nodes, and the route can repeat that"
grep rr_ops made >ops.key
key=$(grep rr_shop made)
revokes() (here() { cat; } && [[ $(page docs/operate/manual-setup.md 'Revoking a key') == *'is revoked on all nodes'* ]])
until_true 30 revokes
answers 401
here() { sed 's/^curl/curl -sf/'; }
[[ $(page docs/operate/manual-setup.md 'Revoking a key over HTTP') == *'"hashes":["'* ]]
