#!/usr/bin/env bash
source tests/e2e/lib.bash
installed

step "The page's commands make certificates that the strictest clients accept, and keys that only the node reads"
useradd --system --user-group restreplicas
install -d -g restreplicas -m 750 /etc/restreplicas
page docs/operate/manual-setup.md 'Creating certificates'
openssl verify -x509_strict -purpose sslserver -verify_hostname n1.example.org -CAfile authority.pem n1.pem
openssl x509 -in n1.pem -noout -ext extendedKeyUsage | grep 'Server Authentication, TLS Web Client Authentication'
[[ $(stat -c '%a %G' /etc/restreplicas/n1.key authority.key) == "640 restreplicas"$'\n'"600 "* ]]

step "The new authority for a cluster's folder is accepted by the strictest clients, too"
(
    cd "$(mktemp -d)" || exit
    page docs/operate/security.md 'Replacing the authority'
    openssl verify -x509_strict -CAfile authority.pem authority.pem
)

step "A node speaks TLS with them"
page docs/operate/manual-setup.md TLS
openssl rand -hex 32 >secret
export Node__Name=n1 Node__DataDirectory=data Cluster__SecretFile=secret Cluster__Voters__n1=https://n1.example.org:9443
Access__Anonymous=true restreplicas serve &
until_true 180 curl -sf --cacert authority.pem https://n1.example.org:8443/health/leader
