# SPDX-FileCopyrightText: The redis_ha.sentinel authors
# SPDX-License-Identifier: GPL-3.0-or-later

# A host with a server and a Sentinel of one version, as a Debian user has it. images.yml has the arguments of each image.
ARG SUITE=bookworm
FROM debian:${SUITE}-slim

ENV DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8
# The lists of packages stay for the next step, and apt keeps what it has read from them. To read them again takes seconds each time.
RUN echo 'Dir::Cache::pkgcache "pkgcache.bin";' >/etc/apt/apt.conf.d/zz-keep-cache \
    && apt-get -q update \
    && apt-get -q install -y --no-install-recommends iproute2 iptables procps python3 python3-redis

# The packages of the suite that contain the server. It is empty if the server comes from the folder programs alone.
ARG PACKAGES=""
RUN if [ -n "$PACKAGES" ]; then \
        apt-get -q update \
        && apt-get -q install -y --no-install-recommends $PACKAGES; \
    fi
COPY programs/ /usr/local/bin/

# Every image has the same names, folders and user, whoever packaged the server.
RUN for tool in server cli; do \
        [ -e "/usr/bin/redis-$tool" ] || [ -e "/usr/local/bin/redis-$tool" ] \
        || ln -s "/usr/bin/valkey-$tool" "/usr/local/bin/redis-$tool"; \
    done \
    && { id redis >/dev/null 2>&1 || useradd --system --home-dir /var/lib/redis --shell /usr/sbin/nologin redis; } \
    && rm -rf /etc/redis \
    && install -d -o redis -g redis /etc/redis /run/redis /var/lib/redis /var/log/redis

CMD ["sleep", "infinity"]
