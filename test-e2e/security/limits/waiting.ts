/** Clients that make the node keep data for them: waiting fetches, and responses that are not read. */

import { ApiKey } from '@ottla/kafka-protocol';
import { expect } from 'vitest';
import { createTopics, fetchRequest, frameOf, produceRequest } from '../../support/raw-client.ts';
import { sleep } from '../../support/wait.ts';
import { batchOf } from '../hostile/batches.ts';
import { closeAll, openMany } from '../hostile/stage.ts';
import type { Load } from './load.ts';

/** Fewer than the connections that the node accepts with 1,024 open files. */
const waitingClients = 200;
const fetchesEach = 550;
const slowClients = 20;
const largeBatchBytes = 3_900_000;
const largeBatches = 10;

/** 110,000 fetches that wait for records of one partition. */
export const waitingFetches: Load = {
  name: `${waitingClients * fetchesEach} fetches keep waiting`,
  prepare: async ({ admin }) => {
    await createTopics(admin, ['silent']);
    const frames = Array.from({ length: fetchesEach }, (_, index) =>
      frameOf({ key: ApiKey.Fetch, version: 12, correlationId: index }, fetchRequest('silent', 1_000_000, 120_000)),
    );
    const bytes = Buffer.concat(frames);
    return async (stage) => {
      const clients = await openMany(waitingClients, stage.node.ports.kafka);
      for (const { socket } of clients) socket.write(bytes);
      await sleep(5000);
      const responded = clients.filter(({ socket }) => socket.bytesRead > 0).length;
      const closed = clients.filter(({ isClosed }) => isClosed).length;
      expect.soft({ responded, closed }, 'the clients with waiting fetches').toEqual({ responded: 0, closed: 0 });
      await closeAll(clients);
    };
  },
};

/** Clients that request large batches and read nothing. */
export const slowReaders: Load = {
  name: `responses wait for ${slowClients} readers of large batches that take nothing`,
  prepare: async ({ admin }) => {
    await createTopics(admin, ['heavy']);
    const batch = batchOf(largeBatchBytes);
    for (let index = 0; index < largeBatches; index += 1)
      await admin.send(ApiKey.Produce, 9, produceRequest('heavy', batch));
    return async (stage) => {
      const clients = await openMany(slowClients, stage.node.ports.kafka);
      for (const client of clients) {
        client.socket.pause();
        for (let request = 0; request < 5; request += 1)
          client.send(ApiKey.Fetch, 12, fetchRequest('heavy', 50 << 20)).catch(() => undefined);
      }
      await sleep(5000);
      const heldBytes = (await stage.metric('ottla_response_memory_bytes')) ?? 0;
      console.log(`  ${(heldBytes / 1_048_576).toFixed(0)} MiB of responses wait for them`);
      expect.soft(heldBytes, 'the bytes of responses that wait').toBeGreaterThanOrEqual(largeBatchBytes);
      await closeAll(clients);
    };
  },
};
