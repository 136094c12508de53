#!/usr/bin/env bash
# NOT IN CI
# LIMIT 1200
source tests/e2e/lib.bash
# docs/contribute/testing.md: the simulation is as good as the faults that it finds.

step "Every fault that is planted into the protocol is found"
tests_pass command dotnet run --configuration Release --project tests/RestReplicas.Protocol.Tests -- -class '*PlantedFaultTests' -explicit only
