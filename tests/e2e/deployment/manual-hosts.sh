#!/usr/bin/env bash
# TIER Extended
# LIMIT 2400
source tests/e2e/lib.bash
# The life of a cluster from 'cluster init', as docs/operate/manual-setup.md tells it, on machines with a real systemd.

[[ -e artifacts/linux-x64/restreplicas ]] || eval "$(block docs/start/installation.md 'Single file' | grep ^dotnet)"
[[ -e artifacts/newer ]] || dotnet publish src/RestReplicas.Local -p:Version=9.0.0 -o artifacts/newer
source tests/e2e/hosts.bash
mkdir ~/operator && cd ~/operator
cp "$clone/artifacts/linux-x64/restreplicas" .
PATH=$PWD:$PATH

here() { sed 's,s3://bucket/shop,/mnt/backups,; s/^curl/curl -sf/; s/ --voter//; /cluster deploy/d'; }
there() { sed "s/ n1\b/ n$1/" | run_on "$1"; }
install_on() { on "$1" ./restreplicas service install "n$1"; }
deliver() { for i; do scp -r ../restreplicas "n$i" "10.0.0.$i:" && install_on "$i"; done; }
request() { curl -sSfL --max-time 60 --cacert authority.pem -H "X-Api-Key: ${key:-$(<admin.key)}" -H 'Content-Type: application/json' "$@"; }
process_on() { on "$1" systemctl show --property MainPID restreplicas; }

# is_refused NAME: the key in ../NAME.key gets 401 from all nodes.
addresses=(10.0.0.1 10.0.0.2 n3.example.org)
is_refused() {
    local host
    for host in "${addresses[@]}"; do
        key=$(<"../$1.key") fails_with 401 request --no-location "https://$host:8081/v1/orders" || return
    done
}

step "Three machines become a cluster, which takes a write with a key over TLS"
for i in 1 2 3; do boot $i; done
page docs/operate/manual-setup.md 'Install the nodes' 1
fails_with "Name a node's folder" on 1 ./restreplicas service install
for i in 1 2 3; do block docs/operate/manual-setup.md 'Install the nodes' 2 | there $i; done
(cd shop && until_true 60 is_well)
page docs/operate/deploy.md 'Deploy a new cluster' 3
key=none fails_with 401 request https://10.0.0.1:8081/v1/books/edda
[[ $(on 1 stat -c '%a %U:%G' /etc/restreplicas/secret /mnt/backups) == $'640 root:restreplicas\n700 restreplicas:restreplicas' ]]
on 1 systemctl is-enabled restreplicas
compgen -G "$hosts/shared/backups/*.db.gpg"

step "Another node's folder is refused"
scp -r n2 10.0.0.1:
fails_with 'has another node' on 1 ./restreplicas service install n2

step "A key is created and delivered, and one command revokes it"
before=$(process_on 1)
page docs/operate/security.md 'API keys' 1
fails_with 'changes that the node lacks' restreplicas cluster status
for i in 1 2 3; do prints 'the folder adds: orders.' deliver $i; done
key=$(<../orders.key) request https://10.0.0.2:8081/v1/orders -d '{}'
on 1 cp -r n1 old-n1
prints "$(block docs/operate/security.md 'API keys' 5)" page docs/operate/security.md 'API keys' 4
is_refused orders
until_true 30 is_well

step "Certificates are renewed without a restart"
page docs/operate/security.md 'Renewing certificates'
for i in 1 2 3; do prints 'the folder removes: orders.' deliver $i; done
until_true 30 is_well
[[ $(process_on 1) == "$before" ]]

step "An old folder from a home folder is refused. With --replace, or without a revision, it is installed, and the key stays revoked"
scp -r "$clone/artifacts/newer" 10.0.0.1:
fails_with 'is older than' on 1 newer/RestReplicas.Local service install old-n1
[[ $(process_on 1) == "$before" ]]
prints 'stay revoked: orders.' on 1 newer/RestReplicas.Local service install old-n1 --replace
is_refused orders
fails_with 'The folder is newer' restreplicas cluster status
on 1 rm old-n1/revision
prints 'has no revision' on 1 ./restreplicas service install old-n1
is_refused orders
deliver 1

step "A setting that was edited by hand needs --replace, and a file that the service cannot read stops no node"
before=$(process_on 1)
on 1 install -m 600 n1/tls.pem /etc/tls.pem
for file in /root/n1/tls.pem /etc/tls.pem; do
    scp -r n1 10.0.0.1:
    on 1 sed -i "s,tls.pem,$file," n1/appsettings.json
    fails_with 'differ in appsettings.json' install_on 1
    fails_with "could not read $file" on 1 ./restreplicas service install n1 --replace
done
[[ $(process_on 1) == "$before" ]]
on 1 chown restreplicas /etc/tls.pem
on 1 ./restreplicas service install n1 --replace
on 1 sed -i s,/etc/tls.pem,tls.pem, /etc/restreplicas/appsettings.json
on 1 ./restreplicas service install
until_true 30 is_well

step "The cluster's folder is lost, and made again from the nodes"
cd .. && mv shop/admin.key lost.key && rm -r shop && mkdir installed
for i in 1 2 3; do cp -r "$hosts/$i/etc/restreplicas" "installed/n$i"; done
eval "$(block docs/operate/deploy.md 'Deploy a new cluster' 1 | here | grep 'cluster init')"
cd shop
page docs/operate/manage-the-folder.md 'If the folder is lost'
deliver 1 2 3
until_true 30 is_well
restreplicas key revoke admin
is_refused lost
restreplicas cluster renew
deliver 1 2 3
until_true 30 is_well

step "A node is added, and removed while it leads"
boot 4
page docs/operate/add-or-remove-a-node.md 'Add a node' 1
deliver 4
page docs/operate/add-or-remove-a-node.md 'Promote a learner' 1
restreplicas cluster transfer n4
page docs/operate/add-or-remove-a-node.md 'Remove a node' 1
destroy 4
deliver 1 2 3
until_true 60 is_well

step "While a machine is lost, no other node restarts. Its replacement has an IPv6 address"
restreplicas cluster transfer n3 # so n1 does not learn the new address by itself
destroy 2
before=$(process_on 1)
page docs/operate/replace-a-machine.md 'With another address'
scp -r n1 10.0.0.1:
fails_with 'would cost the majority' install_on 1
[[ $(process_on 1) == "$before" ]]
boot 2
deliver 2 1 3
addresses[1]='[fd00::2]'
until_true 60 is_well

step "An upgrade under load fails no write"
# write N: at the next node only if a node accepts no connection (7, 35), so that no request is ever sent twice.
write() {
    local host code
    for host in "${addresses[@]}"; do
        request --no-show-error -o /dev/null -X PUT "https://$host:8081/v1/load/$1" -d '{}' && return || code=$?
        ((code == 7 || code == 35)) || break
    done
    echo "Write $1 has failed with the exit code $code." && return 1
}
(for ((n = 1; ; n++)); do write $n && echo $n >/tmp/written || exit 1; [[ ! -e /tmp/upgraded ]] || exit 0; done) &
load=$!
for i in 1 2 3; do
    scp -r "$clone/artifacts/newer" "10.0.0.$i:"
    on $i ln -sf newer/RestReplicas.Local restreplicas
    block docs/operate/manual-setup.md 'Install a new release' | there $i
    ((i == 3)) || fails_with 'Install the same release' restreplicas cluster finish-upgrade
done
page docs/operate/upgrade.md 'Upgrade the cluster' 7
touch /tmp/upgraded
wait $load
has_all_writes() { [[ $(restreplicas export --collection load | grep -c '"id"') == "$(</tmp/written)" ]]; }
until_true 10 has_all_writes
step "  $(</tmp/written) writes"

step "A key is revoked after the folder was copied to the safe"
restreplicas key create leaver --scopes read >../leaver.key
for i in 1 2 3; do scp -r "n$i" "10.0.0.$i:" && install_on $i; done
key=$(<../leaver.key) request https://10.0.0.1:8081/v1/orders
cp -a . ../safe
restreplicas key revoke leaver
cd ../safe
fails_with 'The node is newer' restreplicas cluster status

step "A new machine is not called ready while the old one answers under its name"
boot 4
scp -r ../restreplicas n3 10.0.0.4:
fails_with 'another process answers' on 4 ./restreplicas service install n3
destroy 4

step "All machines are lost. New ones start no empty cluster, whether the backups are mounted or not"
written_at=$(date -u +%FT%T.999)
is_archived() { [[ $(request https://10.0.0.1:8081/cluster | grep -oP 'restorableUntil":"\K[^"]*' | sort | tail -1) > $written_at ]]; }
until_true 60 is_archived
for i in 1 2 3; do
    destroy $i
    boot $i
    scp -r ../restreplicas "n$i" "10.0.0.$i:"
done
on 3 umount /mnt
on 3 mount -t tmpfs none /mnt
for i in 1 2; do fails_with 'has backups of' install_on $i; done
fails_with 'has no backups of' install_on 3
fails_with 'The cluster has not started' restreplicas cluster status

step "One node restores the backups, and the others join it. The key in the safe's copy stays revoked"
block docs/operate/manual-setup.md 'Recover a node' 1 | there 1
until_true 60 has_all_writes
request https://10.0.0.1:8081/v1/books/edda
has_three_voters() { [[ $(request https://10.0.0.1:8081/cluster) == *'"voters":3'* ]]; }
until_true 90 has_three_voters
is_refused leaver
fails_with 'may have a cluster' on 1 restreplicas recover
