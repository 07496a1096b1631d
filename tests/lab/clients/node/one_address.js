// SPDX-FileCopyrightText: The redis_ha.sentinel authors
// SPDX-License-Identifier: GPL-3.0-or-later

// ioredis at its defaults, with one address and no Sentinel: HOST:PORT PAUSE_MS. It increments the key `visits`.
'use strict';

const Redis = require('ioredis');

const [address, pauseMs] = process.argv.slice(2);
const ignore = () => {};
const client = new Redis(`redis://${address}`).on('error', ignore);
setInterval(() => client.incr('visits').catch(ignore), Number(pauseMs));
