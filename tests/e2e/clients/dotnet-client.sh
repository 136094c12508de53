#!/usr/bin/env bash
# TIER Extended
# LIMIT 1500
source tests/e2e/lib.bash
# The packages and the first program of docs/clients/dotnet-client.md, and the shop of docs/build/recipes.md, in empty projects.
installed
(cd /tmp && exec restreplicas >/tmp/replicas) &
until_true 60 curl -sfo /dev/null http://127.0.0.1:8081/health/ready
example() { page docs/build/recipes.md 'A shop in ASP.NET Core' "$1"; }
export TreatWarningsAsErrors=true

page docs/clients/dotnet-client.md 'Getting started' 1

step "The first program compiles in an empty project, without a warning, and prints what the page shows"
(
    cd /tmp
    page docs/clients/dotnet-client.md 'Getting started' 2
    block docs/clients/dotnet-client.md 'Getting started' 3 >Program.cs
    dotnet build --nologo --verbosity quiet --output out
    command dotnet out/books.dll >printed # in this network
    block docs/clients/dotnet-client.md 'Getting started' 4 | diff - printed
)

step "The shop and its test compile in empty projects, without a warning, and the test passes"
page docs/clients/dotnet-client.md Tests 1
cd /tmp
example 1
block docs/build/recipes.md 'A shop in ASP.NET Core' 2 >Program.cs
cd /tmp
page docs/clients/dotnet-client.md Tests 2
block docs/clients/dotnet-client.md Tests 3 >UnitTest1.cs
dotnet test --no-restore | tee /tmp/tested
grep -E 'Failed: +0, Passed: +1,' /tmp/tested
if compgen -G '/tmp/restreplicas-test-*'; then exit 1; fi

# sells TOTAL: the page's requests get the answers that it promises.
sells() {
    local said
    said=$(example 4)
    echo "$said"
    [[ $said == *not-unique* && $said == *'"sold":300,'* && $said == *"{\"key\":\"edda\",\"value\":$1}"* && $said != *Saga* ]]
}
# pages PORT: with 21 products, the cheapest is alone on the second page.
pages() {
    local token list="http://127.0.0.1:$1/products"
    token=$(curl -sf "$list" | grep -oP '"continuationToken":"\K[^"]+')
    curl -sf "$list?page=$token" | grep -P '^\{"items":\[\{"id":"p1",(?!.*"id":).*"continuationToken":null'
}
has() { curl -s "$2" | grep -E "$1"; }
# kill_leader: the one that leads now, which on a busy machine need not be the first.
kill_leader() {
    local name process
    name=$(curl -sf http://127.0.0.1:8081/cluster | sed -n 's/.*"leader":"\(n[1-3]\)","leaderUrl.*/\1/p')
    [[ -n $name ]] || return 1
    process=$(awk -F│ -v name="$name" '$2 ~ name { print $5 + 0 }' /tmp/replicas)
    ((process > 1)) && kill -9 "$process"
}
stored() { has "$1" "http://127.0.0.1:8081/v1/$2" || has "$1" "http://127.0.0.1:8082/v1/$2"; }

step "It sells everything once, though the leader is killed; it has pages, and an invoice for each order"
cd /tmp/shop
export RestReplicas__Timeout=00:03:00 # a failover on a busy machine
(unset -f dotnet && example 3) & # in this network
until_true 180 curl -so /dev/null http://127.0.0.1:5000
(until_true 60 has '"sold":[1-9]' http://127.0.0.1:5000/products && until_true 60 kill_leader) &
killing=$!
sells 300
wait $killing
for i in $(seq 20); do
    curl -sfo /dev/null -X PUT "http://127.0.0.1:5000/products/p$i" -H 'Content-Type: application/json' \
        -d "{\"sku\":\"P-$i\",\"name\":\"Pen\",\"price\":0.$((i + 10))}"
done
pages 5000
until_true 60 stored '"count":100,"sum":\{"total":2985[.}]' 'invoices/_summary?sum=total'

step "It does so as a native program, which migrates the products, and takes over the subscription when the first instance ends"
sed -i 's/<PropertyGroup>/&<PublishAot>true<\/PublishAot>/' shop.csproj
sed -i 's|</Project>|<ItemGroup><TrimmerRootAssembly Include="RestReplicas.Client" /></ItemGroup>&|' shop.csproj # also warns of unused calls
dotnet publish --nologo --output native -p:NativeDebugSymbols=false -p:DebugType=none -p:StripSymbols=false # symbols take long
eval "$(block docs/build/recipes.md 'A shop in ASP.NET Core' 3 | grep ^export)"
native/shop --urls http://127.0.0.1:5001 &
until_true 60 curl -so /dev/null http://127.0.0.1:5001
fuser --kill -TERM --namespace tcp 5000
until_true 60 stored '"currency":"EUR"' products/edda
here() { sed 's/:5000/:5001/; s|orders/o|orders/n|'; }
sells 600
pages 5001
has '"id":"n1"' 'http://127.0.0.1:5001/orders?product=edda&min=1'
has '"items":\[\]' 'http://127.0.0.1:5001/orders?product=edda&min=4'
until_true 60 stored '"count":200,"sum":\{"total":5970[.}]' 'invoices/_summary?sum=total'
