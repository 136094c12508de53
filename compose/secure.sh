#!/bin/sh
# Makes what compose.secure.yaml needs, in the folder secure/ beside this file: a certificate authority, certificates, the
# cluster's secret and API keys. Needs openssl, from OpenSSL or LibreSSL. Existing files are kept.
#
#   compose/secure.sh         prints the operators' key, once
#   compose/secure.sh renew   makes new certificates; nodes load them while they run, HAProxy when it is restarted
set -eu
cd "$(dirname "$0")"
export MSYS_NO_PATHCONV=1 # or Git Bash takes the subject /CN=… for a path

case ${1-} in
    '' | renew) ;;
    *) echo "There is no command '$1'. Use 'renew', or none. Nothing was changed." >&2 && exit 1 ;;
esac

# Only this user can enter the folder. The files in it are world-readable, because the containers run as other users.
mkdir -p secure && chmod 700 secure && cd secure
umask 022
mkdir -p n1 n2 n3 haproxy shared prometheus

# Files are made in this folder, and moved to their places when they are complete. So the next run repeats a step that has failed.
mkdir -p new
trap 'rm -r new' EXIT

# quietly ARGUMENT...: runs openssl, and shows its messages only if it fails. It also reports successes on standard error.
quietly() {
    openssl "$@" 2>new/messages && return
    cat new/messages >&2
    echo "This command failed: openssl $*" >&2
    exit 1
}

# issue NAME OPTION...: makes the key new/key, and its certificate new/pem with the extensions on standard input. The options say who signs.
# It relies on no default for the curve's encoding, the digest or the extensions, because those of LibreSSL (macOS) and OpenSSL differ.
issue() {
    cat >new/extensions
    quietly req -new -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -pkeyopt ec_param_enc:named_curve -nodes -subj "/CN=$1" \
        -keyout new/key -out new/request
    shift
    quietly x509 -req -in new/request -sha256 -extfile new/extensions -out new/pem "$@"
}

if [ ! -e authority.key ]; then
    issue "restreplicas authority" -signkey new/key -days 3650 <<END
basicConstraints=critical,CA:TRUE
keyUsage=critical,keyCertSign,cRLSign
subjectKeyIdentifier=hash
END
    for folder in shared haproxy prometheus; do cp new/pem "$folder/authority.pem"; done
    chmod 600 new/key
    mv new/key authority.key
fi

# certificate NAME: creates a certificate for that host name, also valid for clients on this machine.
certificate() {
    [ -e "$1/tls.pem" ] && [ "${renew-}" != renew ] && return
    issue "$1" -CA shared/authority.pem -CAkey authority.key -CAcreateserial -CAserial "new/$1.serial" -days 365 <<END
subjectAltName=DNS:$1,DNS:localhost,IP:127.0.0.1
extendedKeyUsage=serverAuth,clientAuth
subjectKeyIdentifier=hash
authorityKeyIdentifier=keyid
END
    cat new/key >>new/pem
    mv new/pem "$1/tls.pem"
}

renew=${1-}
for name in n1 n2 n3 haproxy; do certificate "$name"; done

if [ ! -e shared/secret ]; then
    quietly rand -hex 32 >new/secret
    mv new/secret shared/secret
fi

# key NAME SCOPES: sets "key" to a new API key and "entry" to its entry in the keys file, as 'RestReplicas key create' does.
key() {
    random=$(quietly rand -base64 32)
    key=rr_$1_$(printf %s "$random" | tr '+/' '-_' | tr -d =)
    digest=$(printf %s "$key" | quietly dgst -sha256) # the hash is its last word
    entry=$(printf '"%s": { "Hash": "%s", "Scopes": "%s" }' "$1" "${digest##* }" "$2")
}

if [ ! -e shared/keys.json ]; then
    grep -qs '^RESTREPLICAS_SECURE_VOLUMES=' ../.env || echo "RESTREPLICAS_SECURE_VOLUMES=secure-" >>../.env
    key prometheus monitor
    printf %s "$key" >prometheus/key
    monitor=$entry
    key operator read,write,monitor,admin
    printf '{\n  %s,\n  %s\n}\n' "$monitor" "$entry" >new/keys.json
    mv new/keys.json shared/keys.json
    echo "The operators' key, which is kept nowhere: $key"
fi
