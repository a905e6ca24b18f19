/** Bootstraps the log of a single-node cluster from saved metadata, which becomes its first snapshot. */
import type { BrokerId } from '@ottla/base';
import {
  decodeRecords,
  emptyImage,
  encodeRecords,
  hasCapability,
  type MetadataImage,
  type MetadataRecord,
  RecordFormatError,
  replayAll,
  snapshotRecords,
  soleMemberImage,
} from '@ottla/metadata-core';
import { type LogIndex, membershipOf, type NodeId, type Term } from '@ottla/raft-core';
import { openRaftStorage } from '@ottla/raft-node';
import { framePieces } from './framed-pieces.ts';
import { MetadataLogError } from './metadata-log-error.ts';
import type { StoredMetadataOptions } from './stored-metadata.ts';

export interface RestoredLogOptions extends StoredMetadataOptions {
  /** A random id, which tells the restored cluster from the nodes of the earlier one. */
  readonly bootstrapId: string;
  /** The brokers of its host, the voter first. Each needs a log from the same options. Default: only this node. */
  readonly host?: readonly number[];
  /** The last saved position. */
  readonly position: number;
  /** The metadata, or its encoded records. */
  readonly saved: { readonly image: MetadataImage } | { readonly parts: readonly Uint8Array[] };
  /** Milliseconds since 1970. */
  readonly nowMs: number;
  /** Changes the metadata of the sole member before it is stored. */
  readonly amend?: (image: MetadataImage) => MetadataImage;
}

const recordsPerPart = 1000;

/**
 * Resolves when the log is durable. In its metadata, each partition keeps only its replica on this host (`soleMemberImage`).
 * Throws a `MetadataLogError` if records cannot be decoded or belong to another cluster,
 * or if the store is not empty. Nothing is changed then.
 */
export async function foundRestoredLog(options: RestoredLogOptions): Promise<void> {
  const { stores, path, crc32c, clusterId, position, nowMs } = options;
  const nodeId = options.nodeId as NodeId;
  const [voter = options.nodeId, ...learners] = options.host ?? [];
  const image = soleMemberImage(
    withBootstrapId(savedImageOf(options), options.bootstrapId),
    voter as BrokerId,
    nowMs,
    learners as BrokerId[],
  );
  const pieces = framePieces(partsOf(options.amend?.(image) ?? image));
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
  const { storage } = await opening.bootstrap(
    membershipOf({ voters: [voter as NodeId], learners: learners as NodeId[] }),
  );
  await storage.close();
}

/** Throws a `MetadataLogError` if records cannot be decoded or belong to another cluster. */
export function savedImageOf({
  path,
  clusterId,
  saved,
}: Pick<RestoredLogOptions, 'path' | 'clusterId' | 'saved'>): MetadataImage {
  let image = 'image' in saved ? saved.image : emptyImage;
  try {
    for (const part of 'parts' in saved ? saved.parts : []) image = replayAll(image, decodeRecords(part));
  } catch (error) {
    if (!(error instanceof RecordFormatError)) throw error;
    throw new MetadataLogError(error.code, `The saved metadata cannot be read: ${error.message} Nothing was changed.`);
  }
  const { cluster } = image;
  if (cluster.clusterId !== clusterId)
    throw new MetadataLogError(
      'foreign',
      `The saved metadata is of cluster "${cluster.clusterId}", not of ${clusterId}; nothing was written to ${path}.`,
    );
  return image;
}

function withBootstrapId(image: MetadataImage, bootstrapId: string): MetadataImage {
  return hasCapability(image, 'bootstrapIds') ? { ...image, cluster: { ...image.cluster, bootstrapId } } : image;
}

function partsOf(image: MetadataImage): readonly Uint8Array[] {
  const parts: Uint8Array[] = [];
  let records: MetadataRecord[] = [];
  for (const record of snapshotRecords(image)) {
    records.push(record);
    if (records.length < recordsPerPart) continue;
    parts.push(encodeRecords(records));
    records = [];
  }
  return [...parts, encodeRecords(records)];
}
