/** The rules for a batch depend on its source. */
import type { Crc32c } from '@ottla/base';
import { AttributeBit } from '../layout.ts';
import { BATCH_BYTES_MAX } from '../limits.ts';

/** The rules that `validateBatch` checks. */
export interface BatchRules {
  readonly crc32c: Crc32c;
  /** Bytes of the whole batch. */
  readonly batchBytesMax: number;
  /**
   * If true, the batch already has its offsets and leader epoch. If false, its base offset must be 0, and the leader
   * epoch is ignored.
   */
  readonly offsetsAssigned: boolean;
  /** Whether records may be missing because of compaction. */
  readonly sparse: boolean;
  /** Attribute bits that must not be set. */
  readonly forbiddenAttributes: number;
  /** Whether zstd is allowed. It is not for requests in versions that do not support it. */
  readonly zstd: boolean;
  /**
   * Whether the largest timestamp must be at least the base timestamp. FORMAT.md names a client that violates this.
   */
  readonly timestampsInOrder: boolean;
}

/** Attribute bits without a meaning. */
export const reservedAttributes = 0xff80;

/** The rules for batches of producers. */
export function clientBatchRules(crc32c: Crc32c, overrides: Partial<BatchRules> = {}): BatchRules {
  const { control, deleteHorizon, logAppendTime } = AttributeBit;
  // This runs for each batch, and a spread would cost more than the checks.
  return {
    crc32c: overrides.crc32c ?? crc32c,
    batchBytesMax: overrides.batchBytesMax ?? BATCH_BYTES_MAX,
    offsetsAssigned: overrides.offsetsAssigned ?? false,
    sparse: overrides.sparse ?? false,
    forbiddenAttributes: overrides.forbiddenAttributes ?? reservedAttributes | control | deleteHorizon | logAppendTime,
    zstd: overrides.zstd ?? true,
    timestampsInOrder: overrides.timestampsInOrder ?? false,
  };
}

/**
 * The rules for batches of a broker's own coordinator: like those of producers, but control batches and append times
 * are allowed.
 */
export function coordinatorBatchRules(crc32c: Crc32c, overrides: Partial<BatchRules> = {}): BatchRules {
  const forbiddenAttributes = reservedAttributes | AttributeBit.deleteHorizon;
  return clientBatchRules(crc32c, { forbiddenAttributes, ...overrides });
}

/** The rules for batches from a disk or from a leader. */
export function storedBatchRules(crc32c: Crc32c, overrides: Partial<BatchRules> = {}): BatchRules {
  return clientBatchRules(crc32c, { offsetsAssigned: true, sparse: true, forbiddenAttributes: 0, ...overrides });
}
