# Runs each group of the release suite in a job of its own. The CI and Release workflows call this.
name: Release suite
on:
  workflow_call:
  workflow_dispatch:
permissions:
  contents: read

jobs:
  group:
    name: ${{ matrix.group }} on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15, windows-2025]
        group: [releases, delta-chat, mail, network, cluster, agents, system, desktop, screens, browser]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests build earlier releases from history.
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - if: runner.os == 'Linux'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - if: runner.os == 'Linux'
        run: sh resources/scripts/ci-debian.sh ${{ matrix.group }}
      - run: npm run test:release -- ${{ matrix.group }}
      # Network namespaces need root, so these tests were skipped above.
      - if: runner.os == 'Linux' && contains(fromJSON('["releases", "delta-chat", "mail", "network", "agents"]'), matrix.group)
        run: sudo env CI=true "PATH=$PATH" node resources/scripts/run.mjs test:release ${{ matrix.group }}

  # The tests start their own servers from the programs in the makers' image.
  citus:
    name: cluster on Citus
    runs-on: ubuntu-24.04
    container:
      image: citusdata/citus:14.2.0-pg17
      options: --init --no-healthcheck --shm-size=1g
    timeout-minutes: 60
    env:
      VIVIM_TEST_DATABASE: citus
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends git haproxy openssl procps redis-server
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm test -- tests/cluster
