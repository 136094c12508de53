#!/usr/bin/env bash
# TIER Extended
# LIMIT 1200
source tests/e2e/lib.bash
# Every program of docs/build/recipes.md as it stands there, against the nodes of the one command.
# shellcheck disable=SC2154 # lib.bash sets clone.

# With the network outside, from which packages come.
npm() { nsenter --net=/proc/1/ns/net npm "$@"; }
installed
(cd /tmp && exec restreplicas >/tmp/replicas) &
until_true 60 curl -sfo /dev/null http://127.0.0.1:8081/health/ready
page docs/clients/dotnet-client.md 'Getting started' 1
page docs/clients/javascript-client.md 'Getting started' 1

# program HEADING N [SED]: makes that program, which "run" starts.
program() {
    block docs/build/recipes.md "$1" "$2" | sed "${3-}" | make_program
}
make_program() {
    rm -f program.*
    cat >program.txt
    if ! grep '^#:package' program.txt; then
        mv program.txt program.mjs
    else
        mv program.txt program.cs
        dotnet build --nologo -p:TreatWarningsAsErrors=true program.cs
    fi
}
# run: in a pipe or the background, where "stop" then ends the program itself.
run() { if [[ -e program.cs ]]; then exec dotnet run --no-build program.cs; else exec node program.mjs; fi; }

# write METHOD PATH [DOCUMENT]: through any node that lives, as soon as the next leader does.
write() { key=$RANDOM-$RANDOM until_true 60 try "$@"; }
try() { for port in 8081 8082 8083; do curl -sfL --max-time 5 -H "Idempotency-Key: ${key-read}" -H 'Content-Type: application/json' -X "$1" "http://127.0.0.1:$port/v1/$2" -d "${3-}" && return; done; }
# mailed ID: whether that order has its mail, and the mailer has noted it. One that ends in between sends it again.
mailed() { grep "order $1" mails && try GET "orders/$1" | grep '"mailedAt":"'; }

step "The programs of README.md find their book"
block README.md Clients 2 >program.mjs
run | grep -x Edda
{ printf '#:package RestReplicas.Client@*\n#:property PublishAot=false\n' && block README.md Clients 1; } >program.cs
dotnet build --nologo program.cs
run | grep -x Edda

# blog N: the blog's program with all its recipes, in that language.
blog() {
    block docs/build/recipes.md 'A blog' "$1" | sed '/^record /d'
    block docs/build/recipes.md 'A numbered page' "$1"
    block docs/build/recipes.md 'The authors of a page' "$1"
    block docs/build/recipes.md 'The top tags' "$1"
    block docs/build/recipes.md 'A counter that creates itself' "$1"
    block docs/build/recipes.md 'A job queue' "$1"
    block docs/build/recipes.md 'A blog' "$1" | sed -n '/^record /p'
}
for n in 1 2; do
    step "The blog's recipes print what their comments say ($n)"
    blog $n | make_program
    run | tee /dev/stderr | grep -cxFf <(blog $n | sed -n 's|.*; // ||p') | grep -x 5
    write DELETE counters/p5
done

step "The unique indexes are created"
page docs/build/recipes.md 'Something is sold or registered once' 1
for index in bookings/_indexes/night accounts/_indexes/email; do
    curl -sfL "http://127.0.0.1:8081/v1/$index?consistency=linearizable" | grep '"unique":true'
done

for n in 1 2; do
    step "A room and an address are taken once ($n)"
    program 'Something is sold or registered once' $((n + 1))
    run | tee /dev/stderr | grep -ciE '\[? ?(true,? false|false,? true) ?\]?$' | grep -x 2

    step "Each order has one mail, though a leader dies and the mailer was down ($n)"
    program 'A mail for each order' $n
    write PUT "orders/$n-a" '{"email":"ann@example.org"}'
    run >mails &
    mailer=$!
    until_true 60 mailed "$n-a"
    kill -9 "$(sed -n 's/.* kill -9 //p' /tmp/replicas | tail -n 1)" || true # the second time, it is dead already
    write PUT "orders/$n-b" '{"email":"bob@example.org"}'
    until_true 60 mailed "$n-b"
    stop "$mailer"
    write PUT "orders/$n-c" '{"email":"eve@example.org","mailedAt":null}'
    run >>mails &
    mailer=$!
    until_true 60 mailed "$n-c"
    stop "$mailer"
    (($(wc -l <mails) == 3))

    step "One of three servers does the job ($n)"
    program 'One of several servers does the nightly job' $n
    while [[ $(date -u +%H%M) == 2359 ]]; do sleep 1; done # all three must mean the same night
    servers=()
    for _ in 1 2 3; do run & servers+=($!); done >said
    for server in "${servers[@]}"; do wait "$server"; done
    cat said >&2
    (($(grep -c 'is stored' said) == 1))
    write DELETE 'reports?all=true'

    step "Three lamps are sold, and five customers have asked ($n)"
    program 'A counter, and a stock that never goes below zero' $n
    run | tee /dev/stderr | grep -iE '^3 (Lamp )?\{ left(:| =) 0, asked(:| =) 5 \}$'
done
here() { sed "s/127.0.0.1:8081/127.0.0.1:$port/"; } # one that lives
page docs/build/recipes.md 'A counter, and a stock that never goes below zero' 3
curl -sf "http://127.0.0.1:$port/v1/stock/lamp?consistency=linearizable" | grep '"left":10'

# shows ADDRESS ID: whether a browser shows a new booking of that id there. The page tells its text to the console.
logging_script='<script>setInterval(() => console.log(document.querySelector("ul").textContent), 200)</script>'
shows() {
    until_true 60 curl -sfo /dev/null "$1" # a browser asks once
    # Not by the command of that name: it is a shell, and the browser would outlive it.
    /usr/lib/chromium/chromium-headless-shell --no-sandbox --disable-gpu --disable-quic --disable-background-networking --remote-debugging-port=0 --enable-logging=stderr "$1" 2>console &
    local browser=$!
    until_true 60 grep 'Room 12 (' console || { sort -u console | tail -n 20 && return 1; }
    write PUT "bookings/$2" '{"room":7}'
    until_true 60 grep "Room 7 ($2).*Room 12 (" console
    stop "$browser"
}
step "A page shows bookings as they come in, from the nodes"
program 'A page that shows bookings as they come in' 1
(here && echo "$logging_script") <program.mjs >page.html
node -e 'require("http").createServer((_, answer) => answer.end(require("fs").readFileSync("page.html"))).listen(5000, "127.0.0.1")' &
shows http://127.0.0.1:5000/ one

step "And from a web server"
program 'A page that shows bookings as they come in' 2 "s|</script>|&$logging_script|"
command dotnet run --no-build program.cs --urls http://127.0.0.1:5001 &
shows http://127.0.0.1:5001/ two
