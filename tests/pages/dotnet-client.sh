#!/usr/bin/env bash
# LIMIT 1200
source tests/pages/lib.bash
# The package and the example of docs/dotnet-client.md, in an empty project outside the clone.
installed
(cd /tmp && exec restreplicas >/tmp/replicas) &
until_true 60 curl -sfo /dev/null http://127.0.0.1:8081/health/ready
example() { page docs/dotnet-client.md 'The first ten minutes' "$1"; }

step "The example compiles in an empty project, without a warning"
example 1
cd /tmp
example 2
block docs/dotnet-client.md 'The first ten minutes' 3 >Program.cs
dotnet build --nologo -warnaserror

step "It sells every book once, though the leader is killed"
(unset -f dotnet && example 4) & # in this network
until_true 60 curl -so /dev/null http://127.0.0.1:5000
leader=$(sed -n 's/.* kill -9 //p' /tmp/replicas)
(sleep 1 && kill -9 "$leader") &
example 5 | grep '"sold":300}'
[[ ! -e /proc/$leader ]]
fuser --kill --namespace tcp 5000

step "It does so as a native program"
sed -i 's/<PropertyGroup>/&<PublishAot>true<\/PublishAot>/' bookshop.csproj
dotnet publish --nologo -warnaserror --output native
native/bookshop --urls http://127.0.0.1:5000 &
until_true 60 curl -so /dev/null http://127.0.0.1:5000
example 5 | grep '"sold":300}'
