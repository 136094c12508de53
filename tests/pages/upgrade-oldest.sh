#!/usr/bin/env bash
# NOT IN CI
# LIMIT 3600
source tests/pages/lib.bash
source tests/pages/upgrade.bash
# docs/operate/upgrades.md, from the oldest release.

upgrade_from 64a51db
