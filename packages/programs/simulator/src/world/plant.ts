/**
 * A planted (deliberate) bug: a wrapper around a port, which is an interface of the node to its disk, network or clock. It violates a
 * guarantee of the port, or has the effect of a known bug in the node. The simulation must find each of them.
 */
import type { BufferPool, ByteNetwork, Clock, Crc32c, FileSystem, KeyValueStores, RpcNetwork } from '@ottla/base';
import type { DeletionRule } from '@ottla/log';
import type { BalancerPlanner, MetadataPlanner } from '@ottla/metadata-core';
import type { ReplicationRules } from '@ottla/replication';
import type { SeededRandomness } from '@ottla/testing';

/** Wrappers of ports. Missing ones change nothing. */
export interface Plant {
  readonly name: string;
  /** The mistake that the bug represents. */
  readonly mistake: string;
  /** A seed that finds it. If a change of the product or of the simulation shifts the events, search another one with `--plant`. */
  readonly seed?: number;
  /** Replaces the drawn size of the journal, if the bug needs a journal or shows only without one. */
  readonly swarm?: { readonly journalBytes?: number };
  readonly files?: (files: FileSystem, randomness: SeededRandomness, host: string) => FileSystem;
  readonly keyValueStores?: (stores: KeyValueStores) => KeyValueStores;
  readonly buffers?: (buffers: BufferPool) => BufferPool;
  readonly bytes?: (bytes: ByteNetwork) => ByteNetwork;
  readonly rpc?: (rpc: RpcNetwork) => RpcNetwork;
  readonly clock?: (clock: Clock) => Clock;
  readonly crc32c?: Crc32c;
  readonly rules?: ReplicationRules;
  readonly deletionRule?: DeletionRule;
  readonly metadataPlanner?: MetadataPlanner;
  readonly planner?: BalancerPlanner;
}
