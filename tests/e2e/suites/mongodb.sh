#!/usr/bin/env bash
# TIER Extended
# LIMIT 1800
source tests/e2e/lib.bash
# JSON filters and updates mean what they mean in MongoDB. Debian has no package of it, but conda-forge has.

if ! command -v mongod >/dev/null; then
    if ! command -v micromamba >/dev/null; then
        step "skipped: neither mongod nor micromamba is on the PATH"
        exit
    fi

    step "MongoDB, from conda-forge"
    # With the network outside, from which packages come.
    nsenter --net=/proc/1/ns/net micromamba create --yes --quiet --prefix /tmp/mongodb --channel conda-forge 'mongodb=8'
    PATH=$PATH:/tmp/mongodb/bin
fi

step "20,000 generated filters and 20,000 updates give the same documents in MongoDB, in the service, and in the naive models"
dotnet build tests/RestReplicas.Tests --configuration Release --nologo --verbosity quiet
tests_pass command dotnet tests/RestReplicas.Tests/bin/Release/net11.0/RestReplicas.Tests.dll -class '*.MongoDbTests'
