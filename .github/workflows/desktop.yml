name: Desktop app
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
concurrency:
  group: desktop-${{ github.ref }}
  cancel-in-progress: true

jobs:
  electron:
    name: in Electron on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    env:
      DESKTOP_KILLS: 100
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15, windows-2025]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - if: runner.os == 'Linux'
        run: |
          sh resources/scripts/ci-debian.sh
          sudo apt-get install -q -y --no-install-recommends openbox xauth libgtk-3-0t64 libgbm1 libasound2t64
          # Chromium's sandbox needs user namespaces, which this distribution keeps from unknown programs.
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm ci --ignore-scripts
      - run: npx install-electron
      # Without a window manager no window gets the focus, is minimised or put somewhere.
      - if: runner.os == 'Linux'
        run: xvfb-run -a -s '-screen 0 1920x1080x24' sh -c 'openbox & exec npm run test:desktop'
      - if: runner.os != 'Linux'
        run: npm run test:desktop

  first-start:
    name: npm start on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15, windows-2025]
    steps:
      - uses: actions/checkout@v5
      # The user's own copy, in which `npm start` finds nothing installed or built.
      - run: git clone --quiet . ../fresh
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - if: runner.os == 'Linux'
        run: |
          sudo apt-get update -q
          sudo apt-get install -q -y --no-install-recommends xvfb xauth openbox libgtk-3-0t64 libgbm1 libasound2t64
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: npm ci --ignore-scripts
      - if: runner.os == 'Linux'
        run: xvfb-run -a -s '-screen 0 1920x1080x24' sh -c 'openbox & exec node tests/package/first-start.child.ts ../fresh screenshots'
      - if: runner.os != 'Linux'
        run: node tests/package/first-start.child.ts ../fresh screenshots
      - if: failure()
        run: tail -n 100 ../fresh/node_modules/.cache/vivim/*.log
        shell: bash
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: first-start-${{ matrix.os }}
          path: screenshots

  packages:
    name: packages on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15, windows-2025]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - if: runner.os == 'Linux'
        run: sudo apt-get update -q && sudo apt-get install -q -y --no-install-recommends rpm xvfb xauth libgtk-3-0t64 libgbm1 libasound2t64
      - run: npm run dist
        env:
          # electron-builder would not sign a pull request, even ad hoc. This job has no keys.
          CSC_FOR_PULL_REQUEST: true
      - name: install one package and run its self-test
        shell: bash
        run: |
          shopt -s nullglob
          bash resources/package/try-package.sh dist/packages/{*-amd64.deb,*.dmg,*-win-x64.exe}
