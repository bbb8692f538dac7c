# When a draft is published, this gives the image its version's tag, and offers a pre-release to the Beta channel.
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
