#!/bin/sh
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
# The part of redis_ha_look.sh that asks Docker and Podman. The role sends both as one script.
# It prints "container ENGINE/NAME" for each container that runs, and then lines of the form "WORD VALUE".

# Never the whole output of inspect, which has the containers' passwords. The variables are Go's.
# shellcheck disable=SC2016
FORMAT='name {{.Name}}
id {{.ID}}
pid {{.State.Pid}}
network {{.HostConfig.NetworkMode}}
policy {{.HostConfig.RestartPolicy.Name}}
{{if .HostConfig.AutoRemove}}removes yes{{end}}
alias {{.Config.Hostname}}
{{range .NetworkSettings.Networks}}alias {{.IPAddress}}
alias {{.GlobalIPv6Address}}
{{range .Aliases}}alias {{.}}
{{end}}{{end}}{{range $port, $all := .NetworkSettings.Ports}}{{range $all}}published {{$port}} {{.HostPort}} {{.HostIP}}
{{end}}{{end}}{{range .Mounts}}mount {{.Destination}}|{{.Source}}
{{end}}{{range $label, $_ := .Config.Labels}}label {{$label}}
{{end}}'

unit_of_main_process() {
    owner=$(sed -n 's|.*/\([^/]*\)\.service\(/.*\)\{0,1\}$|\1|p' "/proc/$1/cgroup" | head -n 1)
    [ -n "$owner" ] && [ "$(systemctl show -p MainPID -- "$owner.service")" = "MainPID=$1" ] && echo "$owner"
}

# A unit owns a container if its main process is that container's conmon, or the command that runs the container.
# So podman-restart.service, which only holds the conmons of many, owns none.
owner_of() {
    parent=$(awk '/^PPid:/ { print $2 }' "/proc/$2/status")
    grep -q conmon "/proc/$parent/comm" && unit_of_main_process "$parent" && return
    grep -lxE 'docker|podman' /proc/[0-9]*/comm | cut -d/ -f3 | while read -r client; do
        tr '\0' ' ' <"/proc/$client/cmdline" | grep -qE " (run .*--name[= ]|start( .*)? )$1 " && unit_of_main_process "$client"
    done | head -n 1
}

ask_owner_unit() {
    [ -n "$1" ] || return 0
    echo "owner $1"
    systemctl list-dependencies --reverse --all --plain -- "$1" | awk 'NR > 1 && $NF ~ /\.service$/ { print $NF }' | sort -u | while read -r unit; do
        if systemctl is-active --quiet -- "$unit"; then echo "dependent ${unit%.service}"; fi
    done
}

# The ports on which a process listens. Without root, only its title shows one.
ports_of() {
    tr '\0' '\n' <"/proc/$1/cmdline" | awk 'NR == 1 { print $0 " " }' | sed -n 's/^[^ ]* [^ ]*:\([0-9]*\) .*/\1/p'
    { find "/proc/$1/fd" -lname 'socket:*' -exec readlink {} + | tr -dc '0-9\n'; cat "/proc/$1/net/tcp" "/proc/$1/net/tcp6"; } |
        awk 'NF == 1 { own[$1] } $4 == "0A" && $10 in own { sub(/.*:/, "", $2); print $2 }' | while read -r port; do printf '%d\n' "0x$port"; done
}

# The processes below a container's first one, without the children of its servers. That leaves out health checks too.
ask_processes() {
    grep -E '^(Name|PPid|NSpid):' /proc/[0-9]*/status | awk -F '[/:\t ]+' -v first="$1" '
        $5 == "Name" { name[$3] = $6 } $5 == "PPid" { parent[$3] = $6 } $5 == "NSpid" { inner[$3] = $NF }
        function is_server(pid) { return name[pid] ~ /^(redis|valkey)-(server|sentinel)/ }
        END {
            for (pid in name) {
                for (up = pid; up != first && up in parent && !is_server(parent[up]); up = parent[up]) continue
                if (up == first) print is_server(pid) ? "server " pid " " inner[pid] : "other " name[pid]
            }
        }' | while read -r word pid inner; do
        if [ "$word" = server ]; then echo "server $pid $inner $(ports_of "$pid" | sort -u | tr '\n' ' ')"; else echo "other $pid"; fi
    done
}

ask_engine() {
    # Ids have no spaces.
    # shellcheck disable=SC2046
    set -- "$1" $(timeout 20 "$1" ps -q)
    engine=$1
    shift
    [ $# = 0 ] || timeout 20 "$engine" container inspect --format "$FORMAT" "$@" | while read -r word value; do
        case $word in
            name) name=${value#/} && echo "container $engine/$name" ;;
            id | network | policy | removes | alias | published) echo "$word $value" ;;
            mount) echo "mount ${value%%|*}|$(readlink -f "${value#*|}")" ;;
            label) case $value in com.docker.swarm.service.id) echo "manager Swarm" ;; io.kubernetes.pod.name) echo "manager Kubernetes" ;; esac ;;
            pid) echo "pid $value" && ask_processes "$value" && ask_owner_unit "$(owner_of "$name" "$value")" ;;
        esac
    done
}

ask_containers() {
    # The control group shows what runs a server that the engines do not list.
    grep -lE '^(redis|valkey)-(server|sentinel)' /proc/[0-9]*/comm | sed 's/comm$/cgroup/' | xargs cat /dev/null |
        sed -nE 's/.*kubepods.*/elsewhere Kubernetes/p; s/.*user.*libpod.*/elsewhere rootless Podman/p; s/.*user@.*docker.*/elsewhere rootless Docker/p' | sort -u
    found=$(ask_engine podman; docker --version | grep -qi podman || ask_engine docker)
    for owner in $(printf '%s\n' "$found" | awk '$1 == "container" { has_server = 0 } $1 == "server" { has_server = 1 } $1 == "owner" && has_server { print $2 }'); do
        ask_service "$owner"
    done
    printf '%s\n' "$found"
} 2>/dev/null
