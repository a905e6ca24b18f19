/** The settings of a node's bucket. What can change at run time is in the broker configs. */
import {
  type BooleanSetting,
  type NumberSetting,
  type ResolvedSettings,
  type StringSetting,
  settingValue,
} from '@ottla/base';

const text = { kind: 'string', default: '', applies: 'restart' } as const;

export const storageSettings: {
  readonly url: StringSetting;
  readonly accessKeyId: StringSetting;
  readonly secretAccessKey: StringSetting;
  readonly cacheBytes: NumberSetting;
  readonly requestTimeoutMs: NumberSetting;
  readonly allowOpen: BooleanSetting;
} = {
  url: {
    ...text,
    name: 'remote.storage.url',
    documentation:
      'The bucket for tiered storage and the backup, the same on all brokers: `file:///directory`, `s3://bucket/prefix?region=NAME` or `s3://bucket/prefix?endpoint=https://host:port`. Further parameters are `ca-file`, `kms-key` and `conditional-writes`. Empty: there is none.',
  },
  accessKeyId: {
    ...text,
    name: 'remote.storage.access.key.id',
    documentation:
      'The access key for S3. Empty: the AWS SDK looks in its usual places, such as the role of the machine.',
  },
  secretAccessKey: {
    ...text,
    name: 'remote.storage.secret.access.key',
    documentation: 'The secret of that key.',
    sensitive: true,
  },
  cacheBytes: {
    kind: 'size',
    name: 'remote.cache.bytes',
    documentation: 'The memory for records that were downloaded from the bucket, in addition to memory.max.bytes.',
    default: 128 * 2 ** 20,
    min: 4096,
    applies: 'restart',
  },
  requestTimeoutMs: {
    kind: 'duration',
    name: 'remote.request.timeout.ms',
    documentation:
      'How long a request to the bucket may stall before it is retried. An upload gets an extra second for each MiB. `ottla restore` reads the variable too.',
    default: 15_000,
    min: 100,
    applies: 'restart',
  },
  allowOpen: {
    kind: 'boolean',
    name: 'restore.allow.open',
    documentation:
      'Lets a node from `ottla restore` start without the TLS, logins or enforced ACLs that the old cluster had. Anyone who reaches it may then read all records.',
    default: false,
    applies: 'restart',
  },
};

/** Whether the node has `remote.storage.url`. */
export function hasBucket({ resolved }: { readonly resolved: ResolvedSettings }): boolean {
  return settingValue(resolved, storageSettings.url) !== '';
}
