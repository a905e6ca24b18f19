/** The configs of tiered storage and of the backup. */
import type { BooleanSetting, NumberSetting } from '@ottla/base';

const applies = 'dynamic';
const minuteMs = 60_000;

export interface TierTopicConfigs {
  readonly remoteStorageEnable: BooleanSetting;
  readonly remoteLogCopyDisable: BooleanSetting;
  readonly remoteLogDeleteOnDisable: BooleanSetting;
  readonly localRetentionBytes: NumberSetting;
  readonly localRetentionMs: NumberSetting;
}

export const tierTopicConfigs: TierTopicConfigs = {
  remoteStorageEnable: flag(
    'remote.storage.enable',
    'Whether the topic uses tiered storage. Its records are uploaded to the bucket, and the nodes keep local copies only within the local.retention.ms and local.retention.bytes limits.',
  ),
  remoteLogCopyDisable: flag(
    'remote.log.copy.disable',
    'Whether a tiered topic stops uploading, and keeps its new records on the nodes. Records that are already in the bucket stay readable until they expire.',
  ),
  remoteLogDeleteOnDisable: flag(
    'remote.log.delete.on.disable',
    'Whether you can turn remote.storage.enable off. Turning it off deletes the records that are only in the bucket.',
  ),
  localRetentionBytes: local(
    'bytes',
    'How large a replica of a tiered topic can grow before its oldest uploaded segments are deleted from local disk',
  ),
  localRetentionMs: local('ms', 'How long the nodes keep local copies of the records that a tiered topic has uploaded'),
};

/** Broker configs. */
export const storageConfigs: {
  readonly segmentBytes: NumberSetting;
  readonly uploadIntervalMs: NumberSetting;
  readonly sweepIntervalMs: NumberSetting;
  readonly backupEnable: BooleanSetting;
  readonly backupIntervalMs: NumberSetting;
  readonly backupRetentionMs: NumberSetting;
  readonly verifyIntervalMs: NumberSetting;
  readonly verifyBytesPerSecond: NumberSetting;
} = {
  segmentBytes: {
    kind: 'int',
    name: 'remote.segment.bytes',
    documentation:
      'The size of the objects in the bucket. A partition is uploaded whenever it has this many new bytes.',
    default: 16 * 2 ** 20,
    min: 1024,
    max: 256 * 2 ** 20,
    boundReason: 'an object is held in memory during its upload',
    applies,
  },
  uploadIntervalMs: time(
    'remote.upload.interval.ms',
    5 * minuteMs,
    'How long a tiered partition waits after an upload before it uploads its new records, even if there are only a few.',
  ),
  sweepIntervalMs: time(
    'remote.sweep.interval.ms',
    60 * minuteMs,
    'How often the cluster sweeps the bucket to delete objects that are not needed by any partition or recovery point.',
  ),
  backupEnable: flag('backup.enable', 'Whether all topics and the metadata are continuously backed up to the bucket.'),
  backupIntervalMs: time(
    'backup.interval.ms',
    5 * minuteMs,
    'The target for the maximum age of the newest complete recovery point. To meet it, the cluster takes recovery points slightly more often than this.',
  ),
  backupRetentionMs: {
    ...time(
      'backup.retention.ms',
      24 * 60 * minuteMs,
      'How long recovery points are kept. The cluster keeps about 24 of them, spread over this period. The newest one is always kept, unless this is 0 and backup.enable is false.',
    ),
    min: 0,
  },
  verifyIntervalMs: time(
    'backup.verify.interval.ms',
    24 * 60 * minuteMs,
    'How often all objects in the backup are read again to verify its recovery points. New objects are also read after each recovery point is taken.',
  ),
  verifyBytesPerSecond: {
    kind: 'long',
    name: 'backup.verify.bytes.per.second',
    documentation:
      'The rate at which the backup is read to verify its recovery points. One node in the cluster does this reading. 0 turns verification off.',
    default: 4 * 2 ** 20,
    min: 0,
    applies,
  },
};

function flag(name: string, documentation: string): BooleanSetting {
  return { kind: 'boolean', name, documentation, default: false, applies };
}

function time(name: string, initial: number, documentation: string): NumberSetting {
  return { kind: 'long', name, documentation, default: initial, min: 100, applies };
}

function local(unit: 'bytes' | 'ms', words: string): NumberSetting {
  const documentation = `${words}. -2 means the same as retention.${unit}, and -1 means no limit.`;
  return { kind: 'long', name: `local.retention.${unit}`, documentation, default: -2, min: -2, applies };
}
