/** Saves all metadata of a running cluster, part by part, as it comes. */
import { type Connection, responsesOf } from '@ottla/client-core';
import { quorumService } from '@ottla/rpc';
import type { SnapshotPart } from './types.ts';

/** Yields the parts in order. Throws if the snapshot is incomplete. */
export async function* snapshotParts(connection: Connection): AsyncGenerator<SnapshotPart, void, undefined> {
  const call = {
    method: quorumService.saveSnapshot,
    request: {},
    about: 'save a snapshot',
    isLast: ({ last }: { readonly last: boolean }) => last,
  };
  for await (const { clusterId, position, records, recordCount } of responsesOf(connection, call))
    yield { clusterId, position, records, recordCount };
}
