#!/bin/sh
# Installs Debian 13 with Wine 10 into a folder, for tests/system/windows.test.ts. Node crashes in Debian 12's Wine 8.
# Run it as root, on Debian or Ubuntu (x64). An interrupted run can be repeated.
set -eu

root=/opt/vivim-tools/wine

# debootstrap removes its own folder when it has finished, and cannot resume.
if [ ! -x "$root/usr/lib/wine/wine64" ] || [ -d "$root/debootstrap" ]; then
  rm -rf --one-file-system "$root"
  DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends debootstrap debian-archive-keyring
  # Empty on Ubuntu, where debootstrap uses its default.
  # shellcheck disable=SC2016 # apt expands this
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | head -n 1)
  debootstrap --variant=minbase --include=wine,wine64 trixie "$root" ${mirror:+"$mirror"}
fi

# WebRTC's module resolves this name, and debootstrap writes no hosts file.
echo '127.0.0.1 localhost' >"$root/etc/hosts"

# Creating Wine's C: drive is slow, so the tests share one, each under an overlay that takes its changes.
# The user's name puts a space and accents into every path of the profile.
if [ ! -e "$root/windows/ready" ]; then
  # shellcheck disable=SC2016 # the inner shell expands this
  unshare --mount --net --pid --fork --kill-child sh -ec '
    mount -t proc proc "$1/proc"
    mount --rbind /dev "$1/dev"
    env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root USER="Zoë Müller" LANG=C.UTF-8 WINEPREFIX=/windows WINEDEBUG=-all \
      WINEDLLOVERRIDES=mscoree,mshtml= chroot "$1" sh -ec "wineboot -i; wineserver -w; touch /windows/ready"' sh "$root"
fi
echo "Wine is ready in $root."
