#!/usr/bin/env bash
# TIER Extended
# LIMIT 3600
source tests/e2e/lib.bash
source tests/e2e/upgrade.bash
# docs/operate/upgrade.md, from the oldest release.

upgrade_from 64a51db
