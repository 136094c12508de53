#!/usr/bin/env bash
# For upgrade-newest.sh and upgrade-too-old.sh.
# shellcheck disable=SC2154 # lib.bash sets "clone".
unset Replication__KeepSlowLeader # earlier releases refuse a setting that they lack

if [[ $(git rev-parse --is-shallow-repository) == true ]]; then
    step "skipped: this clone has no history to build released versions from"
    exit
fi

# program RELEASE: its RestReplicas.dll, for a commit or for "today".
program() {
    local tree=/tmp/$1
    [[ $1 != today ]] || tree=$clone
    echo "$tree/src/RestReplicas/bin/Release/$(grep -oP '<TargetFramework>\K[^<]+' "$tree/Directory.Build.props")/RestReplicas.dll"
}

# build_release COMMIT: with today's SDK, and so that it runs on today's runtime.
build_release() {
    git worktree add --quiet --detach "/tmp/$1" "$1"
    cp global.json "/tmp/$1"
    (cd "/tmp/$1" && dotnet build src/RestReplicas --configuration Release --nologo --verbosity quiet -p:RollForward=Major)
}

# upgrade_from RELEASE: builds that commit, and runs UpgradeTests with it.
upgrade_from() {
    step "from $1, node by node under load: there, back, and to the newest level"
    build_release "$1"
    # As in tests/run, nodes that live for seconds compile nothing twice.
    RESTREPLICAS_EARLIER=$(program "$1") DOTNET_TC_CallCounting=0 \
        tests_pass command dotnet $tests/bin/Release/net11.0/RestReplicas.Cluster.Tests.dll -class '*.UpgradeTests'
}

# grow_with RELEASE: call upgrade_from first, which builds the release.
grow_with() {
    step "A cluster that grew under $1 fails over after its upgrade, with unchanged settings"
    RESTREPLICAS_EARLIER=$(program "$1") \
        tests_pass command dotnet $tests/bin/Release/net11.0/RestReplicas.Cluster.Tests.dll -class '*.OutdatedSettingsTests' -trait Tier=Release
}

# replay_with RELEASE: call upgrade_from first, which builds the release.
replay_with() {
    step "$1 and today's build replay one archived log to the same digest, schema and rows"
    RESTREPLICAS_EARLIER=$(program "$1") \
        tests_pass command dotnet $tests/bin/Release/net11.0/RestReplicas.Cluster.Tests.dll -class '*.ReleasedReplayTests'
}

# send_snapshots_with RELEASE
send_snapshots_with() {
    step "$1 and today's build install each other's snapshots"
    RESTREPLICAS_EARLIER=$(program "$1") \
        tests_pass command dotnet $tests/bin/Release/net11.0/RestReplicas.Cluster.Tests.dll -class '*.ReleasedSnapshotTests'
}

# guard_with RELEASE
guard_with() {
    step "$1 and today's build obey each other's bootstrap guard"
    RESTREPLICAS_EARLIER=$(program "$1") \
        tests_pass command dotnet $tests/bin/Release/net11.0/RestReplicas.Cluster.Tests.dll -class '*.ReleasedGuardTests'
}

url=http://127.0.0.1:8081

# serve RELEASE DATA SETTING...: starts the only node of a cluster, and sets "node" to its process.
serve() {
    (exec dotnet "$(program "$1")" --Node:Name=n1 --Node:DataDirectory="$2" --Node:PublicUrl=$url --Node:PeerUrl=http://127.0.0.1:9081 \
        --Cluster:Voters:n1=http://127.0.0.1:9081 --Node:Rehearse=false "${@:3}") &
    node=$!
    until_true 60 curl -sfo /dev/null $url/health/leader
}

put() {
    curl -sfo /dev/null -X PUT "$url/v1/books/$1?timeout=20000" -H 'Content-Type: application/json' -d '{}'
    written+=("$1")
}

is_restorable() { [[ $(curl -sf $url/cluster | grep -oP '"restorableUntil":"\K[^"]+') > $1 ]]; }
has_only_backups_after() { [[ $(find place -name '*.db.gpg' | grep -oP '\d{8}T\d{6}Z' | sort | sed -n 1p) > $1 ]]; }

# take_over RELEASE ID: a node of that release goes on with the data and the place. It writes a document, replaces all backups, and has
# no warning. Then it writes a second document, and archives it.
take_over() {
    local settings=(--Backups:To="$PWD/place" --Backups:KeyFile="$PWD/key" --Backups:Every=00:00:03 --Backups:Keep=1 --Backups:LogEvery=00:00:00.2)
    serve "$1" data "${settings[@]}" >log
    put "$2"
    until_true 60 has_only_backups_after "$(date -u +%Y%m%dT%H%M%SZ)"
    put "$2-logged"
    until_true 60 is_restorable "$(date -u +%FT%T.%3NZ)"

    # On a busy machine, a backup can take longer than this short period, and the node warns until it has ended.
    until_true 20 has_no_warning $url || { cat log && return 1; }
    stop "$node"
    if grep -E '(warn|fail|crit): .*(Backups|/place)' log | grep -v 'for longer than'; then return 1; fi
}

# restores RELEASE: recover of that release exits with 0, and gives all documents.
restores() {
    rm -rf restored
    command dotnet "$(program "$1")" recover --from "$PWD/place" --Backups:KeyFile="$PWD/key" --data restored --name n1 --force
    serve "$1" restored
    [[ $(curl -sf $url/v1/books | grep -oP '"id":"\K[^"]+' | xargs) == "${written[*]}" ]]
    stop "$node"
}

# hand_over_backups RELEASE: that release continues today's backups. Call upgrade_from first, which builds the release.
hand_over_backups() {
    step "$1 goes on with backups in a place that has today's records, and both today's and its recover give all documents"
    cd "$(mktemp -d)" && mkdir place
    (umask 077 && openssl rand -base64 32 >key)
    written=()
    serve "$1" data # so that the cluster has that release's level
    stop "$node"
    take_over today a
    [[ -n $(find place/records -type f) ]]
    take_over "$1" b
    restores today
    restores "$1"
    cd "$clone" || exit
}

tests=tests/RestReplicas.Cluster.Tests
dotnet build $tests --configuration Release --nologo --verbosity quiet
