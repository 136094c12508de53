#!/usr/bin/env bash
# NOT IN CI
# LIMIT 2700
# ALONE
source tests/pages/lib.bash
# As slow.sh, for the other projects.

step "The slow tests of the clients and of the command line"
unset "${patience[@]%=*}"
nsenter --net=/proc/1/ns/net tests/run --slow Clients.Tests CommandLine.Tests
