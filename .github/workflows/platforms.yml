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
    name: ${{ matrix.system }}
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-latest, ubuntu-24.04-arm, macos-latest, windows-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # the version counts commits

      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x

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
