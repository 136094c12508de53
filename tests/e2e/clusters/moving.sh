#!/usr/bin/env bash
# TIER Extended
# LIMIT 1800
source tests/e2e/lib.bash
# compose/move-collection.sh, while programs write.
tests=tests/RestReplicas.Cluster.Tests
dotnet build $tests --configuration Release --nologo --verbosity quiet

step "30,000 documents move, interrupted once, and each write is there once"
DOCUMENTS=30000 tests_pass command dotnet $tests/bin/Release/net11.0/RestReplicas.Cluster.Tests.dll -class '*MoveCollectionTests'
