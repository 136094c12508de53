#!/usr/bin/env bash
# LIMIT 3600
source tests/pages/lib.bash
source tests/pages/upgrade.bash
# docs/upgrades.md, from the newest release. After the next release, this commit moves to both lists of upgrade-others.sh.

released=9bc78a8d
upgrade_from $released
hand_over_backups $released
