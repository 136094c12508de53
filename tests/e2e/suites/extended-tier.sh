#!/usr/bin/env bash
# TIER Extended
# LIMIT 7200
# ALONE
source tests/e2e/lib.bash
# docs/contribute/testing.md, "Tiers".

step "The C# tests of the tier Extended"
run_tier Extended
