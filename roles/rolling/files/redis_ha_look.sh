#!/bin/sh
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Tells what a host has of the things that its maintenance needs, in lines of the form "WORD VALUE". It changes nothing.
#     sh -s -- [service NAME | package NAME]... <redis_ha_look.sh
export LC_ALL=C

# Like Ansible's module service, it accepts a unit of systemd or an init script. A masked unit cannot be restarted.
ask_service() {
    unit=$(systemctl show -p LoadState -p ActiveState -p UnitFileState -- "$1" 2>/dev/null || true)
    case $unit in *LoadState=*) echo "systemd yes" ;; esac
    case $unit in
        *LoadState=masked*) return ;;
        *LoadState=not-found*) [ -e "/etc/init.d/$1" ] || return 0 ;;
        *LoadState=*) ;;
        *) [ -e "/etc/init.d/${1%.service}" ] || [ -e "/etc/init/$1.conf" ] || [ -e "/etc/service/$1" ] || return 0 ;;
    esac
    echo "service $1"
    case $unit in *ActiveState=inactive*) echo "stopped $1" ;; esac
    case $unit in *UnitFileState=disabled*) echo "disabled $1" ;; esac
}

ask_package() {
    if [ -s /var/lib/dpkg/status ]; then
        case $(dpkg-query -W -f '${Status}' -- "$1" 2>/dev/null) in
            hold*) echo "held $1" ;;
            *' installed') ;;
            *) if apt-cache show -- "$1" >/dev/null 2>&1; then echo "no_package $1"; else echo "unlisted $1"; fi ;;
        esac
    elif command -v rpm >/dev/null; then
        rpm -q --quiet --whatprovides -- "$1" || echo "no_package $1"
    fi
}

for address in $(hostname -I 2>/dev/null); do echo "address $address"; done
if (: </dev/tty) 2>/dev/null; then echo "tty yes"; fi
while [ $# -ge 2 ]; do
    case $1 in service) ask_service "$2" ;; package) ask_package "$2" ;; esac
    shift 2
done
