#!/usr/bin/env bash
# NOT IN CI
# LIMIT 3600
# ALONE
source tests/e2e/lib.bash
# The slow tests that slow.sh leaves out.

unset "${patience[@]%=*}"
step "The other slow tests of clusters"
nsenter --net=/proc/1/ns/net tests/run --slow Cluster.Tests -- --filter-not-namespace '*.'{Balancing,Campaigns,Faults}
step "The slow tests of the service, the clients and the command line"
nsenter --net=/proc/1/ns/net tests/run --slow RestReplicas.Tests Clients.Tests CommandLine.Tests
