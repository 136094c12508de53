#!/usr/bin/env bash
# For released-clients.sh.

# validate_package RELEASE: packs the .NET client of that commit in /tmp/release-RELEASE, and compares today's package with it.
validate_package() {
    local release=/tmp/release-$1 package
    step "The client has all that programs were compiled against in the release $1, but for the listed breaks"
    mkdir "$release"
    git archive "$1" Directory.* global.json docs src | tar -xC "$release"
    dotnet pack "$release/src/RestReplicas.Client" --nologo --verbosity quiet
    package=$(echo "$release"/artifacts/packages/*.nupkg)
    rm -f src/RestReplicas.Client/obj/Release/net11.0/*.semaphore # or a package that exists already is not validated
    CompatibilitySuppressionFilePath=$PWD/tests/e2e/upgrades/released-clients.suppressions.xml \
        EnablePackageValidation=true ApiCompatEnableRuleCannotChangeParameterName=true PackageValidationBaselinePath=$package \
        dotnet pack src/RestReplicas.Client --nologo --verbosity quiet
    compgen -G 'src/RestReplicas.Client/obj/Release/net11.0/*ValidatePackage.semaphore'
}
