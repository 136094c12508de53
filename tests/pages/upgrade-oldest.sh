#!/usr/bin/env bash
# LIMIT 3600
source tests/pages/lib.bash
source tests/pages/upgrade.bash
# docs/upgrades.md, from the releases before those of upgrade.sh.

for released in 64a51db 22a29c6 ad9369c; do upgrade_from $released; done
