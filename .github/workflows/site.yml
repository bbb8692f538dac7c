# Publishes the site of the latest release to GitHub Pages. A draft's files cannot be downloaded, so it waits for publication.
name: Site
on:
  release:
    types: [released]
  workflow_dispatch:
permissions:
  contents: read

jobs:
  # By default, Pages accepts deployments only from the default branch, and a release runs on its tag.
  restart:
    if: github.event_name == 'release'
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      actions: write
      contents: read
    steps:
      - run: gh workflow run site.yml --repo "$GITHUB_REPOSITORY"
        env:
          GH_TOKEN: ${{ github.token }}

  publish:
    if: github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    concurrency: site
    permissions:
      contents: read
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: latest
        run: |
          tag=$(gh release view --repo "$GITHUB_REPOSITORY" --json tagName --jq .tagName)
          echo "tag=$tag" >>"$GITHUB_OUTPUT"
        env:
          GH_TOKEN: ${{ github.token }}
      - uses: actions/checkout@v5
        with:
          ref: ${{ steps.latest.outputs.tag }}
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: bash resources/package/github-addresses.sh >>"$GITHUB_ENV"
      - run: npm run site
      - uses: actions/upload-pages-artifact@v4
        with:
          path: dist/site
      - id: deployment
        uses: actions/deploy-pages@v4
