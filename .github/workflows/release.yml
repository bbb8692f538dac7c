# A version tag builds the packages, runs each on its own system, and attaches them to a draft release.
# Started by hand on a branch, it does everything but the draft. See docs/reference/releasing.md.
name: Release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
defaults:
  run:
    shell: bash
env:
  SITE_URL: ${{ vars.VIVIM_SITE_URL }}

jobs:
  release-suite:
    uses: ./.github/workflows/release-suite.yml

  headless:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - name: check that the tag names the package's version, and that the changelog has it
        if: github.ref_type == 'tag'
        run: bash resources/package/release-step.sh check-tag
      - run: bash resources/package/github-addresses.sh >>"$GITHUB_ENV"
      - run: bash resources/package/release-step.sh headless
        env:
          UPDATES_SIGNING_KEY: ${{ secrets.UPDATES_SIGNING_KEY }}
          VIVIM_UPDATES_KEY: ${{ vars.VIVIM_UPDATES_KEY }}
      - uses: actions/upload-artifact@v7
        with:
          name: headless
          if-no-files-found: error
          path: |
            dist/vivim-*.tgz
            dist/*-command.json
            dist/vivim-extension-*.zip
            dist/vivim.cdx.json

  installers:
    name: installers on ${{ matrix.os }}
    needs: headless
    runs-on: ${{ matrix.os }}
    timeout-minutes: 120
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
        run: sudo apt-get update -q && sudo apt-get install -q -y --no-install-recommends rpm
      - run: bash resources/package/github-addresses.sh >>"$GITHUB_ENV"
      - name: build, and sign if there are keys
        env:
          CSC_LINK: ${{ runner.os == 'macOS' && secrets.MAC_CERTIFICATE || '' }}
          CSC_KEY_PASSWORD: ${{ runner.os == 'macOS' && secrets.MAC_CERTIFICATE_PASSWORD || '' }}
          APPLE_KEY: ${{ runner.os == 'macOS' && secrets.APPLE_API_KEY || '' }}
          APPLE_API_KEY_ID: ${{ secrets.APPLE_API_KEY_ID }}
          APPLE_API_ISSUER: ${{ secrets.APPLE_API_ISSUER }}
          WIN_CSC_LINK: ${{ runner.os == 'Windows' && secrets.WINDOWS_CERTIFICATE || '' }}
          WIN_CSC_KEY_PASSWORD: ${{ runner.os == 'Windows' && secrets.WINDOWS_CERTIFICATE_PASSWORD || '' }}
          UPDATES_SIGNING_KEY: ${{ secrets.UPDATES_SIGNING_KEY }}
          VIVIM_UPDATES_KEY: ${{ vars.VIVIM_UPDATES_KEY }}
          VIVIM_MAINTAINER: ${{ vars.VIVIM_MAINTAINER }}
        run: bash resources/package/release-step.sh installers
      - uses: actions/upload-artifact@v7
        with:
          name: installers-${{ runner.os }}
          if-no-files-found: error
          compression-level: 0
          path: |
            dist/packages/VIVIM-*
            dist/packages/stable-*.json
            dist/packages/beta-*.json
      - if: runner.os == 'Linux'
        uses: actions/upload-artifact@v7
        with:
          name: bill-of-materials
          path: dist/vivim-desktop.cdx.json

  self-test:
    name: ${{ matrix.files }} on ${{ matrix.os }}
    needs: installers
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-24.04, files: "*-amd64.deb *-x86_64.AppImage *-x86_64.rpm" }
          - { os: ubuntu-24.04-arm, files: "*-arm64.deb *-arm64.AppImage *-aarch64.rpm" }
          - { os: macos-15, files: "*.dmg VIVIM-*.zip" }
          - { os: macos-15-intel, files: "*.dmg VIVIM-*.zip" }
          - { os: windows-2025, files: "*-win-x64.exe *-portable-x64.exe" }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - uses: actions/download-artifact@v8
        with:
          pattern: "{headless,installers-${{ runner.os }}}"
          merge-multiple: true
          path: packages
      - if: runner.os == 'Linux'
        run: sudo apt-get update -q && sudo apt-get install -q -y --no-install-recommends xvfb xauth fuse3
      - run: bash ../resources/package/try-package.sh ./*.tgz ${{ matrix.files }}
        working-directory: packages

  image:
    name: image for ${{ matrix.architecture }}
    needs: headless
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-24.04, architecture: amd64 }
          - { os: ubuntu-24.04-arm, architecture: arm64 }
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v8
        with:
          name: headless
          path: packages
      - run: bash resources/package/github-addresses.sh >>"$GITHUB_ENV"
      - run: bash resources/package/release-step.sh image ${{ matrix.architecture }}
        env:
          GH_TOKEN: ${{ github.token }}

  draft:
    if: github.ref_type == 'tag'
    needs: [self-test, image, release-suite]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
          path: packages
      - name: attach the packages and their checksums to a draft release
        env:
          GH_TOKEN: ${{ github.token }}
        run: bash resources/package/release-step.sh draft
