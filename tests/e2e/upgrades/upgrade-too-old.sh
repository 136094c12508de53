#!/usr/bin/env bash
# TIER Extended
# LIMIT 1500
source tests/e2e/lib.bash
source tests/e2e/upgrades/upgrade.bash
# docs/reference/upgrade-notes.md, Older data.

step "A rolling upgrade from 1.0.1931 stops at its first node, and replacing all nodes together loses nothing"
build_release 5edd1175
RESTREPLICAS_EARLIER=$(program 5edd1175) \
    tests_pass command dotnet $tests/bin/Release/net11.0/RestReplicas.Cluster.Tests.dll -class '*.TooOldReleaseTests'
