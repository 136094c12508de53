#!/usr/bin/env bash
# LIMIT 1200
source tests/e2e/lib.bash
# One short life with 'cluster deploy', on machines with a real systemd, sshd and sudo. three-hosts.sh has the long one.

[[ -e artifacts/linux-x64/restreplicas ]] || eval "$(block docs/start/installation.md 'Single file' | grep ^dotnet)"
installed
cp artifacts/linux-x64/restreplicas ~/restreplicas-linux
source tests/e2e/hosts.bash
source tests/e2e/ssh.bash
request() { curl -sSfL --max-time 60 --cacert authority.pem -H "X-Api-Key: $(<admin.key)" "$@"; }
processes() { for i in 1 2 3; do on $i systemctl show --property MainPID restreplicas; done; }

step "One machine gets the program and its node"
for i in 1 2 3; do boot_with_ssh $i; done
cd "$(mktemp -d)" || exit
here() { sed 's/ n2=.* n3=[^ ]*//; s,s3://bucket/shop,/mnt/backups,'; }
prints 'n1: up to date.' page docs/operate/deploy.md 'Deploy a new cluster' 1
cd shop || exit
fails_with 'name it with --program' restreplicas cluster deploy
request -X PUT https://10.0.0.1:8081/v1/books/edda --json '{}'

step "Two voters are added, and the first node restarts with its new settings"
restreplicas cluster add n2=10.0.0.2 n3=n3.example.org --voter
prints 'n3 is a voter.' restreplicas cluster deploy --program ~/restreplicas-linux
grep -q '^Checks that hold: ' /tmp/printed
cmp n1/appsettings.json "$hosts/1/etc/restreplicas/appsettings.json"
until_true 60 is_well

step "While a machine is not reached, the others get a key, and no node restarts for a setting"
before=$(processes)
on 3 systemctl stop sshd
key=$(restreplicas key create urgent --scopes read)
sed -i 's/^  "Settings": {/& "Documents": { "MaxBytes": 5000 },/' cluster.json
fails_with 'n3: NOT reached' ~/restreplicas-linux cluster deploy # the single file deploys itself
[[ $(grep -c '^n[12]: has the API keys' /tmp/refusal) == 2 ]]
until_true 10 curl -sf --cacert authority.pem -H "X-Api-Key: $key" https://10.0.0.2:8081/v1/books/edda
[[ $(processes) == "$before" ]]
until_true 10 test ! -e "$hosts"/1/var/cache/restreplicas-deploy.*

step "The cluster survives its first machine"
destroy 1
until_true 30 request 'https://10.0.0.2:8081/v1/books/edda?consistency=linearizable'
