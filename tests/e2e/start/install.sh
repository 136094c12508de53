#!/usr/bin/env bash
# TIER Extended
# LIMIT 1500
source tests/e2e/lib.bash
installed

step "The .NET tool starts three replicas in any folder, with their data in it"
mkdir /tmp/anywhere
here() { sed -n 's/^restreplicas/exec &/p'; }
(cd /tmp/anywhere && page docs/start/installation.md '.NET tool') &
until_true 180 curl -sf http://127.0.0.1:8081/health/ready
[[ -d /tmp/anywhere/data/n3 ]]
restreplicas backup --from http://127.0.0.1:8081 --output /tmp/backup.db
stop $!

step "Its package has nothing in it that is never loaded"
package=$(ls artifacts/packages/RestReplicas.[0-9]*.nupkg)
(($(stat --format %s "$package") < 30000000))
content=$(python3 -m zipfile --list "$package")
[[ $content != *diskann* && $content != *AzureStorageDevice* ]]

step "It has the notices of the libraries in it"
python3 -m zipfile --extract "$package" /tmp/package
for notice in '^AWSSDK.S3 ' '^Microsoft.Garnet ' 'Licence: MPL-1.1' 'Redistributions in binary form' Lua.org Joda.org vbAccelerator; do
    grep -q "$notice" /tmp/package/tools/*/any/THIRD-PARTY-NOTICES.txt
done

step "It is updated to a newer version"
git checkout --quiet -B main && git clone --quiet --bare . /tmp/origin
git remote set-url origin /tmp/origin && git fetch --quiet && git branch --quiet --set-upstream-to origin/main
git clone --quiet /tmp/origin /tmp/other
git -C /tmp/other -c user.name=n -c user.email=n@example.org commit --quiet --allow-empty --message "Newer" && git -C /tmp/other push --quiet
before=$(restreplicas --version)
here() { cat; }
page docs/start/installation.md Updating
[[ $(restreplicas --version) != "$before" ]]

step "The single file runs without .NET"
here() { grep ^dotnet; }
page docs/start/installation.md 'Single file'
grep -q '^Microsoft.NETCore.App.Runtime' artifacts/linux-x64/THIRD-PARTY-NOTICES.txt
mount -t tmpfs none "$(dirname "$(readlink -f "$(type -P dotnet)")")"
here() { grep ^artifacts; }
page docs/start/installation.md 'Single file' &
until_true 180 curl -sf http://127.0.0.1:8081/health/ready
