#!/usr/bin/env bash
# TIER Extended
# LIMIT 2400
source tests/e2e/lib.bash
# The cluster of manual-hosts.sh with Redis, behind HAProxy (machine 5) and nginx (6), and with Prometheus (6).
# The clients are in the network of machine 7, which reaches no node.

[[ -e artifacts/linux-x64/restreplicas ]] || eval "$(block docs/start/installation.md 'Single file' | grep ^dotnet)"
if [[ ! -e artifacts/balanced ]]; then
    dotnet restore tests/RestReplicas.Harness # for Playwright
    dotnet new console --output /tmp/balanced --no-restore
    cp tests/e2e/balancing/balanced-program.cs /tmp/balanced/Program.cs
    dotnet add /tmp/balanced reference src/RestReplicas.Client
    dotnet build /tmp/balanced --configuration Release --output artifacts/balanced
fi
playwright=$(printf '%s\n' "${NUGET_PACKAGES:-$HOME/.nuget/packages}"/microsoft.playwright/*/.playwright/package | tail -1)
echo '10.0.0.5 db.example.org' >>/etc/hosts
source tests/e2e/hosts.bash
mkdir ~/operator /tmp/rounds && cd ~/operator
cp "$clone/artifacts/linux-x64/restreplicas" .
PATH=$PWD:$PATH
urls=(https://db.example.org https://10.0.0.6)

as_client() { nsenter --target "$(<"$hosts/7/pid")" --net env "$@"; }
deliver() { for i; do scp -r ../restreplicas "n$i" "10.0.0.$i:" && on "$i" ./restreplicas service install "n$i"; done; }
request() { curl -sS --max-time 60 --cacert authority.pem -H "X-Api-Key: $(<admin.key)" "$@"; }
is_ready() { request -f "$1/health/ready"; }
leader() { request -f "${urls[0]}/cluster" | grep -oP '"leader":"n\K\d(?=","leaderUrl)'; }
reads_from() { [[ $(request -o /tmp/read -w '%header{replica-node}\n' "$1/v1/books/[1-12]" | sort -u | xargs) == "${*:2}" ]]; }

# scrapes N: Prometheus has that many targets, and all are up.
scrapes() { [[ $(curl -sf http://10.0.0.6:9090/api/v1/targets | grep -oP '"health":"\K\w+' | sort | uniq -c | xargs) == "$1 up" ]]; }

install_all() {
    page docs/operate/load-balancing.md Setup 3
    block docs/operate/load-balancing.md Setup 4 | run_on 5
    scp -r balancer 10.0.0.6:
    block docs/operate/load-balancing.md Setup 5 | run_on 6
    page docs/operate/monitoring.md 'Prometheus and Grafana' 1
    block docs/operate/monitoring.md 'Prometheus and Grafana' 2 | run_on 6
}

explain_failure() {
    echo "A request to ${urls[$1]} has failed: $(<"/tmp/response$1")"
    on 5 journalctl --unit haproxy --output cat | grep -E '^Server|no server| 50[0-9] ' | tail -n 30
    exit 1
}

# use_curl INDEX: writes and reads through that balancer, without -L and without retries. No write may happen twice.
use_curl() {
    local url=${urls[$1]}/v1/curl$1
    until [[ -e /tmp/enough-curl ]]; do
        request -w ' %{http_code}\n' "$url" --json '{}' | tee "/tmp/response$1" | grep -q ' 201$' || explain_failure "$1"
        request -fo "/tmp/response$1" "${urls[$1]}/v1/books/edda" || explain_failure "$1"
        echo >>"/tmp/rounds/curl$1"
        sleep 0.3
    done
    request -f "$url/_summary?consistency=leader" | grep -E "\"count\":$(wc -l <"/tmp/rounds/curl$1")\b"
}

# all_go_on: waits until each of the five clients has made another round through both balancers.
all_go_on() { touch /tmp/mark && until_true 60 have_gone_on; }
have_gone_on() {
    local process
    for process in "${curls[@]}" "${programs[@]}"; do kill -0 "$process" || exit 1; done
    [[ $(find /tmp/rounds -type f -newer /tmp/mark | wc -l) == 10 ]]
}

step "Each balancer and Prometheus take three commands"
redis
for i in 1 2 3 4 5 6 7; do boot $i; done
for i in 1 2 3 4; do on 7 ip route add prohibit "10.0.0.$i"; done
start_package 5 haproxy
start_package 6 nginx
start_package 6 prometheus
page docs/operate/load-balancing.md Setup 1
cd shop
here() { sed 's/org=10.0.0.5/&,10.0.0.6/; s/^curl/curl -sf/; s/ --voter//; /cluster deploy/d'; }
page docs/operate/load-balancing.md Setup 2
deliver 1 2 3
install_all
for url in "${urls[@]}"; do until_true 30 reads_from "$url" n1 n2 n3; done
page docs/operate/load-balancing.md Setup 6
[[ $(on 5 ps -o user= -C haproxy) == *haproxy* ]]
until_true 30 scrapes 3
[[ $(curl -sf http://10.0.0.6:9090/api/v1/rules) == *NoWrites* ]]
until_true 60 is_well

step "A follower is cut off. HAProxy stops reading from it, and so does nginx with maxStaleness"
restreplicas cluster transfer n1
for i in 1 3 9; do on 2 ip route add blackhole "10.0.0.$i"; done
request -f -X PUT "${urls[0]}/v1/books/saga" --json '{}'
until_true 10 reads_from "${urls[0]}" n1 n3
reads_from "${urls[1]}" n1 n2 n3
for _ in {1..6}; do
    request -f "${urls[0]}/v1/books/saga"
    request -f "${urls[1]}/v1/books/saga?maxStaleness=3000"
done
for i in 1 3 9; do on 2 ip route delete blackhole "10.0.0.$i"; done
until_true 30 reads_from "${urls[0]}" n1 n2 n3

step "curl, Swagger UI, the dashboard, a feed and both clients work through each balancer"
mkdir -p /tmp/browser/.pki/nssdb
certutil -d sql:/tmp/browser/.pki/nssdb -A -t C,, -n shop -i authority.pem
curls=() programs=()
for i in 0 1; do
    use_curl $i &
    curls+=($!)
done
as_client SSL_CERT_FILE=authority.pem nice dotnet "$clone/artifacts/balanced/balanced.dll" "${urls[@]}" &
programs+=($!)
as_client HOME=/tmp/browser NODE_EXTRA_CA_CERTS=authority.pem nice node "$clone/tests/e2e/balancing/balanced-program.mjs" "$playwright" "${urls[@]}" &
programs+=($!)
all_go_on

step "No request fails while the leader is killed"
killed=$(leader)
on "$killed" systemctl kill --signal KILL restreplicas
all_go_on
until_true 60 reads_from "${urls[0]}" n1 n2 n3

step "No request fails while a node is added, and the balancers and Prometheus use it"
page docs/operate/add-or-remove-a-node.md 'Add a node' 1
deliver 4
page docs/operate/add-or-remove-a-node.md 'Promote a learner' 1
install_all
deliver 1 2 3 4
serves_reads() { request -o /tmp/read -w '%header{replica-node}\n' "$1/v1/books/[1-12]" | grep n4; }
for url in "${urls[@]}"; do until_true 30 serves_reads "$url"; done
until_true 30 scrapes 4
all_go_on
touch /tmp/enough
for process in "${programs[@]}"; do wait "$process"; done

step "No request fails while a stopped node is removed and the secret is changed. The node then stays out"
on 4 systemctl stop restreplicas
page docs/operate/add-or-remove-a-node.md 'Remove a node' 1 | tee /tmp/advice
install_all
page docs/operate/manage-the-folder.md 'Change the secret' 1
deliver 1 2 3
page docs/operate/manage-the-folder.md 'Change the secret' 3
deliver 1 2 3
on 4 systemctl start restreplicas
is_locked_out() { request https://10.0.0.4:8081/cluster | grep -o 'refuses this node'; }
until_true 60 is_locked_out
if is_ready https://10.0.0.4:8081; then exit 1; fi
[[ $(grep -cFf <(block docs/operate/add-or-remove-a-node.md 'Remove a node' 3) /tmp/advice) == 2 ]]
block docs/operate/add-or-remove-a-node.md 'Remove a node' 3 | run_on 4
if on 4 systemctl is-enabled restreplicas; then exit 1; fi
touch /tmp/enough-curl
for process in "${curls[@]}"; do wait "$process"; done
until_true 30 scrapes 3
until_true 60 is_well
step "  rounds: $(cd /tmp/rounds && wc -l -- * | xargs)"
