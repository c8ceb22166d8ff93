name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  debian:
    strategy:
      fail-fast: false
      matrix:
        # The second job runs the unit tests that .ci/run does not run under sanitizers.
        command: [.ci/run, scripts/test.sh --all asan]
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: debian:12
      # Scenarios make network namespaces and trace their own processes, and stopped daemons need a reaper.
      options: --privileged --init
    steps:
      - name: Install git
        run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git
      - uses: actions/checkout@v7
        with:
          # The tests build the last release from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
      - name: Install GCC, CMake and Node.js
        run: |
          scripts/toolchain.sh /opt/toolchain
          echo /opt/toolchain/bin >>"$GITHUB_PATH"
      - name: Run the checks
        run: |
          git config --global --add safe.directory "$PWD"
          ${{ matrix.command }}
