#!/bin/sh
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Restarts a unit of systemd or a container, but returns after ten seconds. The restart goes on, and "wait" waits for it again.
#     sh -s -- restart|wait|aof UNIT PID [AWAITED]... <redis_ha_restart.sh
#     sh -s -- stop|stopping ENGINE/NAME PID <redis_ha_restart.sh
#     sh -s -- start UNIT|ENGINE/NAME PID <redis_ha_restart.sh
#     sh -s -- reload [UNIT]... <redis_ha_restart.sh
# "reload" fails if systemd cannot load one of the units afterwards, so that its server is not stopped in vain.
# "aof" only waits until the server has written its append-only file.
# An engine kills a server that is still saving after 10 s. So "stop" ends the server in a container by its PID, and
# "stopping" waits for that again. "start" then gets the PID of the unit's or the container's first process.
# PID may be empty. The restart is done only when none of the AWAITED units is stopping or starting either.
# It prints "done", "failed MESSAGE", or where the unit stands, in lines of the form "WORD VALUE".
export LC_ALL=C

property() { systemctl show -p "$1" -- "$unit" | sed "s/^$1=//"; }
is_stopping_server() { [ "$(property SubState)" = stop-sigterm ] && grep -aqE '^[^ ]*(redis|valkey)' "/proc/$pid/comm"; }
is_writing_aof() { grep -ls "^PPid:.$pid$" /proc/[0-9]*/status | sed 's/status$/cmdline/' | xargs grep -qsa aof-rewrite /dev/null; }

tell_of_failure() { printf 'failed %s\n' "$(printf %s "$said" | tr '\n' ' ')"; }
is_old_unit() { [ "$(property MainPID)" = "$seen_pid" ]; }
is_old_container() { [ "$("${unit%%/*}" container inspect --format '{{.State.Pid}}' "${unit#*/}")" = "${seen_pid:-none}" ]; }
is_running() { grep -qs '^State:.[^Z]' "/proc/${1:-0}/status"; }

# Waits up to ten seconds while a command succeeds, and fails if it still does.
outlast() {
    tries=100
    while "$@"; do
        [ $((tries -= 1)) -gt 0 ] || return 1
        sleep 0.1
    done
}

# The argument says whether anything will kill the server if it goes on like this.
tell_of_stopping_server() {
    echo "folder $(readlink "/proc/$pid/cwd")"
    echo "free_kb $(df -Pk "/proc/$pid/cwd/" | awk 'END { print $4 }')"
    # While it flushes its files, it is in the state D.
    if [ -n "$(find "/proc/$pid/fd" -lname '*/temp-*.rdb')" ] || grep -q '^State:.D' "/proc/$pid/status"; then
        echo "saving yes"
    elif [ -r "/proc/$pid/fd" ]; then
        case $1 in infinity | 0) echo "stuck yes" ;; esac
    fi
}

# Runs a command of systemctl on the unit, and ends the script unless that succeeds in time.
finish() {
    said=$(timeout 10 systemctl "$1" -- "$unit" 2>&1 </dev/null)
    case $? in
        0) return ;;
        124) ;;
        *) echo "unit $unit" && tell_of_failure && exit ;;
    esac
    echo "unit $unit"
    echo "state $(property ActiveState)"
    echo "status $(property StatusText)"
    if is_stopping_server; then tell_of_stopping_server "$(property TimeoutStopUSec)"; fi
    exit 0
}

reload() {
    systemctl daemon-reload || return
    for unit; do
        case $(property LoadState) in loaded | '') ;; *) echo "$unit cannot be loaded ($(property LoadState)). Correct the files of that unit" && return 1 ;; esac
    done
}

if [ "$1" = reload ]; then
    if said=$("$@" 2>&1); then echo "done"; else tell_of_failure; fi
    exit
fi

# A start joins a restart that is under way.
action=$1 unit=$2 restarted=$2 seen_pid=$3
shift 3
case $action/$unit in
    stop/* | stopping/*)
        pid=$seen_pid
        if [ "$action" = stop ] && grep -qsE '^(redis|valkey)' "/proc/$pid/comm"; then
            said=$(kill -TERM "$pid" 2>&1 || "${unit%%/*}" kill --signal TERM "${unit#*/}" 2>&1) || { tell_of_failure && exit; }
        fi
        if outlast is_running "$pid"; then echo "done"; else echo "state deactivating" && tell_of_stopping_server infinity; fi
        exit ;;
    start/*/*)
        # Its restart policy may be starting it already. A wrapper script may outlive the server.
        if outlast is_running "$seen_pid"; then verb=start; else verb=restart; fi
        [ "$verb" = restart ] || outlast is_old_container
        if said=$("${unit%%/*}" "$verb" "${unit#*/}" 2>&1 </dev/null); then echo "done"; else tell_of_failure; fi
        exit ;;
    start/*)
        outlast is_old_unit
        action=restart ;;
esac
pid=$(property MainPID)
if [ "$action" = aof ]; then
    outlast is_writing_aof || { echo "state active" && exit; }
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
