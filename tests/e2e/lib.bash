#!/usr/bin/env bash
# Follows the commands of a page literally. To add a page, write tests/e2e/SUBJECT/NAME.sh:
#
#   source tests/e2e/lib.bash
#   here() { sed 's/one thing that differs here/its replacement/'; }   # if there is any
#   installed                                                          # the command restreplicas, as docs/start/installation.md has it
#   step "what the page promises"
#   page docs/start/installation.md 'Single file'                      # runs the first block under that heading
#   page docs/operate/restore.md 'Read an earlier state' 1 &           # a block by its number, here one that goes on
#
# and check what the page says, so that the script fails if it is not so. It starts in a fresh clone, may write wherever a page does, and
# leaves nothing behind. The addresses and names of the pages (10.0.0.1, n1, n1.example.org) lead to this machine. `tests/release NAME`
# runs it from what is committed. Its tier is Release, which CI runs, unless it has the line "# TIER Extended".
#
# Each shell block of each page has to be run by a script, or to stand in tests/e2e/not-run, as "PAGE#HEADING N | reason". A script need
# not be about a page. ScriptTests in RestReplicas.Tests checks in a second that the blocks exist, and that none is forgotten.
# The curl blocks of the pages in tests/e2e/guides need no script: ExampleTests runs them, and compares the responses below them.
set -euo pipefail
trap 'echo "failed: ${BASH_SOURCE[0]}:$LINENO: $BASH_COMMAND (exit code $?)"' ERR
export PATH=$PATH:$HOME/.dotnet/tools
clone=$HOME/restreplicas

# A busy machine is no reason for another leader, nor for a request to fail: a node holds it until there is a leader again.
patience=(Replication__QuorumTimeout=00:00:03 Replication__ElectionSilence=00:00:04 Replication__CampaignLimit=00:00:03 Replication__SaveLimit=00:00:30)
patience+=(Writes__TimeLimit=00:00:50 Reads__TimeLimit=00:00:50 Replication__KeepSlowLeader=true)
export "${patience[@]}"

# blocks: the shell blocks of all pages, as "PAGE#HEADING N".
blocks() {
    awk '
        FNR == 1 { fenced = 0 }
        /^```/ { fenced = !fenced; if (fenced) { n++; if ($0 == "```sh") print FILENAME "#" heading " " n } next }
        !fenced && /^#+ / { heading = $0; sub(/^#+ /, "", heading); n = 0 }' README.md docs/*/*.md
}

# block PAGE HEADING [N]: the text of the Nth block under that heading, of whichever language.
block() {
    awk -v wanted="$2" -v n="${3:-1}" '
        /^```/ { fenced = !fenced; if (fenced) { i++ } next }
        fenced && heading == wanted && i == n { print; found = 1 }
        !fenced && /^#+ / { heading = $0; sub(/^#+ /, "", heading); i = 0 }
        END { if (!found) { print "There is no block " n " under " wanted > "/dev/stderr"; exit 1 } }' "$clone/$1"
    { echo "$1#$2 ${3:-1}" >&4; } 2>/dev/null || true
}

# here: what is different on this machine, as a filter of the page's text.
here() { cat; }

# page PAGE HEADING [N]: runs that block in this shell.
page() {
    local text
    text=$(block "$@" | here)
    echo "--- $1, $2:"$'\n'"$text" >&2
    eval "$text"
}

# step WHAT: says in the log and to who waits what is tried.
step() { echo "== $1" && echo "  $1" >&3; }

# until_true SECONDS COMMAND...: tries it until it succeeds. A busy machine gets three minutes beyond these seconds.
until_true() {
    local limit=$(($1 + 180))
    local until=$((SECONDS + limit))
    while ! "${@:2}"; do
        ((SECONDS < until)) || { echo "Not within $limit s: ${*:2}" && return 1; }
        sleep 0.2
    done
}

# patient_checks [-i] FILE: that haproxy.cfg, with health checks that wait for a stalled node. While all nodes are late, it refuses requests.
patient_checks() { sed --follow-symlinks 's/timeout check .*/timeout check 30s/' "$@"; }

# patient_moves: move-collection.sh may hold writes for minutes instead of 20 s, in which a busy machine does not start its commands.
patient_moves() {
    # shellcheck disable=SC2317,SC2329 # That script calls it.
    sleep() { if [[ $1 == 20 ]]; then command sleep 240; else command sleep "$@"; fi; }
    export -f sleep
}

# has_no_warning URL: of that node, except that its machine is slow, which may be true.
has_no_warning() {
    local none='"warnings":\[("This machine is slow[^"]*")?\]'
    [[ $(curl -sf "$1/cluster") =~ $none ]]
}

# dotnet: with the network outside, from which packages come. Scripts are in one of their own.
dotnet() { nsenter --net=/proc/1/ns/net dotnet "$@"; }

# run_tier TIER: its C# tests, with the network outside. The pages' host names lead to other machines there, so they are removed first.
run_tier() {
    sed -i '/\.example\.org$/d' /etc/hosts
    unset "${patience[@]%=*}" # the tests set their own timing
    nsenter --net=/proc/1/ns/net tests/run --tier "$1"
}

# tests_pass COMMAND...: runs tests with xUnit's own command line, which also exits with 0 if a filter selects none, or all are skipped.
tests_pass() {
    local log summary='Total: ([0-9]+), Errors: 0, Failed: 0, Skipped: ([0-9]+), Not Run: ([0-9]+)'
    log=$(mktemp)
    if ! "$@" -noColor | tee "$log"; then
        # The nodes' logs follow each failure, and tests/release shows only the end.
        grep --after-context 15 --fixed-strings '[FAIL]' "$log"
        return 1
    fi
    [[ $(<"$log") =~ $summary ]] && ((BASH_REMATCH[1] > BASH_REMATCH[2] + BASH_REMATCH[3])) && return
    echo "No test has passed: $*" && return 1
}

# installed: the command restreplicas, as the .NET tool.
installed() {
    ! command -v restreplicas >/dev/null || return 0
    if compgen -G 'artifacts/packages/*.nupkg' >/dev/null; then
        eval "$(block docs/start/installation.md '.NET tool' | grep 'tool install')"
    else
        eval "$(block docs/start/installation.md '.NET tool' | grep -v '^restreplicas')"
    fi
}

# redis: the one of the pages, at 10.0.0.9.
redis() {
    redis-server --bind 10.0.0.9 --protected-mode no --save '' --dir /tmp &
    until_true 10 redis-cli -h 10.0.0.9 ping
}

# stop PROCESS...: and waits for their end.
stop() { kill "$@" && { wait "$@" || true; }; }

# systemctl start|stop|enable … SERVICE: there is no systemd here. This runs the unit's command as its user, in its folders and with its environment.
declare -A services
systemctl() {
    local name=${!#} instance='' unit user environment command
    [[ $name != *@* ]] || instance=${name#*@}
    unit=/etc/systemd/system/${name%"$instance"}.service
    of() { sed -n "s/^$1=-\?//p" "$unit" | sed "s,%S,/var/lib,; s,%C,/var/cache,; s,%N,$name,; s,%i,$instance,"; }
    [[ $1 != stop ]] || { stop "${services[$name]}" && return; }
    user=$(of User)
    install -d -o "$user" -g "$user" -m "$(of StateDirectoryMode)" "/var/lib/$(of StateDirectory)"
    install -d -o "$user" -g "$user" "/var/cache/$(of CacheDirectory)"
    mapfile -t environment < <(of Environment && cat "$(of EnvironmentFile)")
    read -ra command <<<"$(of ExecStart)"
    (
        cd "$(of WorkingDirectory)" && umask "$(of UMask)"
        exec env -i PATH=/usr/bin:/bin "${patience[@]}" "${environment[@]}" \
            setpriv --reuid "$user" --regid "$user" --init-groups --no-new-privs --bounding-set=-all --inh-caps=-all "${command[@]}"
    ) &
    services[$name]=$!
}
