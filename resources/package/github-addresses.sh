#!/bin/bash
# Prints the variables that give a build its addresses, derived from the GitHub repository. SITE_URL names a custom domain.
set -euo pipefail

owner=$(echo "${GITHUB_REPOSITORY%/*}" | tr '[:upper:]' '[:lower:]')
name=${GITHUB_REPOSITORY#*/}
pages="https://$owner.github.io"
[ "$(echo "$name" | tr '[:upper:]' '[:lower:]')" = "$owner.github.io" ] || pages="$pages/$name"
repository="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"

echo "VIVIM_SITE_URL=${SITE_URL:-$pages}"
echo "VIVIM_HOMEPAGE=${SITE_URL:-$pages}"
echo "VIVIM_REPOSITORY_URL=$repository"
echo "VIVIM_UPDATES_URL=$repository/releases/latest/download"
echo "VIVIM_IMAGE=ghcr.io/$(echo "$GITHUB_REPOSITORY" | tr '[:upper:]' '[:lower:]')"
