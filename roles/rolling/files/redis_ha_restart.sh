#!/bin/sh
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Restarts a unit of systemd, but returns after ten seconds. The restart goes on, and "wait" waits for it again.
#     sh -s -- restart|wait|aof UNIT PID [AWAITED]... <redis_ha_restart.sh
#     sh -s -- reload <redis_ha_restart.sh
# "aof" only waits until the server has written its append-only file.
# PID may be empty. The restart is done only when none of the AWAITED units is stopping or starting either.
# It prints "done", "failed MESSAGE", or where the unit stands, in lines of the form "WORD VALUE".
export LC_ALL=C
if [ "$1" = reload ]; then exec systemctl daemon-reload; fi

property() { systemctl show -p "$1" -- "$unit" | sed "s/^$1=//"; }
is_stopping_server() { [ "$(property SubState)" = stop-sigterm ] && grep -aqE '^[^ ]*(redis|valkey)' "/proc/$pid/comm"; }
is_writing_aof() { grep -ls "^PPid:.$pid$" /proc/[0-9]*/status | sed 's/status$/cmdline/' | xargs grep -qsa aof-rewrite /dev/null; }

# Runs a command of systemctl on the unit, and ends the script unless that succeeds in time.
finish() {
    said=$(timeout 10 systemctl "$1" -- "$unit" 2>&1 </dev/null)
    case $? in
        0) return ;;
        124) ;;
        *) echo "unit $unit" && printf 'failed %s\n' "$(printf %s "$said" | tr '\n' ' ')" && exit ;;
    esac
    echo "unit $unit"
    echo "state $(property ActiveState)"
    echo "status $(property StatusText)"
    is_stopping_server || exit 0
    echo "folder $(readlink "/proc/$pid/cwd")"
    echo "free_kb $(df -Pk "/proc/$pid/cwd/" | awk 'END { print $4 }')"
    # While it flushes its files, it is in the state D.
    if [ -n "$(find "/proc/$pid/fd" -lname '*/temp-*.rdb')" ] || grep -q '^State:.D' "/proc/$pid/status"; then
        echo "saving yes"
    else
        case $(property TimeoutStopUSec) in infinity | 0) echo "stuck yes" ;; esac
    fi
    exit 0
}

# A start joins a restart that is under way.
action=$1 unit=$2 restarted=$2 seen_pid=$3
shift 3
pid=$(property MainPID)
if [ "$action" = aof ]; then
    for _second in 1 2 3 4 5 6 7 8 9 10; do
        is_writing_aof || { echo "done" && exit; }
        sleep 1
    done
    printf 'state active\n' && exit
elif [ "$action" = restart ] && is_stopping_server; then
    # The server has refused an earlier run's signal, and systemd sends only one.
    systemctl restart --no-block -- "$unit" && kill -TERM "$pid"
    finish start
elif [ "$action" = restart ]; then
    # If the server with that PID is gone, the restart of a unit that it requires has restarted it too.
    if [ "${seen_pid:-$pid}" = "$pid" ]; then finish restart; else finish start; fi
elif [ -n "$(property Job)" ] || [ "$(property Result)" != success ]; then
    # Otherwise it has ended since the last call, and a start would run a unit of the type oneshot again.
    finish start
fi
for unit; do
    [ -n "$(property Job)" ] || [ "$(property ActiveState)" = deactivating ] || continue
    pid=$(property MainPID)
    if [ "$action" = restart ] && is_stopping_server; then kill -TERM "$pid"; fi
    finish start
done
# systemctl also succeeds if a condition has kept it from starting the unit.
unit=$restarted
if [ "$(property ConditionResult)" = no ]; then echo "failed its start was skipped" && exit; fi
echo "done"
