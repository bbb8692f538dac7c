name: Soak
on:
  schedule:
    - cron: "17 3 * * 0"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tests build earlier releases from history.
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: sh resources/scripts/ci-debian.sh
      - run: npm run test:soak
        env:
          DELIVERY_SCHEDULES: 0 # The next job runs them. Here they would use one core, and exceed the time limit.

  schedules:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        schedules: [2000 visits, 1000 posts, 1000 chats, 1000 rhythms, 300 life, 100 preferred, 300 secrecy]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm run build
      - run: node_modules/.bin/node tests/network/simulator/run.ts $((GITHUB_RUN_NUMBER * 2000)) ${{ matrix.schedules }}

  wine:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: sudo apt-get update -q && sudo apt-get install -q -y --no-install-recommends iproute2 libnss3-tools
      - run: sudo sh resources/scripts/wine-debian.sh
      # Namespaces need root.
      - run: sudo env CI=true "PATH=$PATH" node resources/scripts/run.mjs test:soak tests/system/windows.test.ts
