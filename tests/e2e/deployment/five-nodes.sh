#!/usr/bin/env bash
# TIER Extended
source tests/e2e/lib.bash
# Five nodes from 'cluster init', with each kind of address, and other programs' opinion of their certificates.
installed
redis
hosts=(10.0.0.1:8081 n2.example.org:8082 '[::1]:8083' localhost:443 10.0.0.1:8085)
init=(restreplicas cluster init --backups /tmp/backups --output shop --name shop --redis 10.0.0.9:6379)
for i in 1 2 3 4 5; do init+=("n$i=${hosts[i - 1]}"); done
mkdir /tmp/backups /tmp/operator && cd /tmp/operator

step "An init that is killed leaves no cluster's folder, and can be repeated"
"${init[@]}" &
until [[ -e .shop.unfinished/content/secret ]]; do kill -0 $! && sleep 0.005 || exit 1; done
kill -KILL $! && { wait $! || true; }
[[ ! -e shop ]]
"${init[@]}"
[[ $(ls -A) == shop ]]

step "The nodes start in their folders"
cd shop
for i in 1 2 3 4 5; do (cd n$i && exec restreplicas serve --Node:Rehearse=false >"/tmp/n$i.log") & done
for host in "${hosts[@]}"; do until_true 60 curl -sf --cacert authority.pem "https://$host/health/ready"; done

step "Node.js, Python with the checks of 3.13, and Chromium accept the certificates"
browse() { HOME=/tmp/browser chromium-headless-shell --no-sandbox --disable-gpu --disable-background-networking --dump-dom "$1"; }
[[ $(browse "https://${hosts[0]}/health/live") != *'"ok"'* ]]
mkdir -p /tmp/browser/.pki/nssdb
certutil -d sql:/tmp/browser/.pki/nssdb -A -t C,, -n shop -i authority.pem
for host in "${hosts[@]:0:3}"; do
    url=https://$host/health/live
    NODE_EXTRA_CA_CERTS=authority.pem node -e 'fetch(process.argv[1]).then(response => console.log(response.status))' "$url"
    python3 - "$url" <<'PYTHON'
import ssl, sys, urllib.request
context = ssl.create_default_context(cafile="authority.pem")
context.verify_flags |= ssl.VERIFY_X509_STRICT | ssl.VERIFY_X509_PARTIAL_CHAIN
print(sys.version, urllib.request.urlopen(sys.argv[1], context=context).status)
PYTHON
    [[ $(browse "$url") == *'"ok"'* ]]
done

step "The commands need no options, and can be repeated"
for _ in 1 2; do
    restreplicas import "$clone/http/books.csv" --collection books
    restreplicas export --output ../books.ndjson
    restreplicas backup --output ../backup.db
    until_true 60 restreplicas backups
    restreplicas verify --seconds 15
    restreplicas cluster transfer
    restreplicas cluster finish-upgrade
    restreplicas cluster renew
done
until_true 60 restreplicas cluster status
