// SPDX-FileCopyrightText: The redis_ha.sentinel authors
// SPDX-License-Identifier: GPL-3.0-or-later

// A worker of BullMQ. Its argument is the name of the queue.
'use strict';

const fs = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');
const { Worker } = require('bullmq');

const queue = process.argv[2];
const { LAB_SENTINELS, LAB_MASTER_NAME, LAB_RECORDS } = process.env;
const sentinels = LAB_SENTINELS.split(',').map((it) => ({ host: it.split(':')[0], port: Number(it.split(':')[1]) }));

async function run({ data }) {
  fs.appendFileSync(LAB_RECORDS, `${queue}\t0\t${Date.now()}\t${Date.now()}\tgot\t${data.element}\n`);
  await sleep(data.takesMs);
}

// BullMQ's manual demands a listener for errors.
new Worker(queue, run, { connection: { sentinels, name: LAB_MASTER_NAME } }).on('error', console.error);
