#!/usr/bin/env bash
# TIER Extended
# LIMIT 6600
source tests/e2e/lib.bash
source tests/e2e/upgrade.bash
# docs/operate/upgrade.md, from the releases between the oldest and the newest, and the checks that need their builds.

for released in 22a29c6 ad9369c 6a089ff a5aa2d1 bbcd822e 9bc78a8d 5edd1175 1b186caa 8ca6f05b 5bef82d0; do upgrade_from $released; done
for released in 1b186caa 8ca6f05b 5bef82d0; do grow_with $released; done
for released in 5edd1175 1b186caa 8ca6f05b 5bef82d0; do
    replay_with $released
    send_snapshots_with $released
done
for released in 8ca6f05b 5bef82d0; do guard_with $released; done

step "The world begins with the files of 6a089ff, and ends the upgrade on its way"
SEED=3 RESTREPLICAS_EARLIER=$(program 6a089ff) \
    tests_pass dotnet run --configuration Release --project tests/RestReplicas.Tests -- -method '*WorldTests.A_single_node_matches*'

for released in 6a089ff a5aa2d1 bbcd822e 9bc78a8d 5edd1175 1b186caa 8ca6f05b 5bef82d0; do hand_over_backups $released; done
