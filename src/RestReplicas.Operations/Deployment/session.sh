#!/bin/sh
# Runs as root on a machine during 'cluster deploy': takes the machine's lock, receives the program if the installed one differs, and
# starts it. The arguments are the program's size and SHA-256. SshConnection joins these lines, so each must be a whole command.
set -eu
exec 9>/run/restreplicas-deploy.lock
flock --wait 15 9 || { echo "@restreplicas busy"; exit 1; }
rm -rf /var/cache/restreplicas-deploy.??????
work=$(mktemp -d /var/cache/restreplicas-deploy.XXXXXX)
trap 'rm -rf "$work"' EXIT
cd "$work"
install -m 700 /bin/sh probe
test -x probe || { echo "/var/cache is mounted with noexec"; exit 1; }
program=/usr/local/bin/restreplicas
is_right() { test -f "$program" && echo "$1  $program" | sha256sum --check --status; }
receive() { program=$work/restreplicas; echo "@restreplicas send $(uname -m)"; head -c "$1" >"$program"; chmod 700 "$program"; }
is_right "$2" || { receive "$1"; is_right "$2"; }
DOTNET_BUNDLE_EXTRACT_BASE_DIR=$work/unpacked "$program" --deploy-session 9>&-
