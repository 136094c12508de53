#!/usr/bin/env bash
# LIMIT 1800
source tests/e2e/lib.bash
# docs/start/installation.md, "Versions of .NET": what is built for .NET 10 runs where only the newest runtime is installed.
unset "${patience[@]%=*}" DOTNET_ROLL_FORWARD # the tests set their own timing, and the programs roll forward by themselves
root=/tmp/newest
version=$(nsenter --net=/proc/1/ns/net tests/tools/newest-runtime $root)
dotnet build --configuration Release --nologo --verbosity quiet

step "The quick tests on the runtime $version"
DOTNET_ROOT_X64=$root DOTNET_ROOT_ARM64=$root RESTREPLICAS_TEST_RUNTIME=$version dotnet test --no-build --no-progress --configuration Release

step "Nodes on both runtimes reach equal digests"
RESTREPLICAS_OTHER_DOTNET=$root/dotnet \
    tests_pass command dotnet tests/RestReplicas.Cluster.Tests/bin/Release/net10.0/RestReplicas.Cluster.Tests.dll -class '*.MixedRuntimeTests'
