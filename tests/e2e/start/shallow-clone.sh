#!/usr/bin/env bash
# TIER Extended
source tests/e2e/lib.bash
# docs/start/installation.md: a clone without history works, and warns of its version.

git clone --quiet --depth 1 "file://$clone" /tmp/shallow
cd /tmp/shallow || exit

# warns COMMAND...: and succeeds.
warns() {
    local output
    output=$("$@" 2>&1 | tee -a /tmp/output)
    [[ $output == *"shallow"*"git fetch --unshallow"* ]]
}

step "It builds without a warning, and the README's first command works"
dotnet build src/RestReplicas.Local -warnaserror
command dotnet run --project src/RestReplicas.Local --no-build &
until_true 60 curl -sfL -X PUT http://127.0.0.1:8082/v1/books/edda --json '{"pages":300}'

step "Publishing and packing warn, unless they get a version"
warns dotnet publish src/RestReplicas --configuration Debug --output /tmp/published
warns dotnet pack src/RestReplicas.Client --configuration Debug
warns node src/RestReplicas.JavaScript/pack.js
grep -F -e -p:Version /tmp/output
ls /tmp/published/RestReplicas.dll artifacts/packages/{RestReplicas.Client.1.0.1.nupkg,restreplicas-1.0.1.tgz}
dotnet pack src/RestReplicas.Client -warnaserror -p:Version=2.3.4
