/**
 * Keeps the rows of a table that is read from its topic: a global table at each start, and any other at its first. A topic that a producer
 * has created deletes its records after seven days. A row that nobody has changed since would be missing.
 */
import type { Admin, ConfigDescription } from '@ottla/admin';
import { ifRefused } from '@ottla/client-core';
import { isClusterError, StreamsError } from '../errors.ts';
import { type InstanceParts, isPassing } from './parts.ts';

const retentionNames = ['retention.ms', 'retention.bytes'];

/** Turns off a retention that nobody has chosen for the topic. Throws if that is not allowed, or if rows may be gone already. */
export async function keepRows({ admin, platform }: InstanceParts, topic: string, partitions: number): Promise<void> {
  if (!(await checkRows(admin, topic, partitions))) return;
  const resource = { type: 'topic', name: topic } as const;
  const compact = compactAdvice(topic);
  const losing = `topic ${topic} is not compacted, so its table would lose each row that is older than the retention; ${compact}`;
  // An operator may have set a limit for all topics, as for data protection. A reader must not lift that.
  const limits = await admin.describeConfigs(resource, retentionNames);
  if (limits.some(({ value, source }) => value !== '-1' && source !== 'default'))
    throw new StreamsError('incompatibleTopology', losing);
  const changes = retentionNames.map((name) => ({ name, operation: 'set', value: '-1' }) as const);
  await admin.alterConfigs(resource, changes).catch((cause: unknown) => {
    if (!isClusterError(cause) || isPassing(cause)) throw cause;
    throw new StreamsError('incompatibleTopology', losing, { cause });
  });
  platform.logger.warn('streams.retention.removed', {
    topic,
    reason: 'a table is read from this topic, so it now keeps all its records',
    remedy: `to keep only the latest record of each key, ${compact}`,
  });
}

/** Throws if rows may be gone already. Returns whether the topic is known to have a retention that nobody has chosen. */
export async function checkRows(admin: Admin, topic: string, partitions: number): Promise<boolean> {
  const unlessDenied = ifRefused('TOPIC_AUTHORIZATION_FAILED', undefined);
  const configs = await admin.describeConfigs({ type: 'topic', name: topic }).catch(unlessDenied);
  if (configs !== undefined && !hasDefaultRetention(configs)) return false;
  if (await hasDeletedRecords(admin, topic, partitions))
    throw new StreamsError(
      'incompatibleTopology',
      configs === undefined
        ? `records of topic ${topic} were deleted, so its table may lack rows; grant the describeConfigs permission on it, to show that it is compacted or has a retention of its own`
        : `topic ${topic} is not compacted, and its oldest records were deleted, so its table may lack rows; ${compactAdvice(topic)}, and write those rows again`,
    );
  return configs !== undefined;
}

function compactAdvice(topic: string): string {
  return `run "ottla config set topic ${topic} cleanup.policy=compact"`;
}

function hasDefaultRetention(configs: readonly ConfigDescription[]): boolean {
  if (configs.find(({ name }) => name === 'cleanup.policy')?.value?.includes('compact') === true) return false;
  const limits = configs.filter(({ name }) => retentionNames.includes(name));
  return limits.some(({ value, source }) => value !== '-1' && source !== 'topic') && !limits.some(isChosenLimit);
}

/** `retention.bytes=-1` alone still leaves the seven days. */
function isChosenLimit({ name, value, source }: ConfigDescription): boolean {
  return source === 'topic' && (name === 'retention.ms' || value !== '-1');
}

async function hasDeletedRecords(admin: Admin, topic: string, partitions: number): Promise<boolean> {
  const all = Array.from({ length: partitions }, (_, partition) => ({ topic, partition }));
  return (await admin.listOffsets(all, 'earliest')).some(({ offset }) => offset > 0);
}
