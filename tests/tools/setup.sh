#!/usr/bin/env bash
# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# setup.sh run|quick|matrix|test|dev: makes the private environment of this checkout under .cache/, or brings it up to date.
#
#   .cache/venv                                              Python environment: the file of that name in requirements/
#   .cache/collections/ansible_collections/redis_ha/sentinel symlink to the checkout, so that Ansible finds the collection
#
# quick and test use pip alone. As root, the others install the Debian package of venv if it is missing, and dev also the tools of the tests.
# Apart from that, test is the same as dev.
# It prints nothing if everything is in place. PYTHON=/path/to/python chooses the interpreter of a new environment.
set -euo pipefail

purpose=${1:?usage: setup.sh run|quick|matrix|test|dev}
requirement_set=${purpose/#test/dev}
root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../.." && pwd -P)
cache=$root/.cache
venv=$cache/venv
log=$cache/setup.log
export PIP_CACHE_DIR=$cache/pip

die() {
  printf 'setup: %s\n' "$*" >&2
  exit 1
}

# Runs a command with its output in the log; shows the whole log if it fails.
logged() {
  printf '+ %s\n' "$*" >>"$log"
  if ! "$@" >>"$log" 2>&1 </dev/null; then
    cat -- "$log" >&2
    die "failed: $*"
  fi
}

usable_python() {
  "$1" -c 'import sys; sys.exit(sys.version_info[:2] != (3, 15))' 2>/dev/null
}

can_install() {
  [ "$purpose" != quick ] && [ "$purpose" != test ] && [ "$(id -u)" -eq 0 ] && command -v apt-get >/dev/null
}

find_python() {
  local candidate
  for candidate in ${PYTHON:+"$PYTHON"} python3.15 python3; do
    if usable_python "$candidate"; then
      # The result is the interpreter itself, not a wrapper that picks one by environment variables.
      "$candidate" -c 'import os, sys; print(os.path.realpath(sys.executable))'
      return
    fi
  done
  die 'needs Python 3.15 (PYTHON=/path/to/python chooses one)'
}

# Installs Debian packages, for what PyPI does not have.
install_packages() {
  command -v apt-get >/dev/null || die "needs $*, and there is no apt-get to install them"
  can_install || die "first run: sudo apt-get install $*"
  echo "setup: installing the Debian packages $*"
  export DEBIAN_FRONTEND=noninteractive
  logged apt-get -o DPkg::Lock::Timeout=120 update
  logged apt-get -o DPkg::Lock::Timeout=120 install -y --no-install-recommends "$@"
}

# Says what is skipped. In CI nothing may be skipped, so the set-up fails there.
skip() {
  [ "${CI:-}" != true ] || die "$*"
  printf 'setup: skipped: %s\n' "$*" >&2
}

# install_or_skip WHAT PACKAGE...: installs the packages, or says that WHAT is skipped and which command would install them.
install_or_skip() {
  local what=$1
  shift
  if can_install && (install_packages "$@"); then
    return
  fi
  skip "$what; to include it, run: sudo apt-get install $*"
}

# Debian starts the service of each package that it installs. That is prevented here: the tests start their own engine, and the machine's owner may
# want none.
install_engine() {
  local policy=/usr/sbin/policy-rc.d
  if [ "$(id -u)" -eq 0 ] && [ ! -e "$policy" ]; then
    printf '#!/bin/sh\nexit 101\n' >"$policy"
    chmod +x "$policy"
    trap 'rm -f /usr/sbin/policy-rc.d' EXIT
  fi
  local what='the Molecule scenarios, which run in containers'
  install_or_skip "$what" docker.io iproute2 iptables mmdebstrap
  # From Debian 13 on, the client is in a separate package, which docker.io only recommends.
  if can_install && ! command -v docker >/dev/null; then
    install_or_skip "$what" docker-cli
  fi
}

# A venv gets pip only with ensurepip, which Debian keeps in a separate package.
ensure_venv_module() {
  local python=$1
  "$python" -c 'import ensurepip, venv' 2>/dev/null && return
  install_packages python3.15-venv
}

# Some tests need more than Python: Node.js for its Redis clients, a browser to look at the report, Docker for hosts in containers, and
# mmdebstrap for the image of the hosts with systemd.
ensure_test_tools() {
  local browser=() node=() log=$cache/setup-tools.log
  : >"$log"
  command -v npm >/dev/null || node+=(nodejs npm)
  command -v chromium-headless-shell chromium >/dev/null || browser+=(chromium-headless-shell fonts-dejavu-core fonts-liberation)
  # Playwright controls the browser with its own Node.js, which needs this library.
  grep -q libatomic.so.1 <(PATH=$PATH:/sbin:/usr/sbin ldconfig -p) || browser+=(libatomic1)
  [ "${#node[@]}" -eq 0 ] || install_or_skip 'tests with clients of Node.js' "${node[@]}"
  [ "${#browser[@]}" -eq 0 ] || install_or_skip 'tests that look at reports in a browser' "${browser[@]}"
  command -v ssh >/dev/null || install_or_skip 'the tests that log in with SSH' openssh-client
  # The real hosts need root, so other users have no use for these.
  if [ "$(id -u)" -eq 0 ] && ! { command -v mmdebstrap && command -v ip; } >/dev/null; then
    install_or_skip 'the tests on real hosts' iproute2 mmdebstrap
  fi
  if ! docker version >/dev/null 2>&1 && ! { command -v dockerd && command -v docker && command -v mmdebstrap && command -v ip; } >/dev/null; then
    install_engine
  fi
  if ! docker compose version >/dev/null 2>&1 && ! command -v docker-compose >/dev/null; then
    install_or_skip 'the test of examples/compose' docker-compose
  fi
}

# The tests need only the Docker and AWX collections from the package `ansible`. Installing all of its hundred collections would slow down every tool.
# Its newest version has no AWX collection.
ensure_collections() {
  local python=$1 there=$cache/collections/ansible_collections missing=() name work
  for name in awx/awx community/docker community/library_inventory_filtering_v1; do
    [ -e "$there/$name/MANIFEST.json" ] || missing+=("$name")
  done
  [ "${#missing[@]}" -gt 0 ] || return 0
  work=$(mktemp -d -- "$cache/ansible-XXXXXX")
  logged "$python" -m pip download --disable-pip-version-check --no-input --progress-bar off --no-deps --dest "$work" 'ansible==12.3.0'
  logged "$python" -c 'import pathlib, sys, zipfile
folder, *wanted = sys.argv[1:]
beginnings = tuple(f"ansible_collections/{name}/" for name in wanted)
with zipfile.ZipFile(next(pathlib.Path(folder).glob("ansible-*.whl"))) as wheel:
    wheel.extractall(folder, [name for name in wheel.namelist() if name.startswith(beginnings)])
' "$work" "${missing[@]}"
  for name in "${missing[@]}"; do
    mkdir -p -- "$there/${name%/*}"
    rm -rf -- "${there:?}/$name"
    mv -- "$work/ansible_collections/$name" "$there/$name"
  done
  rm -rf -- "$work"
}

# A hash of what an environment is made from. The environment is stale when the requirements change, or when the checkout moves, because its scripts
# name their interpreter by full path.
fingerprint() {
  { printf '%s\n' "$root" && cat -- "$@"; } | sha256sum | cut -d ' ' -f 1
}

# dev includes every other set.
is_up_to_date() {
  grep -qsxF -- "$wanted" "$stamp" "$venv/.made-from-dev" && "$venv/bin/python" -c '' 2>/dev/null
}

ensure_venv() {
  local python
  if [ "$(cat -- "$venv/.made-at" 2>/dev/null)" != "$root" ] || ! usable_python "$venv/bin/python"; then
    python=$(find_python)
    ensure_venv_module "$python"
    logged "$python" -m venv --clear "$venv"
    printf '%s\n' "$root" >"$venv/.made-at"
  fi
}

ensure_requirements() {
  ! is_up_to_date || return 0
  # Python compiles what is loaded when it is loaded first. pip would compile everything, and most of it is never used.
  logged "$venv/bin/python" -m pip install --disable-pip-version-check --no-input --no-compile --progress-bar off \
    -r "$root/requirements/$requirement_set.txt" -c "$root/requirements/constraints.txt"
  printf '%s\n' "$wanted" >"$stamp"
}

wanted=$(fingerprint "$root"/requirements/*.txt)
stamp=$venv/.made-from-$requirement_set
collection=$cache/collections/ansible_collections/redis_ha/sentinel

mkdir -p -- "$(dirname -- "$collection")"
# If two set-ups run in one checkout, the second one waits.
if command -v flock >/dev/null; then
  exec 9>"$cache/setup.lock"
  flock 9
fi
: >"$log"

[ -e "$collection/galaxy.yml" ] || ln -sfn ../../../.. "$collection"
if ! is_up_to_date; then
  echo "setup: installing requirements/$requirement_set.txt into .cache/venv"
  ensure_venv
fi
if [ "$requirement_set" != dev ]; then
  ensure_requirements
  exit 0
fi
if [ "$purpose" = test ]; then
  ensure_requirements
  ensure_collections "$venv/bin/python"
  exit 0
fi
# apt and pip keep one core busy each, so they run in parallel. Neither outlives this script, even if the other fails.
ensure_test_tools &
tools=$!
trap wait EXIT
ensure_requirements
ensure_collections "$venv/bin/python"
wait "$tools"
