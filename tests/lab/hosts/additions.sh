#!/usr/bin/env bash
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# additions.sh KIND: runs inside a new image, and turns it into another kind of host. image.py has the kinds' packages.
set -euo pipefail
umask 022

# Like Ubuntu 24.04: needrestart restarts services without asking. apt also offers a new libssl3.
add_needrestart() {
  echo "\$nrconf{restart} = 'a'; \$nrconf{kernelhints} = 0; \$nrconf{ucodehints} = 0;" >/etc/needrestart/conf.d/automatic.conf
}

# Stands in for RHEL 9: one RPM has both servers, and marks their units for a restart when it is upgraded.
add_dnf() {
  local release
  mkdir -p /srv/rpm/{1,2} /etc/yum.repos.d /etc/rpm /tmp/files
  echo '%_dbpath /var/lib/rpm' >/etc/rpm/macros
  for release in 1 2; do
    make_rpms "$release"
    createrepo_c --quiet "/srv/rpm/$release"
  done
  ln -s 2 /srv/rpm/published
  dpkg --force-all --purge redis-sentinel redis-server redis-tools >/dev/null
  getent passwd redis >/dev/null || useradd --system redis
  rm -rf /usr/bin/apt* /usr/bin/dpkg* /var/lib/{apt,dpkg} /etc/apt /etc/debian_version /etc/os-release /usr/lib/os-release /srv/upgrade
  printf 'NAME="Rocky Linux"\nID=rocky\nVERSION_ID=9.5\n' >/etc/os-release
  echo 'Rocky Linux release 9.5 (Blue Onyx)' >/etc/redhat-release
  rpm --install --noscripts /srv/rpm/1/*.rpm
  # The lists of a repository that is a folder never grow old.
  printf '[lab]\nname=lab\nbaseurl=http://127.0.0.1:8080/published\ngpgcheck=0\n' >/etc/yum.repos.d/lab.repo
  printf '[Service]\nExecStart=/usr/bin/python3 -m http.server -b 127.0.0.1 -d /srv/rpm 8080\n[Install]\nWantedBy=multi-user.target\n' \
    >/etc/systemd/system/repository.service
  systemctl --quiet enable repository.service
}

make_rpms() {
  local files=/tmp/files/$1 name
  mkdir -p "$files"/{usr/bin,usr/lib/systemd/system,etc/redis,var/{lib,log}/redis}
  # The second release has the program of Debian's upgrade, which is another build.
  if [ "$1" = 2 ]; then dpkg-deb --extract /srv/upgrade/redis-tools.deb /tmp/new; else ln -s / /tmp/old; fi
  cp "/tmp/$([ "$1" = 2 ] && echo new || echo old)/usr/bin/redis-check-rdb" "$files/usr/bin/redis-server"
  cp /usr/bin/redis-cli "$files/usr/bin/"
  ln -s redis-server "$files/usr/bin/redis-sentinel"
  cp /etc/redis/{redis,sentinel}.conf "$files/etc/redis/"
  for name in redis:server:redis redis-sentinel:sentinel:sentinel; do
    IFS=: read -r unit program file <<<"$name"
    printf '%s\n' '[Service]' "ExecStart=/usr/bin/redis-$program /etc/redis/$file.conf --daemonize no --supervised systemd" \
      Type=notify User=redis RuntimeDirectory=redis '[Install]' WantedBy=multi-user.target >"$files/usr/lib/systemd/system/$unit.service"
  done
  cat >/tmp/redis.spec <<SPEC
Name: redis
Version: 7.0.15
Release: $1.el9
Summary: Redis
License: BSD
AutoReqProv: no
%description
%install
cp -a $files/. %{buildroot}
%postun
[ \$1 = 0 ] || for unit in redis redis-sentinel; do systemctl set-property \$unit Markers=+needs-restart || :; done
[ \$1 = 0 ] || { systemctl daemon-reload && systemctl reload-or-restart --marked; } || :
%files
/usr/bin/*
/usr/lib/systemd/system/*
%attr(750, redis, root) %dir /etc/redis
%attr(750, redis, redis) %dir /var/*/redis
%attr(640, redis, root) %config(noreplace) /etc/redis/*
SPEC
  printf '%s\n' 'Name: rocky-release' 'Version: 9.5' "Release: $1" 'Summary: Release' 'License: BSD' \
    'Provides: /bin/sh, system-release, system-release(releasever) = 9' %description %files >/tmp/release.spec
  rpmbuild --quiet -bb -D "_rpmdir /srv/rpm/$1" -D '_build_name_fmt %%{NAME}-%%{VERSION}-%%{RELEASE}.rpm' \
    -D '__os_install_post %{nil}' -D '_build_id_links none' -D '_binary_payload w1.gzdio' /tmp/{redis,release}.spec >/dev/null
}

# An image of the server and a shell, for `docker import` or `podman import`. The host itself then has no Redis.
pack_server() {
  local flavor=$1 root=/tmp/image program
  mkdir -p "$root"/{bin,data,etc,tmp}
  for program in "$flavor-server" "$flavor-sentinel" "$flavor-cli" sh cp sleep; do
    cp -L "/usr/bin/$program" "$root/bin/${program/valkey/redis}"
    ldd "/usr/bin/$program" | grep -o '/[^ ]*' | xargs cp -L --parents -t "$root"
  done
  ln -sf redis-server "$root/bin/redis-sentinel"
  tar -C "$root" -cf /srv/server.tar .
  dpkg --force-all --purge "$flavor"-{sentinel,server,tools} >/dev/null
}

# Layers cannot lie on the overlay that is the host's root, and the engines need shared mounts.
prepare_engine() {
  mkdir -p "$1"
  echo "tmpfs $1 tmpfs mode=711" >>/etc/fstab
  printf '%s\n' '[Unit]' 'Before=containerd.service docker.service ssh.service' '[Service]' Type=oneshot \
    'ExecStart=/bin/mount --make-rshared /' '[Install]' WantedBy=multi-user.target >/etc/systemd/system/shared-root.service
  systemctl --quiet enable shared-root.service
}

add_docker() {
  pack_server redis
  prepare_engine /var/lib/docker
}

add_podman() {
  pack_server valkey
  prepare_engine /var/lib/containers
  printf '[containers]\npids_limit = 0\n' >/etc/containers/containers.conf
}

"add_$1"
rm -rf /tmp/*
