#!/usr/bin/env bash
# LIMIT 2700
# ALONE
source tests/e2e/lib.bash
# docs/contribute/testing.md, "Tiers".

step "The C# tests of the tier Release, which guard what the README promises"
# They set their own timing. With the network outside, from which packages come.
unset "${patience[@]%=*}"
nsenter --net=/proc/1/ns/net tests/run --tier Release
