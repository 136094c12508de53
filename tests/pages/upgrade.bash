#!/usr/bin/env bash
# For upgrade.sh and upgrade-oldest.sh, which are two scripts so that they run side by side.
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
    echo "$tree/src/RestReplicas/bin/Release/net10.0/RestReplicas.dll"
}

# upgrade_from RELEASE: builds that commit, and runs UpgradeTests with it.
upgrade_from() {
    step "from $1, node by node under load: there, back, and to the new level if there is one"
    git worktree add --quiet --detach "/tmp/$1" "$1"
    (cd "/tmp/$1" && dotnet build src/RestReplicas --configuration Release --nologo --verbosity quiet)
    # As in tests/run, nodes that live for seconds compile nothing twice.
    RESTREPLICAS_EARLIER=$(program "$1") DOTNET_TC_CallCounting=0 \
        tests_pass command dotnet $tests/bin/Release/net10.0/RestReplicas.Cluster.Tests.dll -class '*.UpgradeTests' -explicit only
}

tests=tests/RestReplicas.Cluster.Tests
dotnet build $tests --configuration Release --nologo --verbosity quiet
