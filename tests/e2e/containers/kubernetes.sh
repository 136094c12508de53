#!/usr/bin/env bash
# TIER Extended
# LIMIT 2700
# ALONE
# shellcheck disable=SC2154 # The page sets "namespace", "domain" and "tag".
source tests/e2e/lib.bash
source tests/e2e/containers/engine.bash
source tests/e2e/containers/kubernetes.bash
# docs/operate/kubernetes.md, in a real Kubernetes, beside a client that writes. The log has the output that the page shows.

if ! command -v micromamba >/dev/null; then
    step "skipped: micromamba is not on the PATH"
    exit
fi
type -P containerd runc iptables conntrack etcd radosgw socat >/dev/null || { echo "Run tests/run once, and then tests/release kubernetes." && exit 1; }

step "Kubernetes with four machines"
start_kubernetes
restreplicas() { $kubernetes/program/RestReplicas.Local "$@"; }
docker() { [[ $1 != build ]] || build_image "$5"; }
here() {
    sed -e "s/YOUR-REGISTRY/registry.test/; s/MACHINE/${machine-}/; s/^namespace=restreplicas/namespace=${chosen_namespace-}/" \
        -e "s/restreplicas-2\b/${lost-}/g; s/^cluster status/until_true 60 is_well/; s/^kubectl rollout status.*/& --timeout 10m/"
}
follow() { page docs/operate/kubernetes.md "$1" "$2"; }
apply() { follow 'Apply a change' 1; }
# is_well: the status, whose only warning may be that the host is slow.
is_well() { local status && { status=$(cluster status) || [[ $status == *'is slow'* ]]; } && echo "$status"; }
set_count() { sed -i "s/count: [0-9]*/count: $1/" kubernetes/kustomization.yaml; }
field() { kubectl get "$1" --output "jsonpath={$2}"; }
is_ready() { [[ $(field "pod/$1" '.status.containerStatuses[0].ready') == true ]]; }
are_ready() { is_ready restreplicas-0 && is_ready restreplicas-1 && is_ready restreplicas-2; }
are_apart() { [[ $(kubectl get pods --selector app=restreplicas --output 'jsonpath={..nodeName}' | xargs -n 1 | sort -u | wc -l) == 3 ]]; }

# request URL ARGUMENT...: to the clients' Service, or to the address in "to". This script does not use the cluster's DNS.
request() {
    local authority=()
    [[ $1 != https:* ]] || authority=(--cacert kubernetes/authority.pem)
    curl -sS --fail-with-body --max-time 10 --connect-to "::${to:-$service_address}:" "${authority[@]}" \
        -H "X-Api-Key: ${key:-$(<kubernetes/operator.key)}" -H 'Content-Type: application/json' "$@"
}
find_service() { service_address=$(field service/restreplicas-clients .spec.clusterIP); }
has_voters() { [[ $(request "$clients/cluster") == *"\"voters\":$1,"* ]]; }

step "The plain manifest starts in a restricted namespace, and the image's commands get all settings"
chosen_namespace=trial
follow 'Create a namespace' 1
follow 'Build the image' 1
follow 'Create the secrets' 1
follow 'A trial on one machine' 1
find_service
until_true 30 request http://restreplicas-clients/v1/books/edda -X PUT -d '{"title":"Edda"}'
refusal=$(kubectl exec restreplicas-0 -- restreplicas recover --name restreplicas-0 --data /tmp/none --from /tmp 2>&1) || true
[[ $refusal == *'restreplicas-1 (http://restreplicas-1.restreplicas.trial.'*'still answer'* ]]

step "Its cluster moves to the production setup"
follow 'Create the certificates' 1
follow 'Create the certificates' 2
follow 'Start the pods' 1
follow 'Move to the production setup' 1
apply
until_true 30 request 'https://restreplicas-clients/v1/books/edda?consistency=linearizable'
kubectl delete namespace trial --wait=false
rm -r kubernetes

step "The first start: TLS, separate machines, no token, and nothing for Git"
chosen_namespace=restreplicas
follow 'Create a namespace' 1
follow 'Create the secrets' 1
follow 'Create the certificates' 1
follow 'Create the certificates' 2
follow 'Start the pods' 1
apply
follow 'Run commands' 1
find_service
clients=https://restreplicas-clients.$namespace
are_apart
[[ -z $(git status --porcelain) ]]
[[ $(kubectl get pods --output 'jsonpath={..mountPath}') != *serviceaccount* ]]
[[ $(kubectl get networkpolicies --output name | wc -l) == 2 ]]

# writes: through the Service, each on a new connection, by a client that repeats nothing.
writes() {
    local n=0
    while [[ ! -e /tmp/enough ]]; do
        if request "$clients/v1/kept/$((++n))" -X PUT -d '{}' >/tmp/response 2>&1; then
            echo $n >>/tmp/acknowledged
        else
            echo "$(date +%T) $n: $(head -c 300 /tmp/response)" >>/tmp/failed
        fi
        sleep 0.2
    done
}
# writes_succeed: no write has failed since the last call of forgive, and thirty more succeed.
writes_succeed() {
    local wanted=$(($(wc -l </tmp/acknowledged) + 30))
    until_true 60 eval "((\$(wc -l </tmp/acknowledged) >= $wanted))"
    ! grep . /tmp/failed
}
forgive() { echo "$(wc -l </tmp/failed) writes have failed meanwhile." && : >/tmp/failed; }
touch /tmp/acknowledged /tmp/failed
writes &
writer=$!

step "Backups are turned on, and the pods restart one by one: no write fails"
mkdir /tmp/ceph
echo secret-of-the-tests >kubernetes/s3-secret
sleep infinity | /usr/bin/python3 tests/RestReplicas.Harness/Servers/ceph-s3.py /tmp/ceph nodes "$(<kubernetes/s3-secret)" >/tmp/s3-url 3>&- &
until_true 60 test -s /tmp/s3-url
daemon s3 socat TCP-LISTEN:9000,bind=$control,fork,reuseaddr "TCP:$(sed 's,http://,,' /tmp/s3-url)"
follow 'Back up' 1
sed -i "s/YOUR-BUCKET/backups/; s,https://s3.example.org,http://$control:9000,; s/YOUR-ACCESS-KEY/nodes/" kubernetes/backups.yaml
sed -i 's,  - ../compose,&\n  - backups.yaml,; s/tls.key]/tls.key, s3-secret, backup.key]/' kubernetes/kustomization.yaml
apply
follow 'Back up' 2
writes_succeed
until_true 60 eval "is_well | grep 'Last backup: 2'"
follow Upgrade 1

step "A new key and a renewed certificate arrive without a restart, and a revocation through a forwarded port is immediate"
started=$(kubectl get pods --output 'jsonpath={..startedAt}')
shop=$(follow 'API keys' 1)
eval "$(block docs/operate/kubernetes.md 'Create the certificates' 2 | tail -n 2 | sed 's/-days 365/-days 400/')"
apply
began=$SECONDS
accepts_key() { to=$(field "pod/$1" .status.podIP) key=$shop request "https://$1.restreplicas.$domain:8081/v1/kept?limit=1" &>/dev/null; }
for pod in restreplicas-{0,1,2}; do until_true 120 accepts_key "$pod"; done
echo "The key has reached all pods after $((SECONDS - began)) s."
until_true 30 eval "[[ \$(is_well | grep -c \" $(date --utc --date '400 days' +%F)\") == 3 ]]"
follow 'Open the dashboard' 1 3>&- &
until_true 30 eval "curl -sf --cacert kubernetes/authority.pem https://localhost:8443/ | grep '<title>RestReplicas'"
follow 'API keys' 2
for pod in restreplicas-{0,1,2}; do if accepts_key "$pod"; then exit 1; fi; done
apply
[[ $(kubectl get pods --output 'jsonpath={..startedAt}') == "$started" ]]

step "A pod that is cut off leaves the Service, and the disruption budget protects the others"
machine=$(field pod/restreplicas-1 .spec.nodeName)
cut_off() {
    local address && address=$(field pod/restreplicas-1 .status.podIP)
    on "$machine" iptables "$1" FORWARD --source "$address" --destination 10.244.0.0/16 --jump DROP
    on "$machine" iptables "$1" FORWARD --source 10.244.0.0/16 --destination "$address" --jump DROP
}
cut_off --insert
began=$SECONDS
until_true 30 eval '! is_ready restreplicas-1'
echo "The pod was not ready after $((SECONDS - began)) s."
until_true 30 eval "[[ \$(field pdb/restreplicas .status.disruptionsAllowed) == 0 ]]"
refusal=$(kubectl drain "$(field pod/restreplicas-0 .spec.nodeName)" --pod-selector app=restreplicas --timeout 12s 2>&1) || true
[[ $refusal == *'disruption budget'* ]]
kubectl uncordon "${machines[@]}"
forgive
writes_succeed
cut_off --delete
until_true 60 are_ready

step "The leader's machine is drained: no write fails, and the pods stay apart"
leader=$(request "$clients/cluster" | grep -oP '"leader":"\K[^"]*(?=","leaderUrl)')
machine=$(field "pod/$leader" .spec.nodeName)
follow 'Drain a machine' 1
until_true 120 are_ready
are_apart
writes_succeed
kubectl uncordon "$machine"

step "A fourth voter comes and goes: no write fails"
set_count 4
apply
follow 'Add nodes' 1
has_voters 4
cluster transfer restreplicas-3
follow 'Remove nodes' 1
set_count 3
apply
follow 'Remove nodes' 2
has_voters 3
writes_succeed

step "A machine dies, and its volume is replaced"
lost=restreplicas-2
machine=$(field pod/$lost .spec.nodeName)
route_services "$(field pod/restreplicas-0 .spec.nodeName)"
switch_off "$machine"
until_true 120 kubectl wait --for condition=Ready=Unknown "node/$machine"
follow 'Replace a dead machine' 1
until_true 120 eval "[[ \$(field pod/$lost .spec.nodeName) == m[!${machine#m}] ]]"
follow 'Replace a dead machine' 2
until_true 180 are_ready
forgive
writes_succeed

step "The Job refuses while nodes run"
job() { sed "s,registry.example.org/restreplicas,registry.test/restreplicas:$tag,; s/data-restreplicas-0/data-spare/" compose/kubernetes.restore.yaml; }
job | kubectl apply --filename -
kubectl wait --for condition=Failed job/restreplicas-restore --timeout 5m
kubectl logs job/restreplicas-restore | grep 'still answer'
job | kubectl delete --filename -

step "All volumes are lost: the pods wait, and a restore brings back every acknowledged write"
touch /tmp/enough && wait $writer
sleep 15 # the leader archives its log every ten seconds
tie_volumes
follow Restore 1
kubectl apply --kustomize kubernetes
until_true 120 eval "kubectl logs restreplicas-0 | grep 'starts no empty cluster'"
follow Restore 1
follow Restore 2 | tee /tmp/restored
grep -x 'exit code 0' /tmp/restored
follow Restore 4
# shellcheck disable=SC2034 # The page reads it.
number=0
follow 'Start the restored pod first' 1
apply
has_all_writes() {
    until_true 30 has_voters 3
    kubectl exec -i restreplicas-2 -- restreplicas export --collection kept --key-file /dev/stdin <kubernetes/operator.key >/tmp/kept
    echo "$(wc -l </tmp/acknowledged) writes were acknowledged."
    [[ -z $(comm -23 <(sort /tmp/acknowledged) <(grep -oP '"id":"\K[0-9]+' /tmp/kept | sort)) ]]
    until_true 60 is_well
}
has_all_writes

step "One volume survives, tied to one of three machines: its pod gets that machine, and keeps its claim"
request "$clients/v1/kept/0" -X PUT -d '{}'
echo 0 >>/tmp/acknowledged
to=$(field pod/restreplicas-1 .status.podIP) request "https://restreplicas-1.restreplicas.$domain:8081/v1/kept/0?consistency=linearizable"
claim=$(field pvc/data-restreplicas-1 .metadata.uid)
follow 'Restore from a surviving volume' 1
follow 'Restore from a surviving volume' 2
[[ $(kubectl get pvc --output name) == */data-restreplicas-1 && $(kubectl get pvc --output name | wc -l) == 1 ]]
follow 'Start the restored pod first' 1
apply
[[ $(field pvc/data-restreplicas-1 .metadata.uid) == "$claim" ]]
has_all_writes
