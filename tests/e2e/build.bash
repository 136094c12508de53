#!/usr/bin/env bash
# LIMIT 1500
source tests/e2e/lib.bash
# What several scripts would each build and install. tests/release keeps what this leaves in the clone and in the home folder.

step "The single file, the tool's package, the tests of clusters, and their npm packages"
(cd tests && nsenter --net=/proc/1/ns/net npm ci --no-progress --loglevel=error) &
npm=$!
eval "$(block docs/start/installation.md 'Single file' | grep ^dotnet)"
eval "$(block docs/start/installation.md '.NET tool' | grep '^dotnet pack')" # scripts install it: an update cannot rename a folder of a lower layer
# Only scripts outside CI need the other test projects, and build them.
dotnet build tests/RestReplicas.Cluster.Tests --configuration Release --nologo --verbosity quiet
wait $npm || echo "release-tier.sh tries npm again, and names what is left out without it."
