#!/bin/sh
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Preserves pending edits in the nodes' redis.conf across a CONFIG REWRITE, which would restore the running values.
#     redis_ha_pending_edits.sh look|copy|put_back|set_role|keep|put_back_edits|put_back_mode [FILE PID MASTER]...
# FILE and PID are as the node reports them. For a node in a container, FILE is the mount's source on the host, and PID is
# "ENGINE/NAME PATH", with the path that the node reports. MASTER is "HOST PORT",
# or empty for the role that the node has saved.
# The script never prints a value from a file. It is a shell script because the host may have no Python.
set -eu
umask 077
export LC_ALL=C

ROLE='replicaof|slaveof' PRIORITY='(replica|slave)-priority' FENCE='min-(replicas|slaves)-(to-write|max-lag)'
UNSAVED=cluster-migration-barrier # Flags a cordon. See module_utils/_cordon/plan.py.
CORDON=2000000000 MARKER=1000000000 # See module_utils/_state/markers.py.
REPEATABLE='save|user|include|loadmodule|rename-command|client-output-buffer-limit'
MOVE_S=30
LENT='# redis_ha: the role for one restart.'

lines() { grep -aiE "^[[:space:]]*($1)[[:space:]]" "$2" || [ $? = 1 ]; }
value() { lines "$1" "$2" | tr -d "\r\"'" | awk '{ last = $2 } END { print last }'; }
# Every rewrite writes this line, with its quotes.
is_rewritten() { [ -e "$copy" ] && ! cmp -s "$file" "$copy" && grep -aq '^dir "' "$file"; }
# An edit and a rewrite look the same in a file. So after a killed run, a change counts as the switchover's rewrite
# only if it was made within MOVE_S of the copy, and not by an earlier task of this run, which began RUN_AGE_S ago.
is_changed_soon() { is_rewritten && [ $(($(date -r "$file" +%s) - $(stat -c %Z "$copy"))) -le "$MOVE_S" ]; }
is_of_this_run() { [ -n "$(find -H "$2" "-newer$1t" "${RUN_AGE_S:-0} seconds ago")" ]; }
is_copy_current() { is_changed_soon && { is_of_this_run c "$copy" || ! is_of_this_run m "$file"; }; }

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

# The settings on standard input in one spelling, without those that a move or a cordon changes.
settings() {
    tr -d "\r\"'" | grep -aviE "^[[:space:]]*(#|$|($ROLE) |$PRIORITY 100$|($PRIORITY|$FENCE) [0-9]{10})" | awk '{
        $1 = tolower($1); gsub(/slave/, "replica"); sub(/-ziplist-/, "-listpack-")
        for (i = 2; i <= NF; i++) if ((size = tolower($i)) ~ /^[0-9]+[kmg]b$/)
            $i = sprintf("%.0f", size * 1024 ^ index("kmg", substr(size, length(size) - 1, 1)))
        print }'
}

# The settings of all files that this one includes. The second argument grows with the depth, and so ends a circle.
included() (
    cd "/proc/$pid/cwd" 2>/dev/null || cd "${file%/*}/"
    for path in $(lines include "$1" | tr -d "\r\"'" | awk '{ print $2 }'); do
        case $path in /*) path=${container:+/proc/$pid/root}$path ;; esac
        [ ! -f "$path" ] || [ "${2-}" = ........ ] || { settings <"$path" && included "$path" "${2-}."; }
    done
)

# The names of the included settings for which a rewrite has added another value to this file, where it wins.
overridden() {
    { sed -n '/^# Generated by CONFIG REWRITE/,$p' "$1" | settings && echo && included "$1"; } | awk '
        !NF { is_included = 1 } is_included { last[$1] = $0; next } $1 == "include" { split("", names); next } { names[$1]; saved[$0] }
        END { for (name in last) if (name in names && !(last[name] in saved)) print name }' | sort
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
    if is_copy_current; then kept=$copy; else kept=$file; fi
    echo "kept $({ settings <"$kept" && included "$kept"; } | cksum | cut -d' ' -f1) $file"
    for name in $(overridden "$kept"); do echo "overridden $name $file"; done
}

# Whether the file lacks a setting of the copy. Of several lines for most settings, only the last one counts.
# A unit's command line overrides daemonize and supervised, so a rewrite changes these although nobody has edited them.
lacks_a_setting() {
    settings <"$file" >"$new"
    settings <"$copy" | grep -avE '^(daemonize|supervised) ' |
        awk -v many="^($REPEATABLE)$" '{ last[$1 ~ many ? $0 : $1] = $0 } END { for (it in last) print last[it] }' |
        grep -qavxFf "$new" || [ "$(overridden "$file")" != "$(overridden "$copy")" ]
}

# The copy of a killed run is set aside if the file was changed later, and lacks one of its settings.
copy() {
    if ! is_reachable || is_copy_current; then return; fi
    # The killed run's rewrite has reset these.
    if is_changed_soon; then chown --reference="$copy" "$file" && chmod --reference="$copy" "$file"; fi
    if is_rewritten && lacks_a_setting; then mv -f "$copy" "$earlier"; fi
    rm -f "$new" && cp -aL "$file" "$new"
    mv -f "$new" "$copy"
}

# Whether a file's time, m or c, is before the start of the node. The boot time has only whole seconds, and the uptime
# may be a container's, so each limits the other.
is_older_than_node() {
    started=$(awk -v now="$(date +%s.%N)" -v hz="$(getconf CLK_TCK)" '
        FILENAME == "/proc/uptime" { boot = now - $1; next }
        FILENAME == "/proc/stat" { if ($1 == "btime" && $2 + 1 < boot) boot = $2 + 1; next }
        { sub(/.*\) /, ""); printf "%.2f", boot + $20 / hz }' /proc/uptime /proc/stat "/proc/$pid/stat" 2>/dev/null) &&
        [ -n "$(find -H "$2" ! "-newer$1t" "@$started")" ]
}

# The copy for a switchover that no restart need follow. A file that the node cannot replace needs none.
keep() {
    if is_here && is_read_only; then return; fi
    is_reachable || { echo "unreachable $file" && return; }
    copy
    echo "copied $file"
    if is_older_than_node c "$file"; then echo "unedited $file"; fi
}

# Whether the rewrite has erased no edit, and has written nothing that keeps the node from starting. If only the copy's
# mtime is old, chmod or cp -p has touched the file, and its content tells which.
is_rewrite_harmless() {
    [ -z "$(lines include "$copy")" ] && [ "$(lines loadmodule "$file" | wc -l)" = "$(lines loadmodule "$copy" | wc -l)" ] &&
        case $action in put_back_mode) ;; put_back_edits) is_older_than_node m "$copy" && ! lacks_a_setting ;; *) false ;; esac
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
    if is_rewrite_harmless; then cp -aL "$copy" "$new" && cat "$file" >"$new" && return; fi
    cp -aL "$copy" "$new"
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
    if is_rewritten || ! is_read_only; then
        set_lines "$ROLE" "replicaof $master"
    elif is_lendable && [ "$(lines "$ROLE" "$new" | tail -n 1)" != "replicaof $master" ]; then
        [ -z "$(tail -c 1 "$new")" ] || echo >>"$new"
        printf '%s\n' "$LENT Delete this line and the next once the node is a replica." "REPLICAOF $master" >>"$new"
    fi
}

put_back() {
    rm -f "$new"
    if [ -e "$copy" ]; then
        if is_rewritten; then restore; else cp -aL "$file" "$new"; fi
        # A rewrite that changes no line still resets the owner and the mode.
        case $action in put_back_*) if cmp -s "$file" "$copy"; then cp -aL "$copy" "$new"; fi ;; esac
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

action=$1 status=0
shift
while [ $# -ge 3 ]; do
    file=$1 pid=$2 master=$3 copy=$1.redis_ha_copy earlier=$1.redis_ha_earlier new=$1.redis_ha_new
    shift 3
    case $pid in */*) container=${pid%% *} inner=${pid#* } && find_node ;; *) container='' inner=$file ;; esac
    case $action in look) look ;; copy) copy ;; keep) keep ;; put_back*) put_back ;; set_role) copy; put_back ;; esac
done
exit $status
