#!/bin/sh
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# Tells why servers have not come back: how their units stand, and what they have logged. It changes nothing.
#     sh -s -- AGE_S [PORT UNIT FILE]... <redis_ha_why.sh
# Only the last AGE_S seconds count. UNIT may be a container, as ENGINE/NAME. It and FILE, the server's
# configuration, may be empty.
# It prints "server PORT" for each, and then lines of the form "WORD VALUE".
export LC_ALL=C
since=$(($(date +%s) - $1))
shift

# The lines of an ordinary start or stop, which explain nothing.
ROUTINE='^(Starting|Started|Stopping|Stopped|Failed to start) |Deactivated successfully|Succeeded|Consumed|Scheduled restart'
ROUTINE="$ROUTINE|repeated too quickly|Failed with result|FATAL CONFIG FILE ERROR|^[-+ _.|(\`]|^[0-9a-f]*$|^[0-9-]* [0-9:.]* .* (container|image) "
ROUTINE="$ROUTINE|oO0Oo|version=|Configuration loaded|Server initialized|[Ss]upervis(ed|ion) |requested shutdown|ready to exit|Sentinel ID is"
ROUTINE="$ROUTINE|WARNING.*(overcommit|Transparent|TCP backlog|authentication)|Connection with .* lost|signal-handler|Warning: no config"
ROUTINE="$ROUTINE|CONFIG REWRITE executed with success|modifier in the user description"
# The first word of a bad line may be a password. It is shown only if it is in DIRECTIVES, or begins with one of FAMILIES.
DIRECTIVES='aclfile|appenddirname|appendfilename|appendfsync|appendonly|bind|daemonize|databases|dbfilename|dir|hz|include|loadmodule'
DIRECTIVES="$DIRECTIVES|logfile|loglevel|masterauth|masteruser|maxclients|maxmemory|pidfile|port|primaryauth|replicaof|requirepass|save"
DIRECTIVES="$DIRECTIVES|sentinel|slaveof|supervised|timeout|unixsocket|user|protected-mode|rename-command|notify-keyspace-events"
FAMILIES='active|aof|auto-aof|client|cluster|hash|io|latency|lazyfree|list|maxmemory|min|rdb|repl|replica|set|slave|slowlog|tcp|tls|zset'
# systemd repeats a word of a unit that it cannot use, without quotes. So only these beginnings of its complaints are shown.
COMPLAINTS='Failed to (resolve (unit )?specifiers|parse)|Unknown (key|section|lvalue)|Unbalanced quoting|Invalid (syntax|environment assignment)'
COMPLAINTS="$COMPLAINTS|Ignoring unknown escape sequences|Missing '='|Assignment outside of section|Neither a valid executable name nor an absolute path"

# The warnings and errors among a server's lines. Other lines count only outside a log file, where they are from its
# start or from systemd. A crash report has the clients' commands, so only its headline is kept.
relevant() {
    awk -v is_file="$1" -v since="$(date -d "@$since" +%Y%m%d%H:%M:%S)" -v routine="$ROUTINE" '
        /BUG REPORT START/ { in_report = 1 }
        /BUG REPORT END|oO0Oo/ { in_report = 0 }
        in_report && !/crashed by signal|Guru Meditation|==> .* is not true/ { next }
        /^[0-9]+:[MSCX] [0-9]+ [A-Z][a-z][a-z] [0-9]+ [0-9:.]+ . / {
            month = (index("JanFebMarAprMayJunJulAugSepOctNovDec", $3) + 2) / 3
            if (sprintf("%s%02d%02d%s", $4, month, $2, $5) < since && is_file) next
            if ($6 != "#" && !/[Ee]rror|[Uu]nable to|ERR|NOAUTH|WRONGPASS/) next
            sub(/^[^ ]* [^ ]* [^ ]* [^ ]* [^ ]* . /, "")
            if ($0 !~ routine) print
            next
        }
        !is_file && $0 !~ routine { sub(/^[^ ]*\.service: /, ""); print }'
}

# This happens here, because Ansible shows a script's output with -vvv. Redis repeats a bad line of its configuration,
# and quotes a bad ACL rule. A wrapper may echo its command.
without_secrets() {
    sed -E -e "/^>>> /{s/^>>> '(($DIRECTIVES)[ ']|(($FAMILIES)-[a-z-]+) ).*/that line sets \\2\\3/; t" -e 'd;}' \
        -e "s/^(\\/[^ :]*\\.(service|conf):[0-9]+):( ($COMPLAINTS))?.*/\\1:\\3 (hidden)/; t" \
        -e 's/(evaluates to an empty string):.*/\1/' \
        -e "/[Uu]ser|ACL/!s/'(\\/[A-Za-z0-9_.\\/@-]*|yes|no)'/\\1/g" \
        -e "s/(^|[^A-Za-z])['\"].*['\"]/\\1(hidden)/; s/(^|[^A-Za-z])['\"].*/\\1(hidden)/" \
        -e 's/(requirepass|masterauth|primaryauth|-pass|--user| -a)[ =].*/\1 (hidden)/' \
        -e 's/((PASS|AUTH|KEY|SECRET|TOKEN)[A-Z_]*)=.*/\1 (hidden)/' \
        -e 's/[0-9a-fA-F]{64}/(hidden)/g; s|://[^/ ]*@|://(hidden)@|'
}

# A unit that is restarted again and again repeats itself.
last_distinct() { awk '{ at[$0] = NR; line[NR] = $0 } END { for (n = 1; n <= NR; n++) if (at[line[n]] == n) print line[n] }' | tail -n 6; }

# The last value of a directive in a file and in those that it includes.
setting() {
    for part in $(awk 'tolower($1) == "include" { gsub(/["\r]/, ""); print $2 }' "$file") "$file"; do cat "$part" && echo; done |
        awk -v name="$1" 'tolower($1) == name { sub(/^[ \t]*[^ \t]*[ \t]*/, ""); gsub(/["\r\047]|[ \t]*$/, ""); last = $0 } END { print last }'
}

logged_by_container() {
    "$engine" logs --since "$since" --tail 300 "$name" 2>&1 | relevant ''
    if [ -n "$file" ] && log=$(setting logfile) && [ -n "$log" ]; then
        case $log in /*) ;; *) log=$(setting dir)/$log ;; esac
        "$engine" cp "$name:$log" - | tar -xO | tail -n 300 | relevant yes
    fi
}

# In the words of systemd. An engine whose policy restarts a container says that it is restarting.
ask_container() {
    "$engine" container inspect --format '{{.State.Status}} {{.State.ExitCode}} {{.State.OOMKilled}}' "$name" | {
        read -r status code was_killed || return 0
        case $status/$code in running/*) state=active ;; restarting/*) state=active/auto-restart ;; */0) state=inactive ;; *) state=failed ;; esac
        echo "state $state"
        if [ "$was_killed" = true ]; then echo "result out of memory"; elif [ "$code" != 0 ]; then echo "result exit status $code"; fi
    }
}

logged() {
    [ -z "$name" ] || { logged_by_container; return; }
    [ -z "$unit" ] || journalctl -q --no-pager -o cat -n 300 --since "@$since" -u "$unit.service" | relevant ''
    if [ -n "$file" ] && log=$(setting logfile) && [ -n "$log" ]; then
        (cd "$(setting dir)" || cd / || exit; [ -f "$log" ] && tail -n 300 -- "$log") | relevant yes
    fi
}

property() { printf '%s\n' "$properties" | sed -n "s/^$1=//p"; }

ask_unit() {
    properties=$(systemctl show -p ActiveState,SubState,Result,Job,ConditionResult,ConditionTimestampMonotonic -- "$unit") || return 0
    echo "state $(property ActiveState)/$(property SubState)"
    echo "result $(property Result)"
    [ -z "$(property Job)" ] || echo "job yes"
    # A condition that was never checked has no time.
    if [ "$(property ConditionResult)" = no ] && [ "$(property ConditionTimestampMonotonic)" != 0 ]; then echo "skipped yes"; fi
}

while [ $# -ge 3 ]; do
    port=$1 unit=$2 file=$3
    shift 3
    echo "server $port"
    [ -r "$file" ] || file=
    case $unit in */*) engine=${unit%%/*} name=${unit#*/} && ask_container ;; *) name= && [ -n "$unit" ] && ask_unit ;; esac
    if grep -qsE "^ *[0-9]+: [0-9A-F]+:$(printf %04X "$port") [0:]+ 0A " /proc/net/tcp /proc/net/tcp6; then echo "listens yes"; fi
    if [ -n "$file" ] && [ -n "$(setting requirepass)" ] && users=$(setting aclfile) && [ -r "$users" ]; then
        grep -qE '^user default .*[>#]' "$users" || echo "loses_password yes"
    fi
    logged | without_secrets | cut -c 1-300 | last_distinct | while IFS= read -r line; do printf 'said %s\n' "$line"; done
done 2>/dev/null
