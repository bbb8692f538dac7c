#!/bin/sh
# Installs the programs that the full test suite needs on Debian or Ubuntu, apart from Node and git. Requires root or sudo.
# With the argument `agents`, it also installs four coding agents, which only the release suite runs.
set -eu

# Chromium's libraries, a Secret Service, network namespaces, certificate tools and a virtual display.
packages='ca-certificates libnss3 libnspr4 libexpat1 dbus gnome-keyring libsecret-1-0 libsecret-tools
  iproute2 libnss3-tools xvfb'
# Ubuntu ships Chromium only as a snap, which cannot see the test folders. Its CI runners include Google Chrome.
command -v google-chrome >/dev/null || ! grep -qx 'ID=debian' /etc/os-release || packages="$packages chromium"

# Other browser engines, and the TLS library that Electron uses. Ubuntu's CI runners include Firefox.
packages="$packages xauth webkit2gtk-driver android-boringssl"
command -v firefox >/dev/null || ! grep -qx 'ID=debian' /etc/os-release || packages="$packages firefox-esr"
# A real ActivityPub server, and a DNS server.
packages="$packages snac2 dnsmasq-base curl openssl"
# NAT routers, UPnP and STUN for the peer-to-peer tests.
packages="$packages nftables coturn miniupnpd-nftables"
# Tunnel providers, a test certificate authority and an HTTP/3 client.
packages="$packages openssh-client openssh-server tor i2pd pebble ngtcp2-client"
# A reverse proxy, the tools that build the container image, and what Docker's networks need.
packages="$packages nginx buildah debootstrap iptables"
# A forward proxy. This package has the program alone, without a service.
packages="$packages tinyproxy-bin"
# Mail relays, and what installs Delta Chat's core.
packages="$packages postfix dovecot-imapd dovecot-lmtpd"
python3 -m pip --version >/dev/null 2>&1 || packages="$packages python3-pip"
# The shells in which printed commands are run, and the manager of the user's service.
packages="$packages zsh fish systemd"
# What opens a launcher or a link on a desktop.
packages="$packages libglib2.0-bin xdg-utils"
# The cluster.
packages="$packages postgresql redis-server haproxy patroni etcd-server python3-etcd"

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
from_conda powershell pwsh
from_conda caddy caddy
from_conda traefik traefik
from_conda seaweedfs weed
from_conda kubernetes-server kube-apiserver
from_conda kubernetes-client kubectl
from_conda docker-compose docker-compose

# Downloads the revision of a model that the product pins. An interrupted download resumes.
model() {
  folder=/opt/vivim-tools/$1
  path=$(sed -n "s|^ *hubPath: '\(/$2/.*\)',$|\1|p" "$(dirname "$0")/../../node-core/library/models/files.ts")
  $as_root mkdir -p "$folder"
  for file in tokenizer.json model.safetensors; do
    [ ! -e "$folder/$file" ] || continue
    $as_root curl -fsSL --retry 4 --retry-all-errors --max-time 600 -C - -o "$folder/$file.part" "https://huggingface.co$path/$file"
    $as_root mv "$folder/$file.part" "$folder/$file"
  done
}

# Delta Chat's makers publish their core on PyPI before npm. The package holds one static program.
delta_chat_core() {
  version=2.65.0
  folder=/opt/vivim-tools/delta-chat/bin
  [ "$("$folder/deltachat-rpc-server" --version 2>&1)" != "$version" ] || return 0
  download=$(mktemp -d)
  python3 -m pip install -q --no-deps --only-binary :all: --target "$download" "deltachat-rpc-server==$version"
  $as_root install -D "$download/deltachat_rpc_server/deltachat-rpc-server" "$folder/deltachat-rpc-server"
  rm -rf "$download"
}

# An independent client of PrivateBin, which checks the format of hosted links.
pbincli() {
  folder=/opt/vivim-tools/pbincli
  [ ! -x "$folder/bin/pbincli" ] || return 0
  download=$(mktemp -d)
  python3 -m pip install -q --target "$download/lib" pbincli==0.3.7
  printf '#!/bin/sh\nPYTHONPATH=%s/lib exec %s/lib/bin/pbincli "$@"\n' "$folder" "$folder" >"$download/pbincli"
  $as_root mkdir -p "$folder"
  $as_root cp -r "$download/lib" "$folder"
  $as_root install -D "$download/pbincli" "$folder/bin/pbincli"
  rm -rf "$download"
}

# Debian's Docker engine. It is only unpacked, because its packages would start system-wide daemons.
docker_engine() {
  folder=/opt/vivim-tools/docker/bin
  if [ -x "$folder/dockerd" ] || command -v dockerd >/dev/null; then return; fi
  download=$(mktemp -d)
  $as_root apt-get update -q
  (cd "$download" && apt-get download -q docker.io containerd runc tini)
  for deb in "$download"/*.deb; do dpkg -x "$deb" "$download/root"; done
  $as_root mkdir -p "$folder"
  $as_root cp -L "$download"/root/usr/bin/* "$download"/root/usr/sbin/docker* "$folder"
  rm -rf "$download"
}

# The real agent programs, for the release suite's group `agents`.
if [ "${1:-}" = agents ]; then
  $as_root env "PATH=$PATH" npm install --global --prefix /opt/vivim-tools/agents \
    @anthropic-ai/claude-code@2.1.358 @openai/codex@0.177.4 @google/gemini-cli@0.72.0 opencode-ai@1.19.5
  # opencode 2 claims the same command as opencode 1, so the tests call it by its second name, `opencode2`.
  $as_root env "PATH=$PATH" npm install --global --prefix /opt/vivim-tools/opencode-2 @opencode/cli@2.2.5
  $as_root rm /opt/vivim-tools/opencode-2/bin/opencode
fi

missing=''
for package in $packages; do
  dpkg-query -W -f='${Status}' "$package" 2>/dev/null | grep -q 'ok installed' || missing="$missing $package"
done
if [ -z "$missing" ]; then
  echo 'All system packages for the tests are installed.'
  delta_chat_core
  pbincli
  docker_engine
  model name-model dslim
  model search-model ibm-granite
  exit 0
fi

export DEBIAN_FRONTEND=noninteractive
echo "Installing:$missing"
# Debian 12 has snac2 only in backports.
if grep -qx 'VERSION_CODENAME=bookworm' /etc/os-release && ! grep -rqs '^[^#]*bookworm-backports' /etc/apt/sources.list*; then
  echo 'deb http://deb.debian.org/debian bookworm-backports main' | $as_root tee /etc/apt/sources.list.d/vivim-backports.list
fi
# The tests start their own servers. Keep Debian from starting system-wide ones, which would join public networks.
if [ ! -e /usr/sbin/policy-rc.d ]; then
  printf '#!/bin/sh\nexit 101\n' | $as_root tee /usr/sbin/policy-rc.d >/dev/null
  $as_root chmod +x /usr/sbin/policy-rc.d
  trap '$as_root rm -f /usr/sbin/policy-rc.d' EXIT
fi
echo 'postfix postfix/main_mailer_type select No configuration' | $as_root debconf-set-selections
$as_root apt-get update -q
# shellcheck disable=SC2086 # a list of words
$as_root apt-get install -q -y --no-install-recommends $missing
if [ -d /run/systemd/system ]; then
  for package in $missing; do
    case $package in
      tor | i2pd | coturn | snac2 | postgresql | redis-server | haproxy | patroni | postfix) $as_root systemctl disable "$package" || true ;;
      dovecot-imapd) $as_root systemctl disable dovecot || true ;;
      etcd-server) $as_root systemctl disable etcd || true ;;
      openssh-server) $as_root systemctl disable ssh || true ;;
    esac
  done
fi
delta_chat_core
pbincli
docker_engine
model name-model dslim
model search-model ibm-granite
