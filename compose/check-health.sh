#!/bin/bash
# The health check of a container: restreplicas-health [URL]. It exits with 0 if the node at that URL, by default http://127.0.0.1:8081, has joined its
# cluster, and prints the node's response. The image has no curl, and starting .NET for each check would take a second of a processor.
set -euo pipefail
url=${1:-http://127.0.0.1:8081}
url=${url%%;*} # Node:PublicListen may have several addresses
address=${url#*://}
address=${address%/}
request=$'GET /health/joined HTTP/1.0\r\n\r\n'
if [[ $url == https://* ]]; then
    response=$(printf %s "$request" | openssl s_client -quiet -connect "$address" 2>/dev/null) || true
else
    exec 3<>"/dev/tcp/${address%:*}/${address##*:}"
    printf %s "$request" >&3
    response=$(cat <&3)
fi
echo "${response##*$'\n'}"
[[ $response == 'HTTP/1.1 200 '* ]]
