#!/usr/bin/env bash
# LIMIT 2700
# ALONE
source tests/pages/lib.bash
# docs/development.md, Tests: those that tests/run leaves out.

step "The slow tests"
# They set their own timing. With the network outside, from which packages come.
unset "${patience[@]%=*}"
nsenter --net=/proc/1/ns/net tests/run --slow
