#!/usr/bin/env bash
# TIER Extended
# LIMIT 2400
source tests/e2e/lib.bash
# What goes wrong with 'cluster deploy', and the corrections, on machines with a real systemd, sshd and sudo.

[[ -e artifacts/linux-x64/restreplicas ]] || eval "$(block docs/start/installation.md 'Single file' | grep ^dotnet)"
source tests/e2e/hosts.bash
source tests/e2e/ssh.bash
source tests/e2e/hand-installed.bash
PATH=$clone/artifacts/linux-x64:$PATH
request() { curl -sSfL --max-time 60 --cacert authority.pem -H "X-Api-Key: $key" "$@"; }

# edit FILE STATEMENTS: changes a JSON file, whose content is 'c' for these statements in Python.
edit() { python3 -c "import json; c = json.load(open('$1')); $2; json.dump(c, open('$1', 'w'))"; }

# install_by_hand N: a service without a cluster's folder, on that machine.
install_by_hand() {
    mkdir -p "$hosts/$1"/root/{artifacts/linux-x64,compose}
    cp "$clone/artifacts/linux-x64/restreplicas" "$hosts/$1/root/artifacts/linux-x64/"
    cp "$clone/compose/restreplicas.service" "$hosts/$1/root/compose/"
    cp secret keys.json "$hosts/$1/root/"
    service_commands | run_on "$1"
    service_settings >"$hosts/$1/etc/restreplicas/appsettings.json"
    printf 'Node__%s\n' "Name=n$1" "PublicUrl=http://10.0.0.$1:8081" "PeerUrl=http://10.0.0.$1:9081" >"$hosts/$1/etc/restreplicas/environment"
    on "$1" systemctl enable --now restreplicas
}

# keep_writing: records the writes that were acknowledged.
keep_writing() {
    local id hosts_of_nodes=(10.0.0.1 10.0.0.2 10.0.0.3)
    for ((id = 1000; ; id++)); do
        [[ ! -e /tmp/enough ]] || return 0
        ! request --max-time 5 -X PUT "https://${hosts_of_nodes[id % 3]}:8081/v1/load/$id" --json '{}' &>/dev/null || echo "$id" >>/tmp/written
        sleep 0.3
    done
}

step "Nodes without a folder are named, and taken over with their data and keys"
cd "$(mktemp -d)" || exit
openssl rand -hex 32 >secret
key=$(restreplicas key create operator --scopes read,write,monitor,admin --file keys.json)
for i in 1 2 3; do boot_with_ssh $i && install_by_hand $i; done
until_true 120 curl -sfL -H "X-Api-Key: $key" -X PUT http://10.0.0.1:8081/v1/books/edda --json '{}'
page docs/operate/manual-setup.md 'Taking over nodes' 1
edit shop/keys.json 'c.update(json.load(open("keys.json")))'
fails_with "has another node: n1 of the cluster 'restreplicas', set up without a folder" restreplicas cluster deploy shop
for i in 1 2 3; do block docs/operate/manual-setup.md 'Taking over nodes' 2 | run_on $i; done
cd shop || exit
edit cluster.json 'c["Settings"].update(Lease={"Redis": ["10.0.0.9:6390"]})'
prints 'Redis 10.0.0.9:6390 refuses connections' restreplicas cluster deploy
grep -q "^Note (backups): .*own disk" /tmp/printed
request 'https://10.0.0.2:8081/v1/books/edda?consistency=linearizable'

step "A wrong log level is refused, and a setting that leaves no leader is corrected"
edit cluster.json 'c["Settings"].update(Logging={"LogLevel": {"Default": "Warn"}})'
fails_with 'Logging:LogLevel:Default is not one of' restreplicas cluster deploy
edit cluster.json 'del c["Settings"]["Logging"]; c["Settings"]["Lease"].update(OnLoss="StepDown")'
fails_with 'Nobody can lead because of Redis' restreplicas cluster deploy
edit cluster.json 'del c["Settings"]["Lease"]'
prints 'none has led for 30 seconds' restreplicas cluster deploy

step "A backup directory is created again only on a disk of its own"
on 1 mount --bind /var/log /mnt
deploy_anyway() { restreplicas cluster deploy || true; } # it fails while the node warns of its backups, which begins and ends late
prints 'Its mount may be missing' deploy_anyway
on 1 test ! -e /mnt/backups
on 1 mount -t tmpfs -o mode=755 none /mnt
deploy_anyway
on 1 runuser -u restreplicas -- test -w /mnt/backups
on 1 umount --lazy /mnt
on 1 umount --lazy /mnt

step "requiretty and noexec are named"
echo 'Defaults requiretty' >>"$hosts/2/etc/sudoers"
on 3 mount -o remount,bind,noexec /var
fails_with '!requiretty' restreplicas cluster deploy --dry-run
grep -q 'Remove noexec' /tmp/refusal
sed -i '/requiretty/d' "$hosts/2/etc/sudoers"
on 3 mount -o remount,bind,exec /var

step "All machines are replaced with nothing but deploy, and no write is lost"
keep_writing &
writer=$!
for i in 1 2 3; do
    destroy $i
    boot_with_ssh $i
    prints "n$i: up to date." restreplicas cluster deploy
done
touch /tmp/enough && wait $writer
restreplicas export --collection load | grep -oP '"id":"\K\d+' | sort >/tmp/stored
[[ -s /tmp/written && -z $(comm -23 /tmp/written /tmp/stored) ]]
step "  $(wc -l </tmp/written) writes"
until_true 60 is_well

step "After a disaster, recover names a missing mount, and follows its dry run immediately"
for i in 1 2 3; do destroy $i; done
boot_with_ssh 1
fails_with 'is not ready' restreplicas cluster deploy
on 1 mount -t tmpfs none /mnt/backups
fails_with 'Check that its disk is mounted' on 1 restreplicas recover --from /mnt/backups
on 1 umount /mnt/backups
on 1 sh -c 'restreplicas recover --from /mnt/backups --dry-run && restreplicas recover --from /mnt/backups'
