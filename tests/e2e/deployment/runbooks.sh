#!/usr/bin/env bash
# TIER Extended
# LIMIT 2400
source tests/e2e/lib.bash
# The runbooks in docs/operate, on the machines of three-hosts.sh, with backups in Ceph's S3 server. The log has the output that the pages show.

command -v radosgw ceph-mon ceph-osd socat | wc -l | grep -qx 4 || { echo "Install the packages radosgw, ceph-mon, ceph-osd and socat." && exit 1; }
publish=$(block docs/start/installation.md 'Single file' | grep ^dotnet)
[[ -e artifacts/linux-x64/restreplicas ]] || eval "$publish"
installed
[[ -e artifacts/newer-file ]] || eval "${publish% -o *} -p:Version=9.0.0 -o artifacts/newer-file"
cp artifacts/linux-x64/restreplicas ~/restreplicas-linux
source tests/e2e/hosts.bash
source tests/e2e/ssh.bash
mkdir -p ~/operator ~/.ssh /tmp/ceph && touch ~/.ssh/known_hosts && cd ~/operator

s3_secret=secret-of-the-tests
sleep infinity | /usr/bin/python3 "$clone/tests/RestReplicas.Harness/Servers/ceph-s3.py" /tmp/ceph nodes $s3_secret >/tmp/s3-url &
until_true 60 test -s /tmp/s3-url
socat TCP-LISTEN:9000,bind=10.0.0.9,fork,reuseaddr "TCP:$(sed 's,http://,,' /tmp/s3-url)" &

here() {
    sed -e 's,--backups s3://bucket/shop,--backups /mnt/backups,; s/^curl/curl -sf/; s/^restreplicas cluster status/until_true 60 is_well/' \
        -e "s,s3://bucket/shop,s3://backups/${prefix:-shop},; s,https://s3.example.org,http://10.0.0.9:9000,; s/YOUR-ACCESS-KEY-ID/nodes/" \
        -e "s/2026-12-22T18:26/${at:-}/; s/^restreplicas open/exec &/; s/--seconds 60/--seconds 10/"
}
init=$(block docs/operate/deploy.md 'Deploy a new cluster' 1 | grep 'cluster init')
deploy() { restreplicas cluster deploy --program ~/restreplicas-linux; }
request() { curl -sSfL --max-time 60 --cacert authority.pem -H "X-Api-Key: $(<admin.key)" "$@"; }
put() { request -X PUT "https://10.0.0.1:8081/v1/books/$1" --json '{}' && echo; }
has_books() { [[ $(request 'https://n3.example.org:8081/v1/books?consistency=linearizable' | grep -oP '"id":"\K[^"]+' | xargs) == "$*" ]]; }
is_restorable() { [[ $(request https://10.0.0.1:8081/cluster | grep -oP 'restorableUntil":"\K[^"]*' | sort | tail -1) > $1 ]]; }
wait_for_archive() { until_true 60 is_restorable "$(date -u +%FT%T.999)"; }
remove_backup_settings() { sed -i '/"Backups": {/,/}/d' cluster.json; }
add_s3_settings() { block docs/operate/back-up.md 'Turn on the backups' 2 | here | sed -i '/^  "Settings": {/r /dev/stdin' cluster.json; }

replace_machines() {
    local i
    for i; do destroy "$i"; done
    for i; do boot_with_ssh "$i"; done
}

step "A new cluster has its backups in a directory"
for i in 1 2 3; do boot_with_ssh $i; done
page docs/operate/deploy.md 'Deploy a new cluster' 1
page docs/operate/deploy.md 'Deploy a new cluster' 3

step "Its backups move to a bucket. A wrong secret fails the deployment, and the next one corrects it"
remove_backup_settings
prefix=moved add_s3_settings
fails_with Backups:S3SecretFile deploy
page docs/operate/back-up.md 'Turn on the backups' 1 <<<wrong-secret
fails_with SignatureDoesNotMatch deploy
page docs/operate/back-up.md 'Turn on the backups' 1 <<<$s3_secret
deploy
until_true 60 prints .db.gpg restreplicas backups
until_true 60 is_well

step "Another cluster starts without backups"
cd .. && rm -r shop
replace_machines 1 2 3
eval "$(here <<<"$init")"
cd shop
remove_backup_settings
deploy
put edda
until_true 60 is_well
grep 'Not configured:.* backups' /tmp/status

step "The running cluster gets encrypted backups in a bucket"
page docs/operate/back-up.md 'Turn on the backups' 1 <<<$s3_secret
add_s3_settings
page docs/operate/back-up.md 'Turn on the backups' 3
put saga
wait_for_archive
prints .db.gpg page docs/operate/back-up.md 'Verify the backups' 1
page docs/operate/back-up.md 'Download a single backup' 1
page docs/operate/restore.md 'Run a drill' 1

step "A machine is replaced"
replace_machines 2
page docs/operate/replace-a-machine.md 'With the same address' 1
prints '1 may fail' page docs/operate/replace-a-machine.md Verify 1

step "All machines are lost. The bucket has the writes from before and after its backup"
replace_machines 1 2 3
(
    here() { sed "1s/^/fails_with 'has backups of' /; s/^restreplicas cluster status/until_true 60 is_well/"; }
    page docs/operate/restore.md Restore 1
)
has_books edda saga

step "An upgrade, in which one node goes back and forth"
page docs/operate/upgrade.md 'Upgrade the cluster' 1
cp "$clone/artifacts/newer-file/restreplicas" ~/restreplicas-linux
prints 'Program: 9.0.0 in place of' page docs/operate/upgrade.md 'Upgrade the cluster' 3
page docs/operate/upgrade.md 'Upgrade the cluster' 5
scp ~/restreplicas-earlier 10.0.0.2:
block docs/operate/upgrade.md 'Going back' 1 | run_on 2
fails_with 'Install the same release' restreplicas cluster finish-upgrade
deploy
prints 'all nodes have 9.0.0' page docs/operate/upgrade.md 'Upgrade the cluster' 7
until_true 60 is_well

step "Two machines are lost, and the third disk restores the cluster"
put tale
destroy 2
destroy 3
until_true 60 fails_with recover restreplicas cluster status
on 1 systemctl stop restreplicas
block docs/operate/restore.md 'Restore from a surviving disk' 1 | run_on 1
for i in 2 3; do boot_with_ssh $i; done
deploy
until_true 60 is_well
has_books edda saga tale

step "The state before a mistake is read, and the cluster goes back to it"
wait_for_archive
at=$(date -u +%FT%T)
put mistake
wait_for_archive
page docs/operate/restore.md 'Read an earlier state' 1 >/tmp/opened &
opened=$!
until_true 60 grep 'shows the state' /tmp/opened
opened_books=$(curl -sf -H "X-Api-Key: $(grep -o 'rr_.*' /tmp/opened)" "$(grep -o 'http://[0-9.:]*' /tmp/opened)/v1/books")
[[ $(echo "$opened_books" | grep -oP '"id":"\K[^"]+' | xargs) == 'edda saga tale' ]]
stop $opened
for i in 1 2 3; do block docs/operate/restore.md 'Go back to an earlier time' 1 | run_on $i; done
block docs/operate/restore.md 'Go back to an earlier time' 2 | here | run_on 1
deploy
until_true 60 is_well
has_books edda saga tale

step "The backups' key, the leader and the secret change, and the databases are compacted"
page docs/operate/back-up.md 'Change the encryption key' 1
wait_for_archive
page docs/operate/add-or-remove-a-node.md 'Change the leader' 1
page docs/operate/manage-the-folder.md 'Change the secret' 1
page docs/operate/manage-the-folder.md 'Change the secret' 3
page docs/operate/manage-disks.md 'Compact the database' 1

step "A node is added and removed, and a new machine has another address"
boot_with_ssh 4
page docs/operate/add-or-remove-a-node.md 'Add a node' 1
page docs/operate/add-or-remove-a-node.md 'Remove a node' 1
block docs/operate/add-or-remove-a-node.md 'Remove a node' 3 | run_on 4
rm -r n4
replace_machines 2
page docs/operate/replace-a-machine.md 'With another address' 1
until_true 60 is_well

step "The cluster keeps its promises"
prints "$(block docs/operate/troubleshooting.md 'Checking a cluster' 2)" page docs/operate/troubleshooting.md 'Checking a cluster' 1

step "The reference has the whole cluster.json"
cd "$(mktemp -d)"
echo $s3_secret >s3.secret
eval "$init --redis 10.0.0.9:6379 --balancer db.example.org=10.0.0.5" \
    --s3-endpoint https://s3.example.org --s3-access-key YOUR-ACCESS-KEY-ID --s3-secret-file s3.secret
block docs/reference/cluster-folder.md cluster.json | diff - shop/cluster.json
