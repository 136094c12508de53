#!/bin/bash
# The health check of a container: restreplicas-health [URL]. It exits with 0 if the node at that URL, by default http://127.0.0.1:8081, has joined its
# cluster, and prints the node's response. The image has no curl, and starting .NET for each check would take a second of a processor.
set -euo pipefail
url=${1:-http://127.0.0.1:8081}
url=${url%%;*} # Node:PublicListen may have several addresses
address=${url#*://}
address=${address%/}
host=${address%:*}
port=${address##*:}
case $host in '*' | + | 0.0.0.0 | '[::]') host=127.0.0.1 ;; esac
request=$'GET /health/joined HTTP/1.0\r\n\r\n'
if [[ $url == https://* ]]; then
    response=$(printf %s "$request" | openssl s_client -quiet -connect "$host:$port" 2>/dev/null) || true
else
    exec 3<>"/dev/tcp/${host//[][]/}/$port"
    printf %s "$request" >&3
    response=$(cat <&3)
fi
[[ $response ]] || response="$url does not answer."
echo "${response##*$'\n'}"
[[ $response == 'HTTP/1.1 200 '* ]]
