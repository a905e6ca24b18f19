import { expiryMs, type Platform, type ThrottledLog } from '@ottla/base';
import type { Moment } from '@ottla/queue-core';
import type { GroupsService } from '../groups/groups-service.ts';
import type { PeerCallServer } from '../peers/peer-call-server.ts';
import type { PeerCalls } from '../peers/peer-calls.ts';
import type { ProduceService } from '../produce/produce-service.ts';
import type { ServiceContext } from '../service-context.ts';

/** The parts of the broker that queues use. */
export interface QueuesOptions
  extends Pick<
      Platform,
      'clock' | 'timers' | 'compression' | 'crc32c' | 'workerPool' | 'logger' | 'randomness' | 'metrics'
    >,
    ServiceContext<'nodeId' | 'metadata' | 'defaults' | 'partitions' | 'admission'> {
  readonly groups: GroupsService;
  readonly produce: ProduceService;
  readonly peers: PeerCalls;
  readonly server: PeerCallServer;
  readonly retentionCheckIntervalMs: number;
  /** The limit of the heap. Default: none. */
  readonly heapBytesMax?: number | undefined;
}

export interface QueuesContext extends QueuesOptions {
  readonly problems: ThrottledLog;
}

export function momentOf({ clock }: Pick<QueuesOptions, 'clock'>): Moment {
  return { monotonicMs: clock.monotonicMs(), wallMs: clock.wallMs(), expiryMs: expiryMs(clock) };
}
