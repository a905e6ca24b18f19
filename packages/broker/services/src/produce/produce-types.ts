import type { BufferRef, ErrorCode } from '@ottla/base';
import type { TopicReference } from '@ottla/metadata-core';
import type { Acks, AppendQueue, CurrentLeader } from '@ottla/partitions';
import type { RecordFault } from '@ottla/registry';
import type { WritePass } from '../transactions/write-gate.ts';

/** Batches for several partitions, one for each. */
export interface ProduceRequest {
  readonly acks: Acks;
  /** The timeout for the acknowledgement by other replicas, in milliseconds. */
  readonly timeoutMs: number;
  /** The timeout for the whole request, in milliseconds. Default: `produceWaitMsMax`. */
  readonly waitMsMax?: number;
  readonly transactionalId: string | undefined;
  /** Whether a transactional producer adds its partitions itself. Default: its first write adds them (KIP-890). */
  readonly addsPartitions?: boolean;
  readonly partitions: readonly ProducePartition[];
  /** The pooled memory that the batches are views of, if any. The log retains it if it needs it. */
  readonly bufferRef?: BufferRef | undefined;
  /**
   * Makes the append conditional. The caller has locked the append queue of the request's only partition, so the batch waits in `queue`. It
   * is rejected unless `holds()` is true at the moment of the append. In a transaction, the caller has checked the ACLs, and `pass` is its
   * permission from the `WriteGate`.
   */
  readonly guard?: { readonly queue: AppendQueue; readonly pass?: WritePass | undefined; holds(): boolean };
}

/** One batch for one partition. The caller must not change the bytes afterwards. */
export interface ProducePartition {
  readonly topic: TopicReference;
  readonly partition: number;
  /** The bytes of one batch in format v2. Undefined, or more than one batch, is rejected. */
  readonly batches: Uint8Array | undefined;
}

export interface ProduceResult {
  readonly error: ErrorCode;
  /** A sentence, empty on success. */
  readonly message: string;
  /** -1 on failure. */
  readonly baseOffset: number;
  /** -1 unless the log sets the timestamps. */
  readonly logAppendTimeMs: number;
  /** -1 on failure. */
  readonly logStartOffset: number;
  readonly currentLeader: CurrentLeader | undefined;
  /** The records were appended before the failure. So they may still be committed, for example by a new leader. */
  readonly mayBeCommitted?: boolean;
  /** The invalid records, if the batch was rejected because of single records. */
  readonly recordFaults?: readonly RecordFault[];
}
