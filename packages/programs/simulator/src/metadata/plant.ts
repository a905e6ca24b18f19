/** The type of a planted bug of the metadata cluster. */
import type { MetadataAccess } from '@ottla/metadata-core';
import type { ReplicatedLog } from '@ottla/metadata-service';
import type { SeededRandomness } from '@ottla/testing';
import type { Plant } from '../world/plant.ts';
import type { MetadataSwarm } from './swarm.ts';

/** The functions of a node that clients use. */
export type ClientAccess = Pick<MetadataAccess, 'submit' | 'caughtUp' | 'keepAlive' | 'watch' | 'image'>;

/** Like any planted bug it can wrap the ports of a node. It can also wrap the log below the metadata service, and the service itself. */
export interface MetadataPlant extends Plant {
  /** Swarm options with which the bug is found sooner. */
  readonly swarm?: Partial<MetadataSwarm> & Plant['swarm'];
  readonly log?: (log: ReplicatedLog, chance: SeededRandomness) => ReplicatedLog;
  /** `log`: the log of the same node, with its planted bug. */
  readonly access?: (access: ClientAccess, log: ReplicatedLog) => ClientAccess;
  /** The bug lets a node start with a wiped store. The run must find the harm, so that start alone is not reported. */
  readonly trustsEmptyDisks?: boolean;
}
