#!/usr/bin/env bash
# LIMIT 2700
# ALONE
source tests/e2e/lib.bash
# docs/contribute/testing.md: those that tests/run leaves out. slow-others.sh has the rest.

step "The slow tests of faults, which guard what the README promises"
# They set their own timing. With the network outside, from which packages come.
unset "${patience[@]%=*}"
nsenter --net=/proc/1/ns/net tests/run --slow Cluster.Tests -- --filter-namespace '*.'{Balancing,Campaigns,Faults}
