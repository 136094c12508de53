#!/usr/bin/env bash
# TIER Extended
# LIMIT 2400
source tests/e2e/lib.bash
# 'cluster deploy', as the README and docs/operate/deploy.md tell it, on machines with a real systemd, sshd and sudo. Machine 5 is the balancer.

publish=$(block docs/start/installation.md 'Single file' | grep ^dotnet)
[[ -e artifacts/linux-x64/restreplicas ]] || eval "$publish"
[[ -e artifacts/newer-file ]] || eval "${publish% -o *} -p:Version=9.0.0 -o artifacts/newer-file"
installed
source tests/e2e/hosts.bash
source tests/e2e/ssh.bash
echo '10.0.0.5 db.example.org' >>/etc/hosts
mkdir ~/"the operator's" && cd ~/"the operator's"
cp "$clone/artifacts/linux-x64/restreplicas" .
ln -s "$PWD/restreplicas" ~/restreplicas-linux

request() { curl -sSf --max-time 60 --cacert ../shop/authority.pem -H "X-Api-Key: ${key:-$(<../shop/admin.key)}" "$@"; }
processes() { for i; do on "$i" systemctl show --property MainPID restreplicas; done; }
accepted_by() { for host in "${@:2}"; do key=$(<"../$1.key") request "https://$host:8081/v1/orders" || return; done; }
install_balancer() { page docs/operate/load-balancing.md Setup 3 && block docs/operate/load-balancing.md Setup 4 | run_on 5; }
set_max_bytes() { sed -i "s/\"MaxBytes\": [0-9]*/\"MaxBytes\": $1/" cluster.json; }
all=(10.0.0.1 10.0.0.2 n3.example.org)

# exits_with CODE COMMAND...
exits_with() {
    local code=0
    "${@:2}" || code=$?
    ((code == $1))
}

# write_until_enough: through the balancer, without retries.
write_until_enough() {
    until [[ -e /tmp/enough ]]; do
        request -o /tmp/response https://db.example.org/v1/load --json '{}'
        echo >>/tmp/written
        sleep 0.1
    done
}

step "The README's two commands make a cluster"
redis
for i in 1 2 3 4; do boot_with_ssh $i; done
boot 5
start_package 5 haproxy
prints balancer/haproxy.cfg page README.md Production
PATH=$PWD:$PATH # from here on, the single file stands in for the tool, and needs no --program
cd shop
[[ ! -e n1/data/first-start ]]
install_balancer
until_true 60 is_well
until_true 30 request https://db.example.org/v1/load
write_until_enough &
load=$!

step "Nothing to change, a new key and new certificates restart nothing"
before=$(processes 1 2 3)
prints 'n2: up to date.' restreplicas cluster deploy
[[ $(</tmp/printed) != *Chang* ]]
prints 'the folder adds: orders.' page docs/operate/security.md 'API keys' 1
accepted_by orders "${all[@]}"
prints '"items"' page docs/operate/security.md 'API keys' 3
prints 'Certificates: tls.pem.' page docs/operate/security.md 'Renewing certificates'
cmp n1/tls.pem "$hosts/1/etc/restreplicas/tls.pem"
[[ $(processes 1 2 3) == "$before" ]]

step "A setting: the dry run changes no machine, and the leader is last"
restreplicas cluster transfer n1
sed -i "s/^  \"Settings\": {/& $(block docs/operate/deploy.md 'Change a setting' 1)/" cluster.json
[[ $(page docs/operate/deploy.md 'Deploy a change' 1) == "$(block docs/operate/deploy.md 'Deploy a change' 2)"* ]]
[[ $(processes 1 2 3) == "$before" ]]
prints 'n1: up to date.' page docs/operate/deploy.md 'Change a setting' 2
[[ $(grep ^Changing /tmp/printed | tail -1) == 'Changing n1.' ]]
until_true 30 is_well

step "Ctrl-C while the second node restarts. The next run restarts only the third"
set_max_bytes 3000000
setsid env --default-signal=INT restreplicas cluster deploy >/tmp/interrupted 2>&1 &
has_begun_two() { [[ $(grep -c Installing /tmp/interrupted) == 2 ]]; }
until_true 60 has_begun_two
kill -INT -- -$!
exits_with 1 wait $!
[[ $(grep -cE '^n.: (up to date|begun, but not finished|not changed yet)' /tmp/interrupted) == 3 ]]
prints 'up to date' restreplicas cluster deploy
[[ $(grep -c Installing /tmp/printed) == 1 ]]

step "Of two administrators at once, one is refused, although that copy has the higher revision"
cp -a . ../copy
restreplicas key create billing --scopes read >../billing.key
(cd ../copy && restreplicas key create report --scopes read && restreplicas key create search --scopes read) >/dev/null
restreplicas cluster deploy >/tmp/first 2>&1 &
until_true 30 grep -q 'Connecting to n2' /tmp/first
fails_with 'Nothing was changed' restreplicas cluster deploy ../copy
wait $!
fails_with 'the folder lacks them: billing.' restreplicas cluster deploy ../copy
grep 'does not descend' /tmp/refusal
accepted_by billing "${all[@]}"

step "While a machine is down, the others get a key, but do not restart for a setting"
on 3 systemctl stop sshd restreplicas
before=$(processes 1 2)
restreplicas key create urgent --scopes read >../urgent.key
set_max_bytes 4000000
exits_with 2 restreplicas cluster deploy
accepted_by urgent 10.0.0.1 10.0.0.2
[[ $(processes 1 2) == "$before" ]]
on 3 systemctl start sshd

step "A voter is added, and the machine that was down catches up"
prints 'n4 is a voter.' page docs/operate/add-or-remove-a-node.md 'Add a node' 1
accepted_by urgent "${all[@]}" 10.0.0.4
install_balancer
until_true 60 is_well

step "An upgrade. An older program, and one for another processor, are refused"
cp ../restreplicas ../other
printf '\267' | dd of=../other bs=1 seek=18 conv=notrunc
fails_with 'is for aarch64' restreplicas cluster deploy --program ../other
cp --remove-destination "$clone/artifacts/newer-file/restreplicas" ..
prints 'Program: 9.0.0 in place of' page docs/operate/upgrade.md 'Upgrade the cluster' 3
prints 'all nodes have 9.0.0' page docs/operate/upgrade.md 'Upgrade the cluster' 7
fails_with 'this program is older' "$clone/artifacts/linux-x64/restreplicas" cluster deploy --replace

step "Another address for SSH, with a password for sudo"
sed -i 's,"n1": {,& "Ssh": "ssh://careful@10.0.0.1:22"\,,' cluster.json
fails_with 'sudo asks for a password' restreplicas cluster deploy
{ until_true 30 grep -qs 'Your password' /tmp/terminal && printf '%s\r' "$password" && until_true 30 grep -q 'n4: up' /tmp/terminal; } |
    TERM=dumb script --quiet --flush --return --command 'restreplicas cluster deploy' /tmp/terminal

step "No write has failed, and no secret is left behind"
touch /tmp/enough
wait $load
request https://db.example.org/v1/load/_summary | grep -E "\"count\":$(wc -l </tmp/written)\b"
[[ $(ls "$hosts/1/var/cache") == restreplicas ]]
step "  $(wc -l </tmp/written) writes"

step "Unpacked files that a power cut has emptied are replaced"
on 1 systemctl stop restreplicas
find "$hosts/1/var/cache/restreplicas" -type f -exec truncate --size 0 {} +
on 1 restreplicas service install
