# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# Stands in for the base image of awx/execution-environment.yml where no registry has that. It has the two programs that the build calls by name.
# It is a Debian: it does not show that the names of the RPM packages are right.
FROM debian:trixie-slim
RUN apt-get -q update && apt-get -q install -y --no-install-recommends python3-pip python3-venv lsb-release
COPY ca-certificates.crt /etc/pip-certificates.crt
ENV PIP_CERT=/etc/pip-certificates.crt LC_ALL=C.UTF-8
# Debian's Python has pip already, and refuses ensurepip.
RUN printf '%s\n' '#!/bin/sh' '[ "$2" = ensurepip ] || exec python3 "$@"' >/usr/bin/python3.12 \
    && printf '%s\n' '#!/bin/sh' 'case "$*" in *git-core*) exec apt-get -q install -y --no-install-recommends git ;; esac' >/usr/bin/dnf \
    && chmod +x /usr/bin/python3.12 /usr/bin/dnf
