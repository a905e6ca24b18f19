/** A new client that reads every partition of every topic from the beginning to its end. */
import { ErrorCode, messageOf, wait } from '@ottla/base';
import { partitionKey } from '../history/history.ts';
import type { PartitionKey } from '../history/operations.ts';
import type { Catalog } from './catalog.ts';
import { ClusterClient } from './cluster-client.ts';
import { metadataCall } from './kafka-calls.ts';
import { Reader } from './reader.ts';
import type { Context } from './surroundings.ts';

const idlePauseMs = 100;

const form = {
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes: 100_000,
  partitionMaxBytes: 50_000,
  isolationLevel: 0,
  version: 12,
} as const;

/** Resolves when everything was read. Retries without a limit; the caller limits the time. */
export async function readEverything(context: Context, finalRead: number): Promise<void> {
  const name = `final-${finalRead}`;
  const client = new ClusterClient(name, context);
  const reader = new Reader({ name, client, context, finalRead });
  for (let isDone = false; !isDone;) {
    let records = 0;
    try {
      if (reader.positions.size === 0) await reader.assign(await beginnings(client, context.catalog));
      records = await reader.poll(form);
      isDone = reader.isAtEnd;
    } catch (error) {
      context.timeline.note(name, `trouble: ${messageOf(error)}`);
    }
    await wait(context.timers, records > 0 || isDone ? 0 : idlePauseMs);
  }
  client.close();
}

async function beginnings(client: ClusterClient, catalog: Catalog): Promise<Map<PartitionKey, number>> {
  const { topics } = await client.call(metadataCall(null, false));
  const positions = new Map<PartitionKey, number>();
  for (const { name, partitions, errorCode, isInternal } of topics) {
    // Skip internal topics: the brokers write their records, so no send in the history matches them.
    if (isInternal) continue;
    if (name === null || errorCode !== ErrorCode.NONE || catalog.isHidden(name)) continue;
    for (const { partitionIndex } of partitions) positions.set(partitionKey(name, partitionIndex), 0);
  }
  return positions;
}
