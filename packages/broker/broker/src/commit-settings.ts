/** How appends share their way to the disk. */
import type { NumberSetting, StringSetting } from '@ottla/base';

export const journalBytes: NumberSetting = {
  kind: 'size',
  name: 'log.journal.bytes',
  documentation:
    'The size to which the journal may grow. Small appends of all partitions share one sync there, and are then written twice. They wait while it is full. Below 1 MiB it hardly helps. 0: each partition syncs its own appends.',
  default: 67_108_864,
  min: 0,
  max: 268_435_456,
  boundReason: 'a start after a crash reads half of it into memory',
  applies: 'restart',
};
export const journalDirectory: StringSetting = {
  kind: 'string',
  name: 'log.journal.dir',
  documentation:
    'A directory for the journal of this node alone, best on another durable volume. After a crash, the node does not start without the files there. Empty: the journal is in the data directory.',
  default: '',
  applies: 'restart',
};
export const gatherMs: NumberSetting = {
  kind: 'duration',
  name: 'log.gather.ms',
  documentation:
    'Under a steady load, requests of 8 to 128 KiB to replicated partitions wait up to this time for others, which saves syncs and CPU on all replicas. They do not wait if that lowers their total rate on the broker by a quarter. 0: no request waits.',
  default: 5,
  min: 0,
  max: 100,
  boundReason: 'a longer wait saves nothing more',
  applies: 'restart',
};
