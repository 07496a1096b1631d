#!/bin/sh
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Tells what a host has of the things that its maintenance needs, in lines of the form "WORD VALUE". It changes nothing.
#     cat redis_ha_containers.sh redis_ha_look.sh | sh -s -- [servers "PID..."] [service NAME | program PID | owner PACKAGE | package NAME]...
export LC_ALL=C

# If a server runs in a container, the PID that it reports may be another process on the host.
is_server() { head -c 200 "/proc/$1/cmdline" 2>/dev/null | tr '\0' ' ' | cut -d' ' -f1 | grep -qE 'redis|valkey'; }
processes_in() { grep -lsF "/$1.service" /proc/[0-9]*/cgroup | cut -d/ -f3; }
property() { printf '%s\n' "$unit" | sed -n "s/^$1=//p"; }

# Names the servers in a unit that are not among the given ones, by the PID that they report, also from a container.
ask_others() {
    for other in $(processes_in "$2"); do
        tr '\0' ' ' 2>/dev/null <"/proc/$other/cmdline" | cut -d' ' -f1 | grep -qE '(redis|valkey)[^/]*-(server|sentinel)[0-9.-]*$' || continue
        awk -v ours=" $servers " -v name="$1" '
            /^(Pid|PPid|NSpid):/ { if (index(ours, " " $NF " ")) is_ours = 1; if ($1 != "PPid:") pid = $NF }
            END { if (pid && !is_ours) print "other", name, pid }' "/proc/$other/status" 2>/dev/null
    done
}

# A unit that is not enabled itself may still be wanted by one that is, or be started by a timer or a socket.
starts_at_boot() {
    case $(property UnitFileState) in '' | enabled | alias) return 0 ;; enabled-runtime | transient) return 1 ;; esac
    [ -n "$(property TriggeredBy)" ] || systemctl list-dependencies --reverse --all --plain -- "$1" | grep -q '^ *multi-user\.target$'
}

# Like Ansible's module service, it accepts a unit of systemd or an init script. A masked unit cannot be restarted,
# and neither can the init script of a removed package, which is no longer executable.
ask_service() {
    case $1 in */*) "${1%%/*}" container inspect -- "${1#*/}" >/dev/null 2>&1 && echo "service $1"; return ;; esac
    unit=$(systemctl show -p Id,LoadState,ActiveState,SubState,UnitFileState,NeedDaemonReload,TriggeredBy,MainPID -- "$1" 2>/dev/null)
    case $(property LoadState) in
        '') [ -x "/etc/init.d/${1%.service}" ] || [ -e "/etc/init/$1.conf" ] || [ -e "/etc/service/$1" ] || return ;;
        masked) echo "systemd yes" && return ;;
        not-found) echo "systemd yes" && [ -x "/etc/init.d/$1" ] || return ;;
        *) echo "systemd yes" ;;
    esac
    echo "service $1"
    id=$(property Id | sed 's/\.service$//')
    echo "unit $1 $id"
    [ -z "$id" ] || ask_others "$1" "$id"
    case $(property ActiveState)/$(property SubState) in inactive/* | failed/* | */auto-restart*) echo "stopped $1" ;; esac
    starts_at_boot "$1" || echo "disabled $1 $(property UnitFileState)"
    [ "$(property NeedDaemonReload)" != yes ] || echo "changed $1"
    main=$(property MainPID)
    [ "${main:-0}" = 0 ] || echo "main $1 $main"
    is_server "$main" || return
    echo "server $1"
    if grep -qs ' r-xp .* /.* (deleted)$' "/proc/$main/maps"; then echo "outdated $1"; fi
    # With a policy, the host's owner decides what an upgrade restarts.
    [ -e /usr/sbin/policy-rc.d ] || case $(readlink "/proc/$main/exe") in *' (deleted)') echo "replaced $1" ;; esac
}

# Whether a unit runs nothing but the given servers, and the children with which they save their data.
runs_only() {
    processes_in "$1" | while read -r member; do
        process=/proc/$member
        parent=$(awk '/^PPid:/ { print $2 }' "$process/status" 2>/dev/null) || continue
        case " $2 " in
            *" $member "*) ;;
            # A child that has just ended has no program.
            *" $parent "*) case $(readlink "$process/exe") in '' | "$(readlink "/proc/$parent/exe")") ;; *) exit 1 ;; esac ;;
            *) exit 1 ;;
        esac
    done
}

# "within" names the unit in which a server runs. It is the server's "own" if a restart of it stops nothing else.
ask_servers() {
    servers=$1
    for pid in $1; do
        if ! is_server "$pid" || grep -qsE '(docker|libpod)[-/][0-9a-f]{64}|libpod-payload' "/proc/$pid/cgroup"; then
            has_containers=yes
            continue
        fi
        name=$(sed -n 's|^[0-9]*:\(name=systemd\)\{0,1\}:.*/\([^/]*\)\.service\(/.*\)\{0,1\}$|\2|p' "/proc/$pid/cgroup" | head -n 1)
        if [ -z "$name" ] && grep -qs '/init\.scope$' /proc/1/cgroup; then echo "by_hand $pid"; fi
        [ -n "$name" ] && [ "$(systemctl show -p LoadState -- "$name.service" 2>/dev/null)" = LoadState=loaded ] || continue
        echo "within $pid $name"
        ask_service "$name"
        case " $1 " in *" $main "*) runs_only "$name" "$1" && echo "own $pid $name" ;; esac
    done
}

has_dpkg() { [ -s /var/lib/dpkg/status ]; }

ask_program() {
    is_server "$1" && program=$(readlink "/proc/$1/exe") || return 0
    program=${program% (deleted)}
    if has_dpkg; then
        # dpkg may know a file of /usr/bin as one of /bin.
        owner=$(dpkg-query -S "$program" "${program#/usr}" 2>/dev/null | sed -n '/^[^ ]*: /s/:.*//p' | head -n 1)
    else
        owner=$(rpm -qf --qf '%{NAME}\n' -- "$program" 2>/dev/null | grep -v ' ' | head -n 1)
    fi
    [ -z "$owner" ] || { echo "owner $1 $owner" && ask_owner "$owner"; }
}

# The servers' own packages are all installed ones that were built from the same source as the owner of a program.
ask_owner() {
    case " $packages " in *" $1 "*) return ;; esac
    for sibling in $(installed_with_source | awk -v owner="$1" '
        { source[$1] = $2 } END { for (name in source) if (owner in source && source[name] == source[owner]) print name }' | sort); do
        echo "own_package $sibling"
        ask_package "$sibling"
    done
}

installed_with_source() {
    if has_dpkg; then
        dpkg-query -W -f '${Package} ${source:Package} ${Status}\n' | grep -vE ' (not-installed|config-files)$'
    else
        rpm -qa --qf '%{NAME} %{SOURCERPM}\n'
    fi
}

ask_package() {
    case " $packages " in *" $1 "*) return ;; esac
    packages="$packages $1"
    if has_dpkg; then
        case $(dpkg-query -W -f '${Status}' -- "$1" 2>/dev/null) in
            hold*) echo "held $1" ;;
            '' | *' not-installed' | *' config-files')
                if apt-cache show -- "$1" >/dev/null 2>&1; then echo "no_package $1"; else echo "unlisted $1"; fi ;;
        esac
    elif command -v rpm >/dev/null; then
        rpm -q --quiet --whatprovides -- "$1" || echo "no_package $1"
    fi
}

# Neither command refreshes the lists of packages.
ask_versions() {
    if has_dpkg; then
        apt-cache -o APT::Cmd::Pattern-Only=true policy -- "$@" | awk '
            /^[^ ]/ { name = $1; sub(/:.*/, "", name) }
            $1 == "Installed:" && (now = $2) != "(none)" { print "installed", name, now }
            $1 == "Candidate:" && now != "(none)" && $2 != now { print "available", name, $2 }'
    else
        rpm -q --qf 'installed %{NAME} %{EVR}\n' -- "$@" | grep '^installed '
        dnf -q --cacheonly repoquery --upgrades --latest-limit 1 --qf 'available %{name} %{evr}\n' "$@" </dev/null | grep '^available '
    fi
} 2>/dev/null

for address in $(hostname -I 2>/dev/null); do echo "address $address"; done
[ "$(id -u)" = 0 ] || echo "user $(id -un)"
if (: </dev/tty) 2>/dev/null; then echo "tty yes"; fi
servers='' has_containers='' packages=
while [ $# -ge 2 ]; do
    main=
    "ask_$1" "$2"
    shift 2
done
# Names of packages have no spaces.
# shellcheck disable=SC2086
[ -z "$packages" ] || ask_versions $packages
[ -z "$has_containers" ] || ask_containers
