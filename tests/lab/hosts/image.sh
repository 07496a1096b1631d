#!/usr/bin/env bash
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# image.sh ROOT MIRROR SUITE FLAVOR PACKAGES ADDITION ARCHIVE...: makes a root file system for hosts.
# PACKAGES are installed too, and ADDITION goes to additions.sh; both may be empty. The archives become the upgrade.
set -euo pipefail
umask 022

root=$1
mirror=$2
suite=$3
flavor=$4
further_packages=$5
addition=$6
shift 6

packages=(
  systemd systemd-sysv libpam-systemd dbus openssh-server sudo python3 python3-apt procps iproute2 cron supervisor
  openssl python3-redis "$flavor-server" "$flavor-sentinel" "$further_packages"
)
# These would act on the real machine's kernel, consoles or disks, or would take apt's lock in the middle of a test.
masked=(
  systemd-sysctl.service systemd-binfmt.service proc-sys-fs-binfmt_misc.automount proc-sys-fs-binfmt_misc.mount
  systemd-modules-load.service modprobe@.service kmod-static-nodes.service
  getty.target getty@.service getty-static.service console-getty.service
  systemd-journald-audit.socket systemd-pstore.service systemd-random-seed.service dev-hugepages.mount
  sys-kernel-config.mount sys-kernel-debug.mount sys-kernel-tracing.mount sys-fs-fuse-connections.mount
  fstrim.timer e2scrub_all.timer e2scrub_reap.service apt-daily.timer apt-daily-upgrade.timer
)

install_debian() {
  mmdebstrap --quiet --variant=minbase --include="${packages[*]}" \
    --aptopt='Acquire::Check-Valid-Until "false"' --aptopt='Acquire::Retries "3"' \
    --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/'{doc,info,locale,man}'/*' \
    "$suite" "$root" "$mirror"
  # A host has no way out of its network. And its packages start and restart their services, as Debian's do.
  rm -f "$root"/etc/apt/sources.list.d/* "$root/usr/sbin/policy-rc.d"
  : >"$root/etc/resolv.conf"
}

set_up_systemd() {
  systemctl_in_image mask "${masked[@]}"
  systemctl_in_image disable supervisor.service
  # Without CAP_SYS_BOOT, systemd just exits in the end. This file tells host.sh that it was asked to reboot.
  mkdir -p "$root/lib/systemd/system-shutdown"
  cat >"$root/lib/systemd/system-shutdown/note-reboot" <<'SCRIPT'
#!/bin/sh
[ "$1" != reboot ] || : >/.reboot
SCRIPT
  chmod +x "$root/lib/systemd/system-shutdown/note-reboot"
}

systemctl_in_image() {
  chroot "$root" systemctl --quiet "$@"
}

add_user() {
  chroot "$root" useradd --create-home --shell /bin/bash deploy
  echo 'deploy ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/deploy"
  chmod 440 "$root/etc/sudoers.d/deploy"
}

# redis_build_id is a checksum of a text in the program: its version, the time of the build, and nine zeros.
change_build_id() {
  local unpacked=$1 program=usr/bin/redis-check-rdb
  [ -e "$unpacked/$program" ] || return 0
  LC_ALL=C sed -i -E 's/(7\.0\.[0-9]+)[0-9]{10}(0{9}\x00)/\19999999999\2/' "$unpacked/$program"
  sed -i "s|.*  $program\$|$(cd "$unpacked" && md5sum "$program")|" "$unpacked/DEBIAN/md5sums"
}

# Like a security fix of Debian's, the upgrade has a higher package version and another build, but the same version of Redis.
offer_upgrade() {
  local repository=$root/srv/upgrade unpacked=$root/tmp/package archive version name
  mkdir -p "$repository"
  for archive; do
    version=$(dpkg-deb --field "$archive" Version)
    name=$(dpkg-deb --field "$archive" Package).deb
    dpkg-deb --raw-extract "$archive" "$unpacked"
    sed -i -e "s/^Version: .*/&+lab1/" -e "s/(= $version)/(= $version+lab1)/g" "$unpacked/DEBIAN/control"
    change_build_id "$unpacked"
    dpkg-deb -Zgzip -z1 --build "$unpacked" "$repository/$name" >/dev/null
    rm -r "$unpacked"
    dpkg-deb --field "$repository/$name"
    echo "Filename: ./$name"
    echo "Size: $(stat --format=%s "$repository/$name")"
    echo "SHA256: $(sha256sum <"$repository/$name" | cut -d ' ' -f 1)"
    echo
  done >"$repository/Packages"
  echo 'deb [trusted=yes] file:/srv/upgrade ./' >"$root/etc/apt/sources.list"
  chroot "$root" env --unset=TMPDIR apt-get -qq update
}

install_debian
set_up_systemd
add_user
offer_upgrade "$@"
if [ -n "$addition" ]; then
  mount -t proc proc "$root/proc"
  chroot "$root" env --unset=TMPDIR HOME=/tmp bash -c "$(cat "${0%/*}/additions.sh")" additions.sh "$addition"
  umount "$root/proc"
fi
