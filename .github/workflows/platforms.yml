# The README's two commands on each system of docs/start/installation.md. .ci/run has all other tests, and needs Linux.
name: platforms

on: [push, pull_request]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  readme:
    name: ${{ matrix.system }}, SDK ${{ matrix.sdk }}
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-latest, ubuntu-24.04-arm, macos-latest, windows-latest]
        sdk: [10, 11]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the version counts commits

      # In a folder of its own, because the runners have the SDK 10, which global.json prefers.
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: ${{ matrix.sdk }}.0.x
        env:
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet

      # The action also installs the newest runtime with long-term support, which programs for the runtime 10 would prefer.
      - name: Remove the other runtimes
        run: find "$DOTNET_ROOT/shared" -mindepth 2 -maxdepth 2 ! -name '${{ matrix.sdk }}.*' -exec rm -r {} +

      - name: Check that only this SDK and its runtime are found
        run: |
          dotnet --version | grep '^${{ matrix.sdk }}\.'
          test -z "$(dotnet --list-runtimes | grep -v ' ${{ matrix.sdk }}\.')"

      # First, because Windows cannot build while the cluster runs.
      - name: Run the tests
        run: dotnet test

      # The runner ends the cluster's processes after the job.
      - name: Start the local cluster, write at one node, and read at another
        if: ${{ !cancelled() }}
        timeout-minutes: 15
        run: |
          dotnet run --project src/RestReplicas.Local >local.log 2>&1 </dev/null &
          until grep -q 'Ctrl-C stops' local.log; do
            kill -0 $!
            sleep 1
          done
          grep '^Redis: Garnet' local.log
          curl -fsSL -X POST 'http://127.0.0.1:8082/v1/books?timeout=60000' -H 'Content-Type: application/json' -d '{"title":"Edda"}'
          curl -fsSL 'http://127.0.0.1:8083/v1/books?consistency=linearizable&timeout=60000' | grep Edda
          dotnet run --no-build --project src/RestReplicas.Local -- backup --from http://127.0.0.1:8081

      - name: Show the cluster's logs
        if: ${{ failure() }}
        run: tail -n 100 local.log data/*.log
