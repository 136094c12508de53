#!/usr/bin/env bash
# LIMIT 2700
# ALONE
source tests/pages/lib.bash
# docs/contribute/testing.md: those that tests/run leaves out. slow-clients.sh has the other projects.

step "The slow tests of clusters and of the service"
# They set their own timing. With the network outside, from which packages come.
unset "${patience[@]%=*}"
nsenter --net=/proc/1/ns/net tests/run --slow Cluster.Tests RestReplicas.Tests
