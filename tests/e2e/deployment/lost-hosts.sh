#!/usr/bin/env bash
# TIER Extended
# LIMIT 1500
source tests/e2e/lib.bash
# 'cluster deploy' after the loss of machines, on the machines of three-hosts.sh.

[[ -e artifacts/linux-x64/restreplicas ]] || eval "$(block docs/start/installation.md 'Single file' | grep ^dotnet)"
installed
cp artifacts/linux-x64/restreplicas ~/restreplicas-linux
source tests/e2e/hosts.bash
source tests/e2e/ssh.bash
mkdir ~/operator && cd ~/operator
here() { sed 's,s3://bucket/shop,/mnt/backups,; s/^curl/curl -sf/'; }

step "A cluster takes a write"
for i in 1 2 3; do boot_with_ssh $i; done
page docs/operate/deploy.md 'Deploy a new cluster' 1
(cd shop && until_true 60 is_well)
page docs/operate/deploy.md 'Deploy a new cluster' 3

step "The cluster's folder is lost"
cd .. && rm -r shop && mkdir installed
for i in 1 2 3; do cp -r "$hosts/$i/etc/restreplicas" "installed/n$i"; done
eval "$(block docs/operate/deploy.md 'Deploy a new cluster' 1 | here | grep 'cluster init')"
cd shop
page docs/operate/manage-the-folder.md 'If the folder is lost'
restreplicas key revoke admin

step "A machine is lost"
destroy 2
boot_with_ssh 2
page docs/operate/replace-a-machine.md 'With another address'

step "All machines are lost, and the write comes back"
for i in 1 2 3; do destroy $i; done
for i in 1 2 3; do boot_with_ssh $i; done
fails_with 'has backups of' restreplicas cluster deploy --program ~/restreplicas-linux
eval "$(block docs/operate/restore.md Restore 1 | grep ^ssh)"
restreplicas cluster deploy --program ~/restreplicas-linux
curl -sf --cacert authority.pem -H "X-Api-Key: $(<admin.key)" https://n3.example.org:8081/v1/books/edda
