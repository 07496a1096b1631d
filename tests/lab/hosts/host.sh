#!/usr/bin/env bash
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# The life of one host. host.py calls this.
#
#   host.sh power-on CGROUP FOLDER IMAGE NAME ADDRESS SWITCH_PID   boots the host, and again after each reboot
#   host.sh enter CGROUP [COMMAND...]                              runs a command in it, or a shell, as root
set -euo pipefail
umask 022
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

# With these capabilities, a host could reboot the real machine, load its modules or set its clock.
dropped=-sys_boot,-sys_module,-sys_time
confined=(/usr/bin/setpriv --bounding-set "$dropped" --inh-caps "$dropped")

power_on() {
  mkdir -p "$cgroup/power"
  echo $$ >"$cgroup/power/cgroup.procs"
  exec unshare --net --mount "$0" keep-running "$cgroup" "$@"
}

# The disk and the address belong to this process, so they outlast a reboot, and vanish with the cgroup.
keep_running() {
  local folder=$1 image=$2 name=$3 address=$4 switch_pid=$5
  make_disk "$folder" "$image" "$name"
  plug_in "$address" "$switch_pid"
  while true; do
    mkdir "$cgroup/system"
    # In a time namespace, the host's uptime begins anew. Plays compare the time of the boot with that of a kernel.
    unshare --pid --fork --mount --uts --ipc --time --boottime "-$(cut -d . -f 1 /proc/uptime)" \
      "$0" boot "$cgroup" "$folder/root" "$name" || true
    # A command of `enter` has ended with PID 1, but its parent outside the host may need a moment.
    until find "$cgroup/system" -depth -type d -delete 2>/dev/null; do sleep 0.1; done
    [ -e "$folder/root/.reboot" ] || break
    rm "$folder/root/.reboot"
  done
}

# The changes stay in memory, because a busy disk stalls Sentinel.
make_disk() {
  local folder=$1 image=$2 name=$3
  mkdir "$folder"/{root,layers}
  mount -t tmpfs -o mode=755 layers "$folder/layers"
  mkdir "$folder"/layers/{image,upper,work}
  # The options of an overlay cannot hold every path.
  mount --bind -o ro "$image" "$folder/layers/image"
  mount -t overlay -o "lowerdir=$folder/layers/image,upperdir=$folder/layers/upper,workdir=$folder/layers/work" \
    overlay "$folder/root"
  echo "$name" >"$folder/root/etc/hostname"
  printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$name" >"$folder/root/etc/hosts"
  tr -d - </proc/sys/kernel/random/uuid >"$folder/root/etc/machine-id"
  rm -f "$folder/root/var/lib/dbus/machine-id"
  # An engine's folder is a file system of its own. If the host mounted that itself, a reboot would erase the containers.
  awk '$3 == "tmpfs" { print $2 }' "$folder/root/etc/fstab" | while read -r path; do
    mount -t tmpfs -o mode=711 tmpfs "$folder/root$path"
  done
}

plug_in() {
  local address=$1 switch_pid=$2 port=port${1##*.}
  ip link add eth0 type veth peer name "$port" netns "$switch_pid"
  nsenter --target "$switch_pid" --net ip link set "$port" master switch up
  ip address add "$address/24" dev eth0
  ip link set eth0 up
  ip link set lo up
  # For Docker's bridge. The setting belongs to this network namespace, and the host sees it read-only.
  echo 1 >/proc/sys/net/ipv4/ip_forward
}

# This is PID 1 already.
boot() {
  local root=$1 name=$2
  echo 0 >"$cgroup/system/cgroup.procs"
  exec unshare --cgroup "$0" start-systemd "$cgroup" "$root" "$name"
}

start_systemd() {
  local root=$1 name=$2
  cd "$root"
  mount -t tmpfs -o mode=755 tmpfs run
  mount_kernel_files
  mount_devices
  mkdir run/old-root
  pivot_root . run/old-root
  cd /
  hash -r
  umount --lazy /run/old-root
  rmdir /run/old-root
  hostname "$name"
  exec env -i container=other "${confined[@]}" /lib/systemd/systemd </dev/null &>/dev/null
}

mount_kernel_files() {
  local path
  mount -t proc proc proc
  for path in proc/sys proc/sysrq-trigger; do
    [ ! -e "$path" ] || mount --bind -o ro "$path" "$path"
  done
  # The kernel has one boot_id for all, and Ansible waits for a new one after a reboot.
  cat /proc/sys/kernel/random/uuid >run/boot_id
  mount --bind -o ro run/boot_id proc/sys/kernel/random/boot_id
  mount -t sysfs -o ro sysfs sys
  mount -t cgroup2 cgroup2 sys/fs/cgroup
}

mount_devices() {
  local device
  mount -t tmpfs -o mode=755 tmpfs dev
  for device in null zero full random urandom tty; do
    cp --archive "/dev/$device" dev/
  done
  mkdir dev/pts dev/shm
  mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
  mount -t tmpfs tmpfs dev/shm
  ln -s pts/ptmx dev/ptmx
}

enter() {
  local systemd_pid
  # systemd makes this cgroup after the root has changed. So the command can never meet the real machine's files.
  if ! read -r systemd_pid 2>/dev/null <"$cgroup/system/init.scope/cgroup.procs"; then
    echo 'the host is not running' >&2
    exit 255
  fi
  mkdir -p "$cgroup/system/lab"
  echo $$ >"$cgroup/system/lab/cgroup.procs"
  [ $# -gt 0 ] || set -- bash --login
  exec nsenter --target "$systemd_pid" --mount --uts --ipc --net --pid --cgroup --time "${confined[@]}" \
    env -i PATH="$PATH" HOME=/root LC_ALL=C.UTF-8 TERM="${TERM:-dumb}" "$@"
}

action=$1
cgroup=$2
shift 2
case $action in
  power-on) power_on "$@" ;;
  keep-running) keep_running "$@" ;;
  boot) boot "$@" ;;
  start-systemd) start_systemd "$@" ;;
  enter) enter "$@" ;;
  *) exit 2 ;;
esac
