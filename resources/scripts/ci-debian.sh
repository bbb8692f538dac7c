#!/bin/sh
# Installs the Debian or Ubuntu packages that the full test suite needs, apart from Node and git:
# Chromium's libraries, a virtual display and headed browser for desktop tests, a Secret Service for the
# keychain tests, and network namespace and certificate tools for browser tests. Requires root or sudo.
set -eu

packages='ca-certificates libnss3 libnspr4 libexpat1 dbus gnome-keyring libsecret-1-0 libsecret-tools
  iproute2 libnss3-tools xvfb'
# Ubuntu ships Chromium only as a snap, which cannot see the test folders. Its CI runners include Google Chrome.
command -v google-chrome >/dev/null || ! grep -qx 'ID=debian' /etc/os-release || packages="$packages chromium"

# Other browser engines, and the TLS library that Electron uses. Ubuntu's CI runners include Firefox.
packages="$packages xauth webkit2gtk-driver android-boringssl"
command -v firefox >/dev/null || ! grep -qx 'ID=debian' /etc/os-release || packages="$packages firefox-esr"
# A real ActivityPub server, and a DNS server.
packages="$packages snac2 dnsmasq-base"
# NAT routers and STUN for the peer-to-peer tests.
packages="$packages nftables coturn"

as_root=''
[ "$(id -u)" -eq 0 ] || as_root='sudo'

# Installs a conda-forge package that Debian lacks in /opt/vivim-tools/PACKAGE. Usage: from_conda PACKAGE PROGRAM
from_conda() {
  if [ -x "/opt/vivim-tools/$1/bin/$2" ] || command -v "$2" >/dev/null; then return; fi
  if micromamba=$(command -v micromamba); then
    $as_root "$micromamba" create -q -y -p "/opt/vivim-tools/$1" -c conda-forge "$1"
  else
    echo "Some tests need $1. Install it, or install micromamba and run this script again."
  fi
}
from_conda kubo ipfs

missing=''
for package in $packages; do
  dpkg-query -W -f='${Status}' "$package" 2>/dev/null | grep -q 'ok installed' || missing="$missing $package"
done
if [ -z "$missing" ]; then
  echo 'All system packages for the tests are installed.'
  exit 0
fi

export DEBIAN_FRONTEND=noninteractive
echo "Installing:$missing"
# Debian 12 has snac2 only in backports.
if grep -qx 'VERSION_CODENAME=bookworm' /etc/os-release && ! grep -rqs '^[^#]*bookworm-backports' /etc/apt/sources.list*; then
  echo 'deb http://deb.debian.org/debian bookworm-backports main' | $as_root tee /etc/apt/sources.list.d/vivim-backports.list
fi
$as_root apt-get update -q
# shellcheck disable=SC2086 # a list of words
$as_root apt-get install -q -y --no-install-recommends $missing
