#!/usr/bin/env bash
# TIER Extended
# LIMIT 4200
source tests/e2e/lib.bash
source tests/e2e/containers/engine.bash
# The containers of docs/operate/containers.md.
installed
step "An engine and images"
engine
umask 077
in_background() { sed 's/ up --build$/& -d/'; }

# writes: documents made through HAProxy, one after the other, by a client that knows nothing of keys and repetition.
writes() {
    local began=$SECONDS error
    while [[ ! -e /tmp/enough && -e /tmp/engine/pid ]]; do # the engine ends with this script
        if error=$(curl -sS --fail-with-body -X POST http://127.0.0.1:8080/v1/made -H 'Content-Type: application/json' -d '{}' 2>&1); then
            echo >>/tmp/made
        else
            echo "$((SECONDS - began)) s: $error" | tee -a /tmp/errors
        fi
        sleep 0.02
    done
}
# goes_on: writes do.
goes_on() { local made && made=$(wc -l </tmp/made) && until_true 120 eval "(( \$(wc -l </tmp/made) > $made + 20 ))"; }
ready() { for port in 8081 8082 8083; do until_true 300 curl -sfo /dev/null "http://127.0.0.1:$port/health/ready" || return; done; }
# leader: the name of the node that leads, as soon as one does.
leader() { until curl -s http://127.0.0.1:8081/cluster | sed -n 's/.*"leader":"\(n[1-3]\)","leaderUrl.*/\1/p' | grep .; do sleep 0.2; done; }
# count COLLECTION: its documents.
count() {
    curl -sf --retry 120 --retry-delay 1 --retry-all-errors "http://127.0.0.1:8080/v1?consistency=leader" |
        sed -n "s/.*\"name\":\"$1\",\"count\":\([0-9]*\).*/\1/p"
}
process() { docker inspect --format '{{.State.Pid}}' "compose_$1_1"; }
compose() { docker compose -f compose/compose.yaml "$@"; }

step "With keys and TLS: the printed key writes, and no other"
here() { sed '/^curl/d' | in_background; }
page docs/operate/containers.md 'Docker Compose' 1 >printed
weigh_containers 8 # only now, so that the build does not starve others
key=$(sed -n 's/.* rr_/rr_/p' printed)
here() { sed "s/rr_operator_…/$key/; s/^curl/curl -sS --fail-with-body --retry 300 --retry-delay 1 --retry-all-errors/; s/$/ -H 'Content-Type: application\/json' -d '{}'/"; }
eval "$(block docs/operate/containers.md 'Docker Compose' 1 | grep ^curl | here)"
refused() { [[ $(curl -s --cacert compose/secure/shared/authority.pem https://localhost:8443/v1/books -o /dev/null -w '%{http_code}') == 401 ]]; }
until_true 300 refused
monitored() { [[ $(curl -s 'http://127.0.0.1:9090/api/v1/query?query=sum(restreplicas_serving)') == *'"1"]'* ]]; }
until_true 300 monitored

step "The health check and the command work with TLS"
healthy() { for name in "$@"; do [[ $(docker inspect --format '{{.State.Health.Status}}' "$name") == healthy ]] || return; done; }
until_true 120 healthy compose_n{1,2,3}_1
{ docker exec -e "RESTREPLICAS_API_KEY=$key" compose_n2_1 restreplicas cluster status || true; } | grep "hold: leader.*credentials" # it may be slow

step "The version is the one of this commit, and the user has a number"
[[ $(docker run --rm restreplicas --version) == "1.0.$(git rev-list --count HEAD)" ]]
[[ $(docker inspect --format '{{.Config.User}}' restreplicas) == 1654 ]]
[[ $(docker inspect --format '{{.Config.Healthcheck}}' restreplicas) == '<nil>' ]]
[[ $(docker run --rm --entrypoint ls restreplicas -ldn /secured) == 'drwx------ '*' 1654 1654 '* ]]

step "Without keys, nobody finds the secured documents"
here() { in_background; }
page docs/operate/containers.md 'Without keys and TLS' 1
ready
until_true 30 curl -sfo /dev/null http://127.0.0.1:8080/v1
[[ -z $(count books) ]]

step "The command works in a container, and on the host"
until_true 120 healthy compose_n{1,2,3}_1
here() { sed 's/ exec / exec -T /'; }
{ page docs/operate/containers.md 'Running commands' 1 || true; } | tee /tmp/status # it warns that no key is needed
grep 'n3 ' /tmp/status
cp /etc/hosts /tmp/hosts && grep -v ' n[1-4] ' /tmp/hosts >/etc/hosts && echo '127.0.0.99 n1 n2 n3' >>/etc/hosts # nobody listens there
restreplicas cluster compact --nodes http://127.0.0.1:8081,http://127.0.0.1:8082,http://127.0.0.1:8083
cp /tmp/hosts /etc/hosts

step "Nodes with the same settings form a cluster"
block docs/operate/containers.md 'The same settings for all nodes' 1 >same.yaml
docker-compose -p same -f same.yaml up -d
until_true 120 healthy same_n{1,2,3}_1
docker logs same_n2_1 2>&1 | grep 'Node:Name=n2, Node:PeerUrl=http://n2:9081, Node:PublicUrl=http://n2:8081'
{ docker exec same_n3_1 restreplicas cluster status || true; } | grep leader
docker-compose -p same -f same.yaml down --volumes

step "With a quarter of a processor, nodes stop recompiling, and take writes"
sed 's/^  restart: unless-stopped$/&\n  cpus: 0.25\n  mem_limit: 256m/' same.yaml >small.yaml
docker-compose -p small -f small.yaml up -d
until_true 180 healthy small_n{1,2,3}_1
grep --quiet --null-data '^DOTNET_TC_CallCounting=0$' "/proc/$(docker inspect --format '{{.State.Pid}}' small_n1_1)/environ"
echo '{"id":"a"}' | docker exec --interactive small_n2_1 restreplicas import - --collection small --to http://n2:8081
docker-compose -p small -f small.yaml down --volumes

step "Logs end"
for container in $(docker ps --quiet); do [[ $(docker inspect --format '{{.HostConfig.LogConfig.Config}}' "$container") == *max-size* ]]; done

step "Containers die, are paused and made anew, and no write fails"
: >/tmp/made
: >/tmp/errors
writes &
writer=$!
goes_on
for _ in 1 2; do
    kill -9 "$(process "$(leader)")" # not by "docker kill": Docker would not start it again
    goes_on
    ready
done
name=$(leader)
docker pause "compose_${name}_1"
sleep 5
docker unpause "compose_${name}_1"
goes_on
ready
compose up -d --no-deps --force-recreate "$(leader)"
goes_on
ready
docker pause compose_redis_1
kill -9 "$(process "$(leader)")"
goes_on
docker unpause compose_redis_1
ready

step "An upgrade, one by one"
old=$(docker inspect --format '{{.Image}}' compose_n1_1)
build() { printf 'FROM restreplicas\nLABEL newer=1\n' | docker build --tag restreplicas -; }
here() { sed 's/^docker compose .* build$/build/'; }
page docs/operate/containers.md 'Upgrade with Compose' 1
for i in 1 2 3; do [[ $(docker inspect --format '{{.Image}}' "compose_n${i}_1") != "$old" ]]; done
goes_on

step "HAProxy reads a file that was replaced"
sed -i 's/^    log stdout/    description read-again\n&/' compose/haproxy/haproxy.cfg
here() { sed 's/ exec / exec -T /'; }
page docs/operate/containers.md 'Reloading HAProxy' 1
goes_on
compose exec -T haproxy cat /usr/local/etc/haproxy/haproxy.cfg | grep read-again
touch /tmp/enough && wait $writer
# Where the machine is so busy that nobody leads for 20 s, HAProxy gives up, and says that the write may have happened.
errors=$(grep -c 'curl:' /tmp/errors || true)
made=$(count made)
((errors <= 2 && $(wc -l </tmp/made) <= made && made <= $(wc -l </tmp/made) + errors))

step "A backup is restored into empty volumes"
here() { sed 's/^sudo //'; }
page docs/operate/containers.md 'Back up with Compose' 1
until_true 300 compgen -G '/var/backups/restreplicas/*.db'
mkdir -m 755 /tmp/no-backups
if RESTREPLICAS_BACKUPS=/tmp/no-backups page docs/operate/containers.md 'Restore with Compose' 1; then exit 1; fi
compose -f compose/compose.backups.yaml up -d
until_true 120 eval "[[ \$(count made) == $made ]]" # the dry run has failed, so the volumes are still there
compose -f compose/compose.backups.yaml down --volumes
compose -f compose/compose.backups.yaml up -d
waits() { [[ $(curl -s http://127.0.0.1:8080/cluster) == *'starts no empty cluster, because /backups has backups'* ]]; }
until_true 120 waits # HAProxy shows it, although no node is ready
[[ $(curl -s -o /dev/null -w '%{http_code}' 'http://127.0.0.1:8081/v1/made?timeout=100') == 503 ]]
here() { cat; }
page docs/operate/containers.md 'Restore with Compose' 1
[[ $(count made) == "$made" ]]

step "A collection moves to another cluster, and stays there when HAProxy reads its files again"
here() { in_background; }
page docs/operate/containers.md 'Multiple clusters' 1
for port in 8081 8181; do until_true 300 curl -sfo /dev/null "http://127.0.0.1:$port/health/ready"; done
here() { cat; }
page docs/operate/move-a-collection.md 'Move a collection' 1
until_true 30 curl -sfo /dev/null http://127.0.0.1:8080/v1 # HAProxy was made anew
(patient_moves && compose/move-collection.sh made restreplicas-2)
compose exec -T haproxy sh -c 'kill -HUP 1'
moved() { curl -si http://127.0.0.1:8080/v1/made?limit=1 | grep -i '^replica-cluster: restreplicas-2'; }
sleep 2 && until_true 20 moved

step "Volumes that have no prefix still open with compose.secure.yaml"
docker compose -f compose/compose.yaml -f compose/compose.clusters.yaml down
rm compose/.env
docker compose -f compose/compose.secure.yaml up -d
secured() { [[ $(curl -s --cacert compose/secure/shared/authority.pem "https://localhost:8443/v1?consistency=leader" -H "X-Api-Key: $key") == *"$1"* ]]; }
until_true 300 secured '"made"'
docker compose -f compose/compose.secure.yaml down

step "The image builds without .git, for another processor"
mkdir /tmp/archive && git archive HEAD | tar -x -C /tmp/archive
other=arm64 && [[ $(uname -m) != aarch64 ]] || other=amd64
runtime=mcr.microsoft.com/dotnet/aspnet:11.0
empty_image $runtime $other # it can run no command
# The command of docker.io has BuildKit built in; later ones need a plugin.
DOCKER_BUILDKIT=1 /usr/bin/docker build --platform "linux/$other" --build-arg VERSION=1.0.7 -f /tmp/archive/compose/Dockerfile -t foreign /tmp/archive
[[ $(docker inspect --format '{{.Architecture}}' foreign) == "$other" ]]
docker cp "$(docker create foreign):/app" /tmp/foreign
grep --quiet --text '1\.0\.7' /tmp/foreign/RestReplicas.dll
grep --quiet "/linux-${other/amd64/x64}\"" /tmp/foreign/RestReplicas.deps.json
[[ -e /tmp/foreign/RestReplicas.Local.r2r.dll && -e /tmp/foreign/libe_sqlite3.so ]]
