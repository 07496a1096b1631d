#!/bin/sh
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# The init script of the services redis-server and redis-sentinel.
set -eu
case $0 in
    *sentinel) name=sentinel ;;
    *) name=node ;;
esac
pid_file=/run/redis/$name.pid

runs() { [ -e "$pid_file" ] && kill -0 "$(cat "$pid_file")" 2>/dev/null; }

start() {
    [ "$name" = node ] || set -- "$@" --sentinel
    runs || runuser -u redis -- redis-server "$@"
}

stop() {
    ! runs || kill "$(cat "$pid_file")"
    while runs; do sleep 0.1; done
}

case $1 in
    start) start "/etc/redis/$name.conf" ;;
    stop) stop ;;
    restart) stop && start "/etc/redis/$name.conf" ;;
    *) if runs; then echo "$name is running"; else echo "$name is stopped" && exit 3; fi ;;
esac
