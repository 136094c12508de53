#!/usr/bin/env bash
# LIMIT 1500
source tests/e2e/lib.bash
source tests/e2e/upgrades/released-clients.bash
# Programs that were written for the newest release keep working. Its own tests of both clients stand for them.

if [[ $(git rev-parse --is-shallow-repository) == true ]]; then
    step "skipped: this clone has no history with the release's tests"
    exit
fi

released=$(sed -n 's/^released=//p' tests/e2e/upgrades/upgrade-newest.sh)
project=tests/RestReplicas.Clients.Tests
filters=(-class '*.Tests.DotNet.*' -class '*.Tests.JavaScript*' -class '*.Tests.KeyedClientsTests' -trait- Tier=Release -trait- Tier=Extended)

# leave_out FILE TEST: fails if the file has no such test, so that no exception outlives its test.
leave_out() {
    local file=$project/$1 text
    text=$(<"$file")
    if [[ $file == *.cs ]]; then
        [[ $text == *" $2("* ]]
        filters+=(-method- "*.$(basename "$file" .cs).$2")
    elif [[ $text == *"test('$2',"* ]]; then
        echo "${text/"test('$2',"/void (0,}" >"$file"
    elif [[ $text == *"test(\`$2\`,"* ]]; then
        echo "${text/"test(\`$2\`,"/void (0,}" >"$file"
    else # a row of the file's table
        [[ $text == *"  '$2',"* && $text == *"test(name,"* ]]
        echo "${text/"test(name,"/"if (name !== '$2') test(name,"}" >"$file"
    fi
}

validate_package "$released"

step "The package's README has only links that work outside the repository"
readme=src/RestReplicas.Client/obj/readme/README.md
grep -F 'docs/clients/client-behavior.md' $readme
if grep -P '\]\((?!#|https://)' $readme; then exit 1; fi

step "The tests of $released pass with today's clients and nodes"
git restore --source "$released" --worktree $project ":!$project/"{Program,AssemblyRules}.cs # which only choose the tiers and the order
# The public types are all in RestReplicas.Client, so a file that imports a namespace below it tests internals.
git grep --files-with-matches '^using RestReplicas\.Client\.' "$released" -- $project | cut -d: -f2 | xargs rm --verbose
# The steps of the upgrade notes go here, as edits of the files in $project.
sed -i '/Unfit: 2/s/accounts\.Query()/accounts.AllowIncomplete().Query()/' $project/DotNet/Queries/OlderPatchTests.cs
sed -i '/Unfit: 1/s/accounts\.Query()/accounts.AllowIncomplete().Query()/' $project/DotNet/Updates/TypedUpdateTests.cs
sed -i 's/patchWhere({ room: 1 }, patch)/patchWhere({ room: 1 }, patch, { allowIncomplete: true })/' \
    $project/javascript/cluster/writes.test.mjs
sed -i '/unfit: 1 })/s/{ all: true,/& allowIncomplete: true,/' $project/javascript/stubbed/where.test.mjs
sed -i 's/{ until }), { restored: 0, skipped: 0,/{ until, allowIncomplete: true }), { restored: 0, skipped: 0, incomplete: true,/' \
    $project/javascript/cluster/definitions.test.mjs
sed -i 's/{ until, all: true })).restored/{ until, all: true, allowIncomplete: true })).restored/' $project/javascript/cluster/history.test.mjs
cp tests/e2e/upgrades/released-clients.casts.cs $project/StringCasts.cs
sed -i -E 's/_items/_lines/; s/_sum/_count/; s/[a-z]+ readonly .* _(tax|culture|values) =/[JsonIgnore] &/' \
    $project/DotNet/Reading/ObjectStateTests.cs
sed -i 's/ShownNAME/NAME/' $project/DotNet/Reading/ClassGenerator.cs
sed -i 's/\.RedactLoggedHeaders/.AddDefaultLogger()&/' $project/DotNet/HostingTests.cs
while IFS='|' read -r file test reason; do
    echo "Left out: $test. ${reason:?An exception needs its reason}"
    leave_out "$file" "$test"
done < <(sed '/^#/d; s/ *| */|/g' tests/e2e/upgrades/released-clients.exceptions)

unset "${patience[@]%=*}" # the tests set their own timing
[[ -d tests/node_modules ]] || (cd tests && nsenter --net=/proc/1/ns/net npm ci --no-progress --loglevel=error)
dotnet build $project --configuration Release --nologo --verbosity quiet
DOTNET_TC_CallCounting=0 tests_pass command dotnet $project/bin/Release/net11.0/RestReplicas.Clients.Tests.dll "${filters[@]}" -failSkips
