#!/usr/bin/env bash
# LIMIT 3600
source tests/e2e/lib.bash
source tests/e2e/upgrades/upgrade.bash
# docs/operate/upgrade.md, from the newest release.

released=b28b3497
upgrade_from $released
grow_with $released
replay_with $released
send_snapshots_with $released
guard_with $released
hand_over_backups $released
