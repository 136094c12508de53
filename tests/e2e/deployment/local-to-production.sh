#!/usr/bin/env bash
# TIER Extended
# LIMIT 1500
source tests/e2e/lib.bash
# The local cluster's data moves to a new cluster (docs/operate/deploy.md), on the machines of three-hosts.sh.

[[ -e artifacts/linux-x64/restreplicas ]] || eval "$(block docs/start/installation.md 'Single file' | grep ^dotnet)"
installed
cp artifacts/linux-x64/restreplicas ~/restreplicas-linux
source tests/e2e/hosts.bash
source tests/e2e/ssh.bash
mkdir ~/operator && cd ~/operator
here() { sed 's,s3://bucket/shop,/mnt/backups,; s/^curl/curl -sf/; s/ && sudo / \&\& /; s/^restreplicas cluster status/until_true 60 is_well/'; }
put_locally() { curl -sfL -X PUT "http://127.0.0.1:8081/v1/books/$1" --json "$2"; }
request() { curl -sSL --max-time 60 --cacert authority.pem -H "X-Api-Key: $(<admin.key)" "$@"; }
put_gets() { [[ $(request -o /dev/null -w '%{http_code}' -X PUT https://10.0.0.2:8081/v1/books/other --json "$2") == "$1" ]]; }

step "The local cluster has a document, a unique index and a schema"
restreplicas >/tmp/local-cluster &
local_cluster=$!
until_true 60 put_locally edda '{"title":"Edda"}'
put_locally _indexes/title '{"path":"title","unique":true}'
put_locally _schema '{"required":["title"]}'

step "A new cluster starts empty, and then gets the local cluster's backup"
for i in 1 2 3; do boot_with_ssh $i; done
page docs/operate/deploy.md 'Deploy a new cluster' 1
page docs/operate/deploy.md 'From the local cluster to production' 1
stop $local_cluster
for i in 1 2 3; do block docs/operate/deploy.md 'From the local cluster to production' 3 | run_on $i; done
block docs/operate/deploy.md 'From the local cluster to production' 4 | here | run_on 1
cd shop
page docs/operate/deploy.md 'From the local cluster to production' 6 | tee /tmp/verified
grep -qF '{"name":"books","count":1}' /tmp/verified

step "The index and the schema are enforced"
until_true 30 put_gets 409 '{"title":"Edda"}'
until_true 30 put_gets 422 '{}'

step "The data survives the machine that restored it"
destroy 1
until_true 30 request -f 'https://10.0.0.2:8081/v1/books/edda?consistency=linearizable'
