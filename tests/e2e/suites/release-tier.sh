#!/usr/bin/env bash
# LIMIT 2700
# ALONE
source tests/e2e/lib.bash
# docs/contribute/testing.md, "Tiers".

step "The C# tests of the tier Release, which guard what the README promises"
run_tier Release
