#!/bin/bash
# The steps of the Release and Publish workflows. Run it from the root of the checkout.
set -euo pipefail

version=$(sed -n 's/^  "version": "\(.*\)",$/\1/p' package.json)
work=$(mktemp -d "${RUNNER_TEMP:-${TMPDIR:-/tmp}}/vivim-release.XXXXXX")
trap 'rm -rf "$work"' EXIT

fail() {
  echo "::error::$1" >&2
  exit 1
}
notes() { awk -v title="## $version" '/^## / { inside = $0 == title; next } inside' CHANGELOG.md; }
is_pre_release() { [[ $version == *-* ]]; }
sign_in_to_registry() { docker login "${VIVIM_IMAGE%%/*}" --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"; }

case ${1:-} in
  check-tag)
    [ "$GITHUB_REF_NAME" = "v$version" ] || fail "The tag is $GITHUB_REF_NAME, but package.json has version $version."
    [ -n "$(notes)" ] || fail "CHANGELOG.md has no notes for $version."
    ;;
  installers | headless)
    # A secret that does not exist is empty, and the build then does without it.
    if [ -n "${APPLE_KEY:-}" ]; then
      export APPLE_API_KEY="$work/apple.p8"
      echo "$APPLE_KEY" >"$APPLE_API_KEY"
    fi
    if [ -n "${UPDATES_SIGNING_KEY:-}" ]; then
      export VIVIM_UPDATES_SIGNING_KEY_FILE="$work/updates.pem"
      echo "$UPDATES_SIGNING_KEY" >"$VIVIM_UPDATES_SIGNING_KEY_FILE"
    fi
    if [ "$1" = headless ]; then npm run dist:npm; else npm run dist; fi
    ;;
  image)
    image="$VIVIM_IMAGE:$version-$2"
    docker build --file resources/deploy/Containerfile --label "org.opencontainers.image.source=$VIVIM_REPOSITORY_URL" \
      --tag "$image" packages
    docker run --rm --read-only --tmpfs /tmp --cap-drop all "$image" self-test
    if [ "$GITHUB_REF_TYPE" = tag ]; then
      sign_in_to_registry
      docker push "$image"
    fi
    ;;
  draft)
    (cd packages && sha256sum -- *) >"$work/SHA256SUMS"
    notes >"$work/notes.md"
    options=(--draft --verify-tag --title "VIVIM $version" --notes-file "$work/notes.md")
    if is_pre_release; then options+=(--prerelease); fi
    gh release create "v$version" "${options[@]}" packages/* "$work/SHA256SUMS"
    ;;
  publish-image)
    sign_in_to_registry
    docker buildx imagetools create --tag "$VIVIM_IMAGE:$version" "$VIVIM_IMAGE:$version-"{amd64,arm64}
    ;;
  publish-beta)
    # GitHub has no address for the newest pre-release, so its manifests are copied to a fixed one. See node-core/util/releases/addresses.ts.
    is_pre_release || exit 0
    assets=$(gh release view "v$version" --json assets --jq '.assets[].name')
    # A release that was built without a signing key has no manifests.
    grep -q '^beta-.*\.json$' <<<"$assets" || exit 0
    gh release download "v$version" --pattern 'beta-*.json' --dir "$work"
    gh release view beta >/dev/null 2>&1 ||
      gh release create beta --prerelease --title 'Beta channel' --notes 'Apps on the Beta channel read these files.'
    gh release upload beta --clobber "$work"/beta-*.json
    ;;
  publish-npm)
    # The released file is published under the name that the owner registered. npm checks the repository against the workflow's.
    gh release download "v$version" --pattern "vivim-$version.tgz" --dir "$work"
    tar -xzf "$work/vivim-$version.tgz" -C "$work"
    cd "$work/package"
    npm pkg set "name=$VIVIM_NPM_PACKAGE" repository.type=git "repository.url=git+$VIVIM_REPOSITORY_URL.git"
    # A new trusted publisher may only stage a version, which the owner then approves.
    npm stage publish --access public --tag "$(is_pre_release && echo beta || echo latest)"
    ;;
  *)
    fail 'Usage: release-step.sh check-tag | headless | installers | image ARCHITECTURE | draft | publish-image | publish-beta | publish-npm'
    ;;
esac
