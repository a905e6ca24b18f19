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
    'Whether records are uploaded to the bucket, so that the nodes keep only those within local.retention.*.',
  ),
  remoteLogCopyDisable: flag(
    'remote.log.copy.disable',
    'Whether a tiered topic keeps its new records on the nodes. Those in the bucket stay readable until they expire.',
  ),
  remoteLogDeleteOnDisable: flag(
    'remote.log.delete.on.disable',
    'Whether remote.storage.enable may be switched off, which deletes the records that only the bucket has.',
  ),
  localRetentionBytes: local(
    'bytes',
    'The size of a replica of a tiered topic above which its oldest uploaded segments are deleted',
  ),
  localRetentionMs: local('ms', 'How long the nodes keep uploaded records of a tiered topic'),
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
    'The time after the last upload of a tiered partition at which its new records are uploaded, however few they are.',
  ),
  sweepIntervalMs: time(
    'remote.sweep.interval.ms',
    60 * minuteMs,
    'The time between two sweeps, which delete the objects that no partition and no recovery point needs.',
  ),
  backupEnable: flag('backup.enable', 'Whether all topics and the metadata are continuously backed up to the bucket.'),
  backupIntervalMs: time(
    'backup.interval.ms',
    5 * minuteMs,
    'The age that the newest complete recovery point should not exceed. Recovery points are taken a little more often.',
  ),
  backupRetentionMs: {
    ...time(
      'backup.retention.ms',
      24 * 60 * minuteMs,
      'How long recovery points are kept; about 24 of them are spread over this time. The newest one always stays, unless this is 0 and backup.enable is false.',
    ),
    min: 0,
  },
  verifyIntervalMs: time(
    'backup.verify.interval.ms',
    24 * 60 * minuteMs,
    'The time after which all objects of the backup are read again, to verify its recovery points. New objects are read after each recovery point.',
  ),
  verifyBytesPerSecond: {
    kind: 'long',
    name: 'backup.verify.bytes.per.second',
    documentation:
      'The rate at which one node of the cluster reads the backup to verify its recovery points; 0 turns verification off.',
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
  const documentation = `${words}; -2: as retention.${unit}; -1: no limit.`;
  return { kind: 'long', name: `local.retention.${unit}`, documentation, default: -2, min: -2, applies };
}
