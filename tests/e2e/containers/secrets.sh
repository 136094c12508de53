#!/usr/bin/env bash
source tests/e2e/lib.bash
# What compose/secure.sh makes and refuses, in seconds. containers.sh uses it with containers.
folder=$(mktemp -d)
cp compose/secure.sh "$folder" && cd "$folder"
mkdir programs
export PATH=$PWD/programs:$PATH

# certificates: each is for its host name and this machine, for servers and clients, and beside its own key.
certificates() {
    local name purpose host
    for name in n1 n2 n3 haproxy; do
        for purpose in sslserver sslclient; do
            for host in "hostname $name" "hostname localhost" "ip 127.0.0.1"; do
                openssl verify -x509_strict -auth_level 2 -CAfile secure/shared/authority.pem -purpose $purpose \
                    "-verify_${host% *}" "${host#* }" secure/$name/tls.pem
            done
        done
        diff <(openssl pkey -in secure/$name/tls.pem -pubout) <(openssl x509 -in secure/$name/tls.pem -noout -pubkey)
    done
}
sums() { find secure .env -type f -exec sha256sum {} + | sort -k 2; }

hash() { printf %s "$1" | sha256sum | cut -d ' ' -f 1; }
# is_complete: all files are there and fit together, and the file "said" has only the operators' key.
is_complete() {
    certificates
    for user in haproxy prometheus; do cmp secure/{shared,$user}/authority.pem; done
    grep -xE '[0-9a-f]{64}' secure/shared/secret
    diff secure/shared/keys.json - <<END
{
  "prometheus": { "Hash": "$(hash "$(<secure/prometheus/key)")", "Scopes": "monitor" },
  "operator": { "Hash": "$(hash "$(sed "s/^The operators' key, which is kept nowhere: //" said)")", "Scopes": "read,write,monitor,admin" }
}
END
    grep -xE 'rr_prometheus_[A-Za-z0-9_-]{43}' secure/prometheus/key
    [[ $(find secure -type f | wc -l) == 11 ]]
}
# has_modes: of the folder and its files.
has_modes() { [[ $(find secure -printf '%m %P\n' | grep -vE '^(755|644) ' | sort) == $'600 authority.key\n700 ' ]]; }

step "It works with a stand-in for LibreSSL, which adds nothing that it was not asked for"
mkdir libressl failing
real=$(command -v openssl)
printf '[req]\ndistinguished_name=names\n[names]\n' >libressl/openssl.cnf
cat >libressl/openssl <<'END'
#!/usr/bin/env bash
[[ $* != *'-CA '* || $* == *-CAcreateserial* ]] || { echo "There is no file with a serial number." >&2 && exit 1; }
[[ $* != *ec_paramgen_curve* || $* == *ec_param_enc:named_curve* ]] || set -- "$@" -pkeyopt ec_param_enc:explicit
[[ $1 != x509 || $* == *-sha256* ]] || set -- "$@" -sha1
OPENSSL_CONF=${0%/*}/openssl.cnf "$real" "$@" || exit
[[ ! $* =~ -keyout\ ([^ ]+) ]] || chmod 644 "${BASH_REMATCH[1]}"
END
chmod +x libressl/openssl
real=$real PATH=$PWD/libressl:$PATH ./secure.sh &>said
is_complete
has_modes

step "Whichever call of openssl fails, its error is shown, and the next run makes the rest"
cat >failing/openssl <<'END'
#!/usr/bin/env bash
echo >>"$calls"
(($(wc -l <"$calls") == failing)) || exec "$real" "$@"
"$real" "$@" >/dev/null
echo "The disk is full." >&2 && exit 1
END
chmod +x failing/openssl
for ((call = 1; ; call++)); do
    rm -rf secure .env calls
    if real=$real calls=$PWD/calls failing=$call PATH=$PWD/failing:$PATH ./secure.sh 2>errors; then break; fi
    grep -x 'The disk is full.' errors
    ./secure.sh &>said
    is_complete
done
(($(wc -l <calls) == call - 1)) # the run that succeeded had no failure to ignore

step "Certificates, a secret, and keys that nodes know by their hashes"
rm -r secure .env
./secure.sh &>said
is_complete

step "Only this user gets to the files, and containers read all but the authority's key"
has_modes

step "What is there stays, and new certificates are the only change"
before=$(sums)
[[ -z $(./secure.sh 2>&1) && $(sums) == "$before" ]]
[[ -z $(./secure.sh renew 2>&1) ]]
certificates
[[ $(diff <(echo "$before") <(sums) | sed -n 's/^> .* //p' | xargs) == "secure/haproxy/tls.pem secure/n1/tls.pem secure/n2/tls.pem secure/n3/tls.pem" ]]

step "A misspelt command is refused"
if ./secure.sh renw 2>errors; then exit 1; fi
grep "There is no command 'renw'" errors
