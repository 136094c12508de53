#!/usr/bin/env bash
# TIER Extended
# LIMIT 1800
source tests/e2e/lib.bash
# A service whose disk for backups fails (docs/operate/troubleshooting.md), with a real systemd. A FUSE mount stands in for NFS: it hangs while
# its process is stopped, and is stale once that is killed.

if ! command -v bindfs || [[ ! -e /dev/fuse ]]; then
    step "skipped: it needs FUSE, and the package bindfs"
    exit
fi

[[ -e artifacts/linux-x64/restreplicas ]] || eval "$(block docs/start/installation.md 'Single file' | grep ^dotnet)"
source tests/e2e/hosts.bash
mkdir ~/operator && cd ~/operator
cp "$clone/artifacts/linux-x64/restreplicas" .

request() { curl -sf --max-time 60 --cacert shop/authority.pem -H "X-Api-Key: $(<shop/admin.key)" "https://10.0.0.1:8081$1" "${@:2}"; }
write() { request /v1/books -H 'Content-Type: application/json' -d '{}'; }
warns() { request /cluster | grep -oP '"warnings":.*/mnt/backups[^"]*'; }
is_restorable() { [[ $(request /cluster | grep -oP '"restorableUntil":"\K[^"]+') > $1 ]]; }
archives() { write && until_true 90 is_restorable "$(date -u +%FT%T.%3NZ)"; }
restart() { on 1 timeout 180 systemctl restart restreplicas && until_true 60 write; }

step "A service makes backups on a mounted disk"
mkdir -p "$hosts/1/var/disk"
bindfs -f -o attr_timeout=0,entry_timeout=0 "$hosts/1/var/disk" "$hosts/shared" &
server=$!
until_true 10 mountpoint "$hosts/shared"
boot 1
./restreplicas cluster init n1=10.0.0.1 --backups /mnt/backups --output shop
scp -r restreplicas shop/n1 10.0.0.1:
on 1 ./restreplicas service install n1
archives

step "The mount hangs: the node starts, takes writes, and warns after five minutes"
on 1 systemctl stop restreplicas
kill -STOP $server
restart
until_true 300 warns

step "The mount is stale: the node starts, takes writes, and warns"
kill -KILL $server
restart
until_true 60 warns

step "ReadWritePaths, as earlier releases wrote it, keeps the node from starting until 'service install' has run"
on 1 sed -i 's,^# Backups go.*,ReadWritePaths="-/mnt/backups",' /etc/systemd/system/restreplicas.service.d/node.conf
on 1 systemctl daemon-reload
if on 1 systemctl restart restreplicas; then step "this systemd starts it anyway"; fi
on 1 ./restreplicas service install
write

step "A new directory on the stale mount is installed with a warning"
on 1 sed -i 's,/mnt/backups,/mnt/backups/new,' /etc/restreplicas/appsettings.json
on 1 ./restreplicas service install 2>&1 | tee /tmp/printed
grep -F 'mount its disk again' /tmp/printed

step "The disk is mounted again: backups continue without a restart"
on 1 install -d -o restreplicas /var/disk/backups/new
on 1 umount --lazy /mnt
on 1 mount --bind /var/disk /mnt
archives
