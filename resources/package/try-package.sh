#!/bin/bash
# Installs each package as a user would, and runs its self-test. It changes the system, so it is for CI runners.
# Usage: try-package.sh FILE…
set -euo pipefail

work=$(mktemp -d)
report="$work/report.txt"

# Runs the app's self-test. The report comes from a file, because the portable app has no standard output.
self_test() {
  local code=0 path=$report
  if command -v cygpath >/dev/null; then path=$(cygpath -w "$report"); fi
  rm -f "$report"
  "$@" --self-test "--report=$path" >/dev/null || code=$?
  cat "$report"
  [ "$code" -eq 0 ] && grep -q '^The self-test passed' "$report"
}

mac_app() {
  codesign --verify --deep --strict "$1"
  # With the hardened runtime, an ad hoc signature needs this entitlement to load any library.
  if [[ $(codesign --display --verbose "$1" 2>&1) == *Signature=adhoc* ]]; then
    [[ $(codesign --display --entitlements - "$1") == *disable-library-validation* ]]
  fi
  self_test "$1/Contents/MacOS/VIVIM"
}

for given in "$@"; do
  file="$(cd "$(dirname "$given")" && pwd)/$(basename "$given")"
  echo "== $(basename "$file")"
  case $file in
    *.tgz)
      (cd "$work" && npm init -y >/dev/null && cp "$file" vivim.tgz && npm install --ignore-scripts --no-audit --no-fund ./vivim.tgz)
      "$work/node_modules/.bin/vivim" self-test
      ;;
    *.deb)
      sudo apt-get install -q -y "$file"
      self_test xvfb-run -a vivim-desktop
      ;;
    *.AppImage)
      chmod +x "$file"
      self_test xvfb-run -a "$file"
      ;;
    *.rpm)
      # Chromium's sandbox does not start as root in a container.
      docker run --rm --init --shm-size 1g --volume "$file:/vivim.rpm:ro" fedora:latest sh -ec \
        'dnf install -q -y /vivim.rpm xorg-x11-server-Xvfb xorg-x11-xauth && xvfb-run -a vivim-desktop --no-sandbox --self-test'
      ;;
    *.dmg)
      hdiutil attach -nobrowse -readonly -mountpoint "$work/disk" "$file"
      ditto "$work/disk/VIVIM.app" /Applications/VIVIM.app
      hdiutil detach -force "$work/disk"
      mac_app /Applications/VIVIM.app
      ;;
    *.zip)
      ditto -x -k "$file" "$work/unzipped"
      mac_app "$work/unzipped/VIVIM.app"
      ;;
    *-portable-*.exe)
      self_test "$file"
      ;;
    *.exe)
      # Git Bash would read /S as a path.
      MSYS_NO_PATHCONV=1 "$file" /S
      self_test "$(cygpath "$LOCALAPPDATA")"/Programs/*/VIVIM.exe
      ;;
    *)
      echo "Not a package: $file" >&2
      exit 2
      ;;
  esac
done
