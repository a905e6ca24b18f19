/** Bootstraps the log of a single-node cluster from saved records, which become its first snapshot. */
import type { Crc32c, KeyValueStores } from '@ottla/base';
import {
  decodeRecords,
  emptyImage,
  encodeRecords,
  hasCapability,
  levelOf,
  type MetadataRecord,
  metadataFeature,
  RecordFormatError,
  replayAll,
} from '@ottla/metadata-core';
import { type LogIndex, membershipOf, type NodeId, type Term } from '@ottla/raft-core';
import { openRaftStorage } from '@ottla/raft-node';
import { framePieces } from './framed-pieces.ts';
import { MetadataLogError } from './metadata-log-error.ts';

export interface RestoredLogOptions {
  readonly stores: KeyValueStores;
  /** The directory of the store, which must be empty. */
  readonly path: string;
  readonly crc32c: Crc32c;
  readonly clusterId: string;
  readonly nodeId: number;
  /** The last saved position. */
  readonly position: number;
  /** Encoded records of the metadata. */
  readonly parts: readonly Uint8Array[];
}

/**
 * Resolves when the log is durable. The first leader starts a new generation, so that state of clients from after the
 * backup is not valid any more. Throws a `MetadataLogError` if records cannot be decoded or belong to another cluster,
 * or if the store is not empty. Nothing is changed then.
 */
export async function foundRestoredLog(options: RestoredLogOptions): Promise<void> {
  const { stores, path, crc32c, clusterId, position, parts } = options;
  const nodeId = options.nodeId as NodeId;
  const pieces = framePieces([...parts, encodeRecords(generationDue(options))]);
  const last = { index: Math.max(1, position) as LogIndex, term: 1 as Term };
  const opening = await openRaftStorage({
    stores,
    path,
    crc32c,
    owner: { clusterId, nodeId },
    expectExisting: false,
    legacy: async (store) => {
      for await (const _ of store.entries({ limit: 1 }))
        throw new MetadataLogError('foreign', `The metadata log at ${path} is not empty. Nothing was changed.`);
      return { last, pieces, keys: [] };
    },
  });
  if (opening.kind !== 'fresh')
    throw new MetadataLogError('damaged', `The metadata log at ${path} cannot be bootstrapped.`);
  const { storage } = await opening.bootstrap(membershipOf({ voters: [nodeId], learners: [] }));
  await storage.close();
}

/** The only member runs this version, so the cluster can have the level that supports generations. */
function generationDue({ path, clusterId, parts }: RestoredLogOptions): MetadataRecord[] {
  let image = emptyImage;
  try {
    for (const part of parts) image = replayAll(image, decodeRecords(part));
  } catch (error) {
    if (!(error instanceof RecordFormatError)) throw error;
    throw new MetadataLogError(error.code, `The saved metadata cannot be read: ${error.message} Nothing was changed.`);
  }
  const { cluster, generation } = image;
  if (cluster.clusterId !== clusterId)
    throw new MetadataLogError(
      'foreign',
      `The saved metadata is of cluster "${cluster.clusterId}", not of ${clusterId}; nothing was written to ${path}.`,
    );
  const level: MetadataRecord = { kind: 'featureLevelSet', name: metadataFeature, level: levelOf('generations') };
  const due = Math.max(generation.number, generation.due) + 1;
  return [
    ...(hasCapability({ cluster }, 'generations') ? [] : [level]),
    { kind: 'generationReached', generation: generation.number, due },
  ];
}
