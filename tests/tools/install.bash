#!/usr/bin/env bash
# For tests/run and tests/release: installs what the tests need, and says why. What cannot be installed is added to `left_out`, and the run goes on.

left_out=()

# missing_packages PATTERN: the lines of tests/tools/packages that match and are not installed, as "package: reason".
missing_packages() {
    local package probe reason
    while read -r package probe reason; do
        [[ -e $probe ]] || PATH=$PATH:/usr/sbin:/sbin command -v "$probe" >/dev/null || echo "$package: $reason"
    done < <(grep -v '^#' tests/tools/packages | grep "$1")
}

as_root() { if ((EUID == 0)); then "$@"; else sudo "$@"; fi; }

# why_no_apt: prints why no package can be installed, or nothing.
why_no_apt() {
    if ! command -v apt-get >/dev/null; then
        echo "there is no apt-get"
    elif ((EUID != 0)) && ! { command -v sudo >/dev/null && sudo true; }; then
        echo "this user is not root, and cannot use sudo"
    fi
}

# apt_install PACKAGE...: in a subshell, for its trap.
apt_install() (
    # Packages start their services as they are installed; the tests start their own, and want none on the usual ports.
    policy=/usr/sbin/policy-rc.d
    if [[ ! -e $policy ]]; then
        trap 'as_root rm -f $policy' EXIT
        printf '#!/bin/sh\nexit 101\n' | as_root tee $policy >/dev/null
        as_root chmod +x $policy
    fi

    # The package lists may be missing or old. A package that this distribution lacks must not keep the others out.
    as_root apt-get update -q || true
    known=()
    for package; do [[ $(apt-cache show "$package" 2>/dev/null) != *Version:* ]] || known+=("$package"); done
    as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends "${known[@]}"
)

# install_packages PATTERN: those of tests/tools/packages whose lines match.
install_packages() {
    local missing obstacle line
    mapfile -t missing < <(missing_packages "$1")
    ((${#missing[@]})) || return 0

    echo "The tests need these Debian packages:"
    printf '  %s\n' "${missing[@]}"
    obstacle=$(why_no_apt)
    if [[ -z $obstacle ]]; then
        echo "Installing them with apt-get"
        apt_install "${missing[@]%%:*}" || true
        obstacle="apt-get failed"
        mapfile -t missing < <(missing_packages "$1")
    fi

    ((${#missing[@]} == 0)) || echo "Going on without ${#missing[@]} of them: $obstacle"
    for line in "${missing[@]}"; do left_out+=("$line ($obstacle)"); done
}

# npm writes the first file last: it is there, and newer, only if all of the second has been installed.
has_node_tools() { [[ tests/node_modules/.package-lock.json -nt tests/package-lock.json ]]; }

# start_npm: in the background, because it mostly waits. finish_npm waits for it.
start_npm() {
    ! has_node_tools || return 0
    echo "The tests need these npm packages, in tests/node_modules:"
    echo "  @redocly/cli, @stoplight/spectral-cli: check the OpenAPI document"
    echo "  openapi-typescript, openapi-fetch: generate a client from it"
    echo "  typescript, @types/node: compile that client, and check the types of ours"
    echo "  eslint, @eslint/js, globals: check our client for JavaScript"
    echo "  mongodb: the driver that a benchmark compares it with"
    echo "  httpyac: runs the requests in http/"
    npm_obstacle="there is no npm"
    command -v npm >/dev/null || return 0

    echo "Installing them with npm"
    npm_obstacle="npm failed"
    (cd tests && npm ci --no-progress --loglevel=error) &
    npm=$!
}

finish_npm() {
    [[ -z ${npm-} ]] || wait "$npm" || true
    has_node_tools || left_out+=("tests/package.json: linters, generators and TypeScript ($npm_obstacle)")
}
