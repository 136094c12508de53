#!/usr/bin/env bash
# TIER Extended
# LIMIT 1500
source tests/e2e/lib.bash
source tests/e2e/hand-installed.bash
# A node as a systemd service, and what its operators do (docs/operate/manual-setup.md).

installed
[[ -e artifacts/linux-x64/restreplicas ]] || eval "$(block docs/start/installation.md 'Single file' | grep ^dotnet)"
redis

step "The unit's command starts a node, as the service's user"
create_credentials >key
RESTREPLICAS_API_KEY=$(<key) && export RESTREPLICAS_API_KEY
leaver=$(restreplicas key create leaver --scopes read --file keys.json)
eval "$(service_commands)"
[[ $(id -u restreplicas):$(id -g restreplicas) == 1654:1654 ]]
systemd-analyze verify /etc/systemd/system/restreplicas.service
service_settings >/etc/restreplicas/appsettings.json
service_environment >/etc/restreplicas/environment
systemctl enable --now restreplicas
others=()
for i in 2 3; do
    (
        cd /etc/restreplicas
        eval "$(as_node $i <environment | sed 's/^/export /')"
        Node__DataDirectory=/var/lib/n$i exec restreplicas serve
    ) &
    others+=($!)
done
until_true 180 curl -sfo /dev/null http://n1:8081/health/ready
document() { curl -sfL -H "X-Api-Key: $RESTREPLICAS_API_KEY" "http://n1:8081/v1/books/edda?timeout=20000" "$@"; }
until_true 30 document -X PUT -H 'Content-Type: application/json' -d '{"title":"Edda"}'
until_true 30 document # n1 may be a follower, and its backup and its disk must have the document

step "docs/operate/manual-setup.md: a backup that only its owner reads"
cd ~
page docs/operate/manual-setup.md 'Download a single backup'
[[ $(stat -c %a backup.db) == 600 ]]

step "One command revokes a key on all nodes, after that backup"
leaver_gets() { [[ $(curl -so /dev/null -w '%{http_code}' -H "X-Api-Key: $leaver" "http://$2:8081/v1/books/edda") == "$1" ]]; }
until_true 30 leaver_gets 200 n1
restreplicas key revoke leaver --nodes http://n1:8081 --file "$clone/keys.json"
for node in n1 n2 n3; do leaver_gets 401 $node; done

step "docs/operate/manual-setup.md: root recovers the disk that is left, and the service starts"
systemctl stop restreplicas
stop "${others[@]}"
here() { grep -v 'backup.db'; }
page docs/operate/manual-setup.md 'From a disk or a file'
systemctl start restreplicas
until_true 180 document
leaver_gets 401 n1

step "docs/operate/manual-setup.md: root restores the backup, and the service starts"
systemctl stop restreplicas
rm -r /var/lib/restreplicas/*
install -g restreplicas -m 640 "$clone/keys.json.revoked" /etc/restreplicas/ # the installed keys.json still has the key
here() { grep -v 'recover --data'; }
page docs/operate/manual-setup.md 'From a disk or a file'
systemctl start restreplicas
until_true 180 document
leaver_gets 401 n1

step "docs/operate/manual-setup.md: a user with another number gets the usual one, and the service keeps its data"
systemctl stop restreplicas
groupmod --gid 4243 restreplicas
usermod --uid 4242 restreplicas
chown -R 4242:4243 /var/{lib,cache}/restreplicas
chgrp -R 4243 /etc/restreplicas
install -d -o 4244 -m 700 /var/backups/restreplicas /var/backups/restreplicas/log
systemctl start restreplicas
until_true 180 document
here() { cat; }
page docs/operate/manual-setup.md "The user's number"
until_true 180 document
[[ $(stat -c %u:%g /var/backups/restreplicas/log /etc/restreplicas/secret) == 1654:1654$'\n'0:1654 ]]

step "The same unit as a template runs a node of a second cluster, which names the first"
cd "$clone"
eval "$(second_service_commands)"
systemd-analyze verify /etc/systemd/system/restreplicas@restreplicas-2.service
second_service_settings >/etc/restreplicas/restreplicas-2/appsettings.json
second_service_environment >/etc/restreplicas/restreplicas-2/environment
systemctl enable --now restreplicas@restreplicas-2
for i in 2 3; do
    (
        cd /etc/restreplicas/restreplicas-2
        eval "$(as_node $i <environment | sed 's/^/export /')"
        Node__DataDirectory=/var/lib/second-n$i exec restreplicas serve
    ) &
done
until_true 180 curl -sfo /dev/null http://n1:8181/health/ready
[[ -n $(ls /var/lib/restreplicas@restreplicas-2) ]]
named() { [[ $(curl -sf -H "X-Api-Key: $RESTREPLICAS_API_KEY" http://n1:8181/cluster) == *'"neighbours":[{"name":"restreplicas","url":"http://10.0.0.1:8081","leader":"n1"'* ]]; }
until_true 60 named
