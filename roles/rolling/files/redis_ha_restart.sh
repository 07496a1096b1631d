#!/bin/sh
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Restarts a unit of systemd, but returns after ten seconds. The restart goes on, and "wait" waits for it again.
#     sh -s -- restart|wait UNIT [PID] <redis_ha_restart.sh
#     sh -s -- reload <redis_ha_restart.sh
# It prints "done", "failed MESSAGE", or where the unit stands, in lines of the form "WORD VALUE".
export LC_ALL=C
if [ "$1" = reload ]; then exec systemctl daemon-reload; fi

property() { systemctl show -p "$1" -- "$unit" | sed "s/^$1=//"; }
is_stopping_server() { [ "$(property SubState)" = stop-sigterm ] && grep -aqE '^[^ ]*(redis|valkey)' "/proc/$pid/comm"; }

# A start joins a restart that is under way.
unit=$2 command=start
pid=$(property MainPID)
if [ "$1" = restart ] && is_stopping_server; then
    # The server has refused an earlier run's signal, and systemd sends only one.
    systemctl restart --no-block -- "$unit" && kill -TERM "$pid"
elif [ "$1" = restart ]; then
    # If the server with that PID is gone, the restart of a unit that it requires has restarted it too.
    [ "${3:-$pid}" != "$pid" ] || command=restart
elif [ -z "$(property Job)" ] && [ "$(property Result)" = success ]; then
    # It has ended since the last call. A start would run a unit of the type oneshot again.
    echo "done" && exit
fi
said=$(timeout 10 systemctl "$command" -- "$unit" 2>&1 </dev/null)
case $? in
    0) echo "done" && exit ;;
    124) ;;
    *) printf 'failed %s\n' "$(printf %s "$said" | tr '\n' ' ')" && exit ;;
esac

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
