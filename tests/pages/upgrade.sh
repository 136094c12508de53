#!/usr/bin/env bash
# LIMIT 1800
source tests/pages/lib.bash
# docs/upgrades.md, from released versions, which are built from the history.

if [[ $(git rev-parse --is-shallow-repository) == true ]]; then
    step "skipped: this clone has no history to build released versions from"
    exit
fi

tests=tests/RestReplicas.Cluster.Tests
dotnet build $tests --configuration Release --nologo --verbosity quiet
for released in 64a51db 22a29c6 ad9369c 6a089ff; do
    step "from $released, node by node under load: there, back, and to the new level"
    git worktree add --quiet --detach "/tmp/$released" "$released"
    (cd "/tmp/$released" && dotnet build src/RestReplicas --configuration Release --nologo --verbosity quiet)
    RESTREPLICAS_EARLIER=/tmp/$released/src/RestReplicas/bin/Release/net10.0/RestReplicas.dll \
        command dotnet $tests/bin/Release/net10.0/RestReplicas.Cluster.Tests.dll -class '*UpgradeTests' -explicit only
done

step "The world begins with the files of $released, and ends the upgrade on its way"
SEED=3 RESTREPLICAS_EARLIER=/tmp/$released/src/RestReplicas/bin/Release/net10.0/RestReplicas.dll \
    dotnet run --configuration Release --project tests/RestReplicas.Tests -- -method '*WorldTests.One_node*'
