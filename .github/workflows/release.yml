name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read

jobs:
  headless:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - name: check that the tag names the package's version
        run: |
          version=$(jq -r .version package.json)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but package.json has version $version."
            exit 1
          fi
      - run: npm run dist:npm
      - run: sha256sum vivim-*.tgz vivim.cdx.json >SHA256SUMS-headless
        working-directory: dist
      - uses: actions/upload-artifact@v4
        with:
          name: headless
          if-no-files-found: error
          path: |
            dist/vivim-*.tgz
            dist/vivim.cdx.json
            dist/SHA256SUMS-headless

  installers:
    name: installers on ${{ matrix.os }}
    needs: headless
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-15, windows-2025]
    steps:
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - if: runner.os == 'Linux'
        run: sudo apt-get update -q && sudo apt-get install -q -y --no-install-recommends rpm
      # Also writes SHA256SUMS-<system>.
      - run: npm run dist
      - uses: actions/upload-artifact@v4
        with:
          name: installers-${{ runner.os }}
          if-no-files-found: error
          compression-level: 0
          path: |
            dist/packages/VIVIM-*
            dist/packages/SHA256SUMS-*
            dist/vivim-desktop.cdx.json
