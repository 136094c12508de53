#!/usr/bin/env bash
# TIER Extended
source tests/e2e/lib.bash
# Scheduled backups (docs/operate/manual-setup.md): changing their key, and a drill beside the running cluster.

installed
place=/var/backups/restreplicas
real=http://127.0.0.1:8081
drill=http://127.0.0.1:8181
restored=http://127.0.0.1:8281
mkdir -p /etc/restreplicas $place ~/spare
(umask 077 && openssl rand -base64 32 >/etc/restreplicas/backup.key && openssl rand -base64 32 >~/new.key)
cat >/etc/restreplicas/appsettings.json <<END
{
  "Node": { "Name": "n1", "PublicUrl": "$real", "PeerUrl": "http://127.0.0.1:9081", "DataDirectory": "/var/lib/restreplicas" },
  "Cluster": { "Voters": { "n1": "http://127.0.0.1:9081" } },
  $(block docs/operate/manual-setup.md 'Schedule backups' 1)
}
END

put() { curl -sfo /dev/null -X PUT "$1/v1/books/$2?timeout=20000" -H 'Content-Type: application/json' -d '{}'; }
ids() { curl -sf "$1/v1/books" | grep -oP '"id":"\K[^"]+' | xargs; }
now() { date -u +%FT%T.%3NZ; }
is_restorable() { [[ $(curl -sf $real/cluster | grep -oP '"restorableUntil":"\K[^"]+') > $1 ]]; }
backups() { find $place -maxdepth 1 -name '*.db.gpg' | sort; }
decrypts() { gpg --batch --pinentry-mode loopback --no-symkey-cache --passphrase-file "$1" --decrypt "$2" >/dev/null; }

# restores IDS OPTION...: recover, with the node's settings, exits with 0 and gives these documents.
restores() {
    local data
    data=$(mktemp -d)
    restreplicas recover --from $place --data "$data" --name n1 "${@:2}"
    (cd "$data" && exec restreplicas serve --Node:Name=n1 --Node:DataDirectory=. --Node:PublicUrl=$restored \
        --Node:PeerUrl=http://127.0.0.1:9281 --Cluster:Voters:n1=http://127.0.0.1:9281) &
    until_true 60 curl -sfo /dev/null $restored/health/leader
    [[ $(ids $restored) == "$1" ]]
    stop $!
}

cd /etc/restreplicas
restreplicas serve --Backups:LogEvery=00:00:01 &
until_true 60 curl -sfo /dev/null $real/health/leader
until_true 90 is_restorable "$(now)"
put $real edda
earlier=$(now)
until_true 60 is_restorable "$earlier"

step "docs/operate/manual-setup.md: a running node makes a backup with the new key"
page docs/operate/manual-setup.md 'Change the encryption key'
put $real egil
until_true 90 is_restorable "$(now)"
mapfile -t made < <(backups)
old_key=$(echo backup-until-*.key)
decrypts "$old_key" "${made[0]}"
decrypts backup.key "${made[-1]}"

step "docs/operate/manual-setup.md: the list has both backups"
[[ $(page docs/operate/manual-setup.md 'Verify the backups' | grep -c '^  backup ') == "${#made[@]}" ]]

step "docs/operate/manual-setup.md: the new key alone restores the newest state, and an earlier time takes both"
restores 'edda egil'
if restreplicas recover --from $place --at "$earlier" --data ~/refused --name n1; then
    echo "The new key alone has restored a time before the change." && exit 1
fi
restores edda --at "$earlier" --Backups:KeyFile="$old_key"

step "docs/operate/manual-setup.md: a drill has the backup and the log, and its writes stay in it"
put $real njal
until_true 60 is_restorable "$(now)"
(cd ~/spare && page docs/operate/manual-setup.md 'Run a drill' 1) &
until_true 120 curl -sfo /dev/null $drill/health/leader
[[ $(ids $drill) == 'edda egil njal' ]]
put $drill test
put $real vatnsdaela
until_true 60 is_restorable "$(now)"
[[ $(ids $drill) == 'edda egil njal test' ]]
[[ $(ids $real) == 'edda egil njal vatnsdaela' ]]
until_true 20 has_no_warning $real

step "docs/operate/manual-setup.md: the drill is not mistaken for the real cluster"
restores 'edda egil njal vatnsdaela'
