#!/bin/sh
# Makes what compose.secure.yaml needs, in the folder secure/ beside this file: a certificate authority, certificates, the
# cluster's secret and API keys. Needs openssl. Existing files are kept.
#
#   compose/secure.sh         prints the operators' key, once
#   compose/secure.sh renew   makes new certificates; nodes load them while they run, HAProxy when it is restarted
#   compose/secure.sh apart   for a setup from an earlier release: copies the documents into volumes that compose.yaml does not open
set -eu
cd "$(dirname "$0")"

own=secure- # the prefix of the volume names, stored in .env
if [ "${1-}" = apart ]; then
    project=${COMPOSE_PROJECT_NAME:-compose}
    ! grep -qs '^RESTREPLICAS_SECURE_VOLUMES=.' .env || { echo "They are apart already. Nothing was changed." >&2 && exit 1; }
    for name in n1 n2 n3; do
        docker volume inspect "${project}_$name" >/dev/null
        [ -z "$(docker ps -q --filter "volume=${project}_$name")" ] || { echo "${project}_$name is in use. Stop the containers first. Nothing was changed." >&2 && exit 1; }
        ! docker volume inspect "${project}_$own$name" >/dev/null 2>&1 || { echo "There is a volume ${project}_$own$name already. If you need nothing in it, remove it first: docker volume rm ${project}_$own$name. Nothing was changed." >&2 && exit 1; }
    done
    for name in n1 n2 n3; do
        docker volume create --label "com.docker.compose.project=$project" --label "com.docker.compose.volume=$name" "${project}_$own$name"
        docker run --rm --user 0 --entrypoint cp -v "${project}_$name:/from:ro" -v "${project}_$own$name:/to" restreplicas -a /from/. /to/
    done
    echo "RESTREPLICAS_SECURE_VOLUMES=$own" >>.env
    echo "Copied. Once you have seen them there, remove the old volumes, which compose.yaml opens to everybody: docker volume rm ${project}_n1 ${project}_n2 ${project}_n3"
    exit
fi

# Only this user can enter the folder. The files in it are world-readable, because the containers run as other users.
mkdir -p secure && chmod 700 secure && cd secure
umask 022
mkdir -p n1 n2 n3 haproxy shared prometheus

if [ ! -e authority.key ]; then
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650 -subj "/CN=restreplicas authority" \
        -addext "keyUsage=critical,keyCertSign,cRLSign" -keyout authority.key -out shared/authority.pem 2>/dev/null
    cp shared/authority.pem haproxy/ && cp shared/authority.pem prometheus/
fi

# certificate NAME: creates a certificate for that host name, also valid for clients on this machine.
certificate() {
    [ -e "$1/tls.pem" ] && [ "${renew-}" != renew ] && return
    openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/CN=$1" -keyout "$1/new.key" -out "$1/new.csr" 2>/dev/null
    printf 'subjectAltName=DNS:%s,DNS:localhost,IP:127.0.0.1\nextendedKeyUsage=serverAuth,clientAuth\n' "$1" >"$1/new.ext"
    openssl x509 -req -in "$1/new.csr" -CA shared/authority.pem -CAkey authority.key -days 365 -extfile "$1/new.ext" -out "$1/new.pem" 2>/dev/null
    cat "$1/new.key" >>"$1/new.pem"
    chmod 644 "$1/new.pem" && mv "$1/new.pem" "$1/tls.pem"
    rm "$1/new.key" "$1/new.csr" "$1/new.ext"
}

renew=${1-}
for name in n1 n2 n3 haproxy; do certificate "$name"; done

[ -e shared/secret ] || openssl rand -hex 32 >shared/secret

# key NAME SCOPES: sets "key" to a new API key and "entry" to its entry in the keys file, as 'RestReplicas key create' does.
key() {
    key=rr_$1_$(openssl rand -base64 32 | tr '+/' '-_' | tr -d '=\n')
    entry=$(printf '"%s": { "Hash": "%s", "Scopes": "%s" }' "$1" "$(printf %s "$key" | openssl dgst -sha256 -r | cut -d' ' -f1)" "$2")
}

if [ ! -e shared/keys.json ]; then
    grep -qs '^RESTREPLICAS_SECURE_VOLUMES=' ../.env || echo "RESTREPLICAS_SECURE_VOLUMES=$own" >>../.env
    key prometheus monitor
    printf %s "$key" >prometheus/key
    monitor=$entry
    key operator read,write,monitor,admin
    printf '{\n  %s,\n  %s\n}\n' "$monitor" "$entry" >shared/keys.json
    echo "The operators' key, which is kept nowhere: $key"
fi
