# When a draft is published, this gives the image its version's tag, offers a pre-release to the Beta channel, and
# stages the npm package.
name: Publish
on:
  release:
    types: [published]
permissions:
  contents: write
  packages: write

jobs:
  publish:
    # On a release event, GitHub sometimes leaves the ref empty, so this uses the release's own tag.
    if: startsWith(github.event.release.tag_name, 'v')
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@v5
        with:
          ref: ${{ github.event.release.tag_name }}
      - run: bash resources/package/github-addresses.sh >>"$GITHUB_ENV"
      - run: bash resources/package/release-step.sh publish-image
      - run: bash resources/package/release-step.sh publish-beta

  # npm trusts this workflow by OIDC, so there is no token. The variable says that the owner has registered the package.
  npm:
    if: startsWith(github.event.release.tag_name, 'v') && vars.VIVIM_NPM_PACKAGE != ''
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/checkout@v5
        with:
          ref: ${{ github.event.release.tag_name }}
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          check-latest: true
          package-manager-cache: false
      - run: npm install --global 'npm@^11.15.0' # For `npm stage`.
      - run: bash resources/package/github-addresses.sh >>"$GITHUB_ENV"
      - run: bash resources/package/release-step.sh publish-npm
        env:
          GH_TOKEN: ${{ github.token }}
          VIVIM_NPM_PACKAGE: ${{ vars.VIVIM_NPM_PACKAGE }}
