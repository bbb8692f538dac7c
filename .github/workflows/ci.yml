name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  tests:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15, windows-2025]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests build earlier releases from history.
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      # Some test servers come from conda-forge.
      - if: runner.os == 'Linux'
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - if: runner.os == 'Linux'
        run: sh resources/scripts/ci-debian.sh
      - run: npm test
      - run: npm run test:full
      - run: npm run check
      # Network namespaces need root, so these tests were skipped above.
      - if: runner.os == 'Linux'
        run: sudo env CI=true "PATH=$PATH" node resources/scripts/run.mjs test:full tests/e2e/local-network tests/network

  readme:
    name: the README's commands on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15, windows-2025]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: bash resources/package/try-readme.sh
        shell: bash

  release-suite:
    uses: ./.github/workflows/release-suite.yml
