/** The type of a planted bug of the metadata cluster. */
import type { Clock, Crc32c, KeyValueStores } from '@ottla/base';
import type { MetadataAccess } from '@ottla/metadata-core';
import type { ReplicatedLog } from '@ottla/metadata-service';
import type { SeededRandomness } from '@ottla/testing';
import type { MetadataSwarm } from './swarm.ts';

/** The functions of a node that clients use. */
export type ClientAccess = Pick<MetadataAccess, 'submit' | 'caughtUp' | 'keepAlive' | 'watch' | 'image'>;

export interface MetadataPlant {
  readonly name: string;
  readonly mistake: string;
  /** Swarm options with which the bug is found sooner. */
  readonly swarm?: Partial<MetadataSwarm>;
  readonly log?: (log: ReplicatedLog, chance: SeededRandomness) => ReplicatedLog;
  /** `log`: the log of the same node, with its planted bug. */
  readonly access?: (access: ClientAccess, log: ReplicatedLog) => ClientAccess;
  readonly stores?: (stores: KeyValueStores) => KeyValueStores;
  readonly crc32c?: Crc32c;
  readonly clock?: (clock: Clock) => Clock;
  readonly skipsComparison?: boolean;
  /** A node with a wiped disk starts as an initial voter again. */
  readonly trustsEmptyDisks?: boolean;
}
