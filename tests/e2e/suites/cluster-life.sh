#!/usr/bin/env bash
# TIER Extended
# LIMIT 2700
source tests/e2e/lib.bash
# docs/operate/manual-setup.md, "Add or remove a node". extended-tier.sh runs one short life.

unset "${patience[@]%=*}" # the test sets its own timing
for seed in 2 3; do
    step "Life $seed of a cluster: each procedure five times, and after each the loss of the leader"
    SEED=$seed ROUNDS=5 tests_pass dotnet run --configuration Release --project tests/RestReplicas.Cluster.Tests -- -class '*.ClusterLifeTests'
done
