#!/bin/sh
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Preserves pending edits in the nodes' redis.conf across a CONFIG REWRITE, which would restore the running values.
#     redis_ha_pending_edits.sh [ACTION FILE PID MASTER]...
# ACTION is look; copy, or keep in a user's own play; put_back, or put_back_mode to leave a harmless rewrite; or else
# renew or set_aside, for the copy of a killed run. module_utils/_host/node_files.py decides between those.
# FILE and PID are as the node reports them. For a node in a container, FILE is the mount's source on the host, and PID is
# "ENGINE/NAME PATH", with the path that the node reports. MASTER is "HOST PORT",
# "none" for a master, or empty for the role that the node has saved.
# The script never prints a value from a file. It is a shell script because the host may have no Python.
set -eu
umask 077
export LC_ALL=C

ROLE='replicaof|slaveof' PRIORITY='(replica|slave)-priority' FENCE='min-(replicas|slaves)-(to-write|max-lag)'
UNSAVED=cluster-migration-barrier # Flags a cordon. See module_utils/_cordon/plan.py.
CORDON=2000000000 MARKER=1000000000 # See module_utils/_state/markers.py.
LENT='# redis_ha: the role for one restart.'

lines() { grep -aiE "^[[:space:]]*($1)[[:space:]]" "$2" || [ $? = 1 ]; }
value() { lines "$1" "$2" | tr -d "\r\"'" | awk '{ last = $2 } END { print last }'; }
# Every rewrite writes this line, with its quotes.
is_rewritten() { [ -e "$copy" ] && ! cmp -s "$file" "$copy" && grep -aq '^dir "' "$file"; }

# Sets pid to that of the node in a container, or to 0 if it does not run.
find_node() {
    pid=$("${container%%/*}" container inspect --format '{{.State.Pid}}' "${container#*/}" 2>/dev/null) || pid=0
    while [ "$pid" != 0 ] && ! grep -qsE '^(redis|valkey)-server' "/proc/$pid/comm"; do
        pid=$(grep -ls "^PPid:.$pid$" /proc/[0-9]*/status | awk -F / 'NR == 1 { pid = $3 } END { print pid + 0 }')
    done
}

# If the node runs in an unknown container, its PID and path may name another process and file on the host.
# A link in a known one's mount could lead to any file of the host.
is_here() {
    grep -aqE 'redis|valkey' "/proc/$pid/cmdline" 2>/dev/null && [ -f "$file" ] &&
        { [ -z "$container" ] || [ "$(readlink -f "$file")" = "$file" ]; }
}
is_single_mount() { grep -qsF " $inner " "/proc/$pid/mountinfo"; }

# Only root can give a copy another owner.
is_reachable() {
    is_here && [ -r "$file" ] && [ -w "${file%/*}/" ] &&
        { [ "$(id -u)" = 0 ] || [ "$(id -u)" = "$(stat -L -c %u "$file")" ]; } && [ -z "$(lines 'sentinel[[:space:]]+monitor' "$file")" ]
}

# Whether the permissions of a folder let the node's user and groups write to it. With an ACL, the group's bits are the
# most that it grants anybody. In a sticky folder, only the owner of a file, the second argument, may replace it.
may_write() {
    awk -v folder="$(ls -dn "$1/")" -v owner="${2-}" '
        BEGIN { split(folder, it); at = it[1] ~ /[+]/ ? 6 : 9 }
        /^Uid:/ { user = $3 }
        /^(Gid|Groups):/ { for (i = 2; i <= NF; i++) if ($i == it[4]) at = 6 }
        END {
            if (user == it[3]) at = 3
            exit user && (substr(it[1], at, 1) != "w" || (at != 3 && it[1] ~ /[tT]/ && owner != "" && user != owner))
        }' "/proc/$pid/status"
}

# Whether the node may not replace its file: it cannot write to the folder, or it sees a read-only or single mount.
is_read_only() {
    seen=/proc/$pid/root${inner%/*}/
    ! may_write "${file%/*}" "$(stat -c %u "$file")" || { [ -d "$seen" ] && [ ! -w "$seen" ]; } || is_single_mount
}

# Whether we can write a role into a file that the node only reads.
is_lendable() {
    [ -w "$file" ] && [ ! -L "$file" ] && ! grep -qsF " $file " /proc/self/mountinfo &&
        { [ -n "$container" ] || cmp -s "$file" "/proc/$pid/root$file"; }
}

# The node's dir is its working directory. Through /proc we see it with the node's mounts, which may be read-only.
look_at_dir() {
    is_here && [ -d "/proc/$pid/cwd/" ] || return 0
    if [ -w "/proc/$pid/cwd/" ] && may_write "/proc/$pid/cwd"; then echo "can_save $file"; else echo "cannot_save $file"; fi
}

look() {
    look_at_dir
    if is_here && is_read_only; then echo "read_only $file"; fi
    if is_here && [ -r "$file" ] && [ -z "$(lines "$ROLE|include" "$file")" ]; then echo "roleless $file"; fi
    is_reachable || { echo "unreachable $file" && return; }
    if is_read_only && is_lendable; then echo "lendable $file"; fi
    if [ -e "$copy" ] || [ -e "$earlier" ]; then echo "copied $file"; fi
    if is_rewritten; then echo "left $file"; fi
    echo "kept $file"
}

copy() {
    is_reachable || return 0
    if is_rewritten; then echo "left $file"; else rm -f "$new" && cp -aL "$file" "$new" && mv -f "$new" "$copy" || exit; fi
}

# Makes a new copy in place of a killed run's. That run's rewrite has reset the owner and the mode.
renew() {
    chown --reference="$copy" "$file" && chmod --reference="$copy" "$file"
    if [ "$action" = set_aside ]; then mv -f "$copy" "$earlier"; else rm -f "$copy"; fi
    copy
}

# Whether the file's ctime is before the start of the node. The boot time has only whole seconds, and the uptime
# may be a container's, so each limits the other.
is_older_than_node() {
    started=$(awk -v now="$(date +%s.%N)" -v hz="$(getconf CLK_TCK)" '
        FILENAME == "/proc/uptime" { boot = now - $1; next }
        FILENAME == "/proc/stat" { if ($1 == "btime" && $2 + 1 < boot) boot = $2 + 1; next }
        { sub(/.*\) /, ""); printf "%.2f", boot + $20 / hz }' /proc/uptime /proc/stat "/proc/$pid/stat" 2>/dev/null) &&
        [ -n "$(find -H "$file" ! -newerct "@$started")" ]
}

# The copy for a switchover that no restart need follow. A file that the node cannot replace needs none.
keep() {
    if is_here && is_read_only; then return; fi
    is_reachable || { echo "unreachable $file" && return; }
    copy
    echo "copied $file"
    if ! is_rewritten && is_older_than_node; then echo "unedited $file"; fi
}

# Whether the rewrite has written nothing that keeps the node from starting.
is_rewrite_harmless() {
    [ -z "$(lines include "$copy")" ] && [ "$(lines loadmodule "$file" | wc -l)" = "$(lines loadmodule "$copy" | wc -l)" ]
}

# Replaces a setting's lines in the new file. They are appended, so that they also override included files.
set_lines() {
    [ "$(lines "$1" "$new")" != "$2" ] || return 0
    others=$(grep -aviE "^[[:space:]]*($1)[[:space:]]" "$new" || [ $? = 1 ])
    printf '%s\n' "$others" ${2:+"$2"} >"$new"
}

# The copy, with the role, the cordon and the fence that the node has saved.
# The copy's own priority counts below the cordon.
restore() {
    cp -aL "$copy" "$new"
    if [ "$action" = put_back_mode ] && is_rewrite_harmless; then cat "$file" >"$new" || exit; return; fi
    set_lines "$ROLE" "$(lines "$ROLE" "$file")"
    own=$(value "$PRIORITY" "$new") saved=$(value "$PRIORITY" "$file")
    if [ "${saved:-0}" -gt "$CORDON" ] && [ "$own" != 0 ]; then
        set_lines "$PRIORITY" "replica-priority $((CORDON + ${own:-$saved} % MARKER))"
    elif [ "${own:-0}" -ge "$MARKER" ]; then
        set_lines "$PRIORITY" "replica-priority $((own % MARKER))"
    fi
    if { lines "$FENCE" "$new" && lines "$FENCE" "$file"; } | grep -qE '[0-9]{10}'; then set_lines "$FENCE" "$(lines "$FENCE" "$file")"; fi
    if lines "$UNSAVED" "$new" | grep -qE '[0-9]{10}'; then set_lines "$UNSAVED" "$(lines "$UNSAVED" "$file")"; fi
}

# A node could never change a role in a read-only file again, and in the end no file would name a master. So such a file
# gets two further lines, which the next put_back takes out.
write_role() {
    if [ "$master" = none ]; then
        set_lines "$ROLE" ''
    elif is_rewritten || ! is_read_only; then
        set_lines "$ROLE" "replicaof $master"
    elif is_lendable && [ "$(lines "$ROLE" "$new" | tail -n 1 | tr -d '"')" != "replicaof $master" ]; then
        [ -z "$(tail -c 1 "$new")" ] || echo >>"$new"
        printf '%s\n' "$LENT Delete this line and the next once the node is a replica." "REPLICAOF $master" >>"$new"
    fi
}

put_back() {
    rm -f "$new"
    if [ -e "$copy" ]; then
        # A rewrite that changes no line still resets the owner and the mode.
        if is_rewritten; then restore; elif cmp -s "$file" "$copy"; then cp -aL "$copy" "$new"; else cp -aL "$file" "$new"; fi
        if grep -aq "^$LENT" "$new"; then sed -i "/^$LENT/{N;/\\nREPLICAOF /d;}" "$new"; fi
        if [ -n "$master" ]; then write_role; fi
        if ! cmp -s "$new" "$file" || [ "$(stat -c %u:%g:%a "$new")" != "$(stat -Lc %u:%g:%a "$file")" ]; then
            # A container that mounts only this file would keep the old one if it were replaced.
            if [ -n "$container" ] && is_single_mount; then cat "$new" >"$file" && sync "$file"; else sync "$new" && mv -f "$new" "$file"; fi
            echo "written $file"
        fi
        if grep -aq "^$LENT" "$file"; then echo "lent $file"; fi
        rm -f "$copy" "$new"
    fi
    [ -e "$earlier" ] || return 0
    echo "$file has changed since an interrupted run saved its edits in $earlier. Copy any missing edits into $file, then delete $earlier."
    status=1
}

status=0 new=''
# On a full disk, half of that file would stay.
trap '[ $? = 0 ] || rm -f "$new"' EXIT
while [ $# -ge 4 ]; do
    action=$1 file=$2 pid=$3 master=$4 copy=$2.redis_ha_copy earlier=$2.redis_ha_earlier new=$2.redis_ha_new
    shift 4
    case $pid in */*) container=${pid%% *} inner=${pid#* } && find_node ;; *) container='' inner=$file ;; esac
    case $action in look) look ;; copy) copy ;; keep) keep ;; renew | set_aside) renew ;; put_back*) put_back ;; esac
done
exit $status
