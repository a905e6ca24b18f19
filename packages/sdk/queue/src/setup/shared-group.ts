/** Queues with one `group` have one set of options, because the cluster stores them as configs of the group. */
import type { Admin, ConfigDescription } from '@ottla/admin';
import { queueOptionPair, shellWord } from '@ottla/base';
import { InvalidOptionError, noneIfGroupMissing } from '@ottla/client-core';
import { deadLetterConfig } from './group-configs.ts';

interface GroupMember {
  readonly admin: Admin;
  readonly topic: string;
  readonly group: string;
}

/**
 * Rejects if these changes would apply to another queue. With `attempts: 1` from a queue of pings, an order in the same group would
 * die at its first failure.
 */
export async function checkSharedGroup(
  member: GroupMember,
  stored: readonly ConfigDescription[],
  changes: ReadonlyMap<string, string>,
): Promise<void> {
  // The first worker always stores this config. From then on, its queue also relies on the defaults of the others.
  const isSetUp = stored.some(({ name, source }) => name === deadLetterConfig && source === 'group');
  const conflicts = stored.filter(
    ({ name, value = '', source }) => (isSetUp || source === 'group') && (changes.get(name) ?? value) !== value,
  );
  const others = conflicts.length === 0 ? [] : await otherTopicsOf(member);
  if (others.length === 0) return;
  const { group, topic } = member;
  const present = conflicts.map(({ name, value = '' }) => queueOptionPair(name, value)).join(' ');
  const wanted = conflicts.map(({ name }) => `${name}=${changes.get(name)}`).join(' ');
  throw new InvalidOptionError(
    `queue ${topic} cannot store its options, because it shares group ${group} with ${others.join(', ')}, and the group has ${present}; to change the options of all these queues, run "ottla config set group ${shellWord(group)} ${wanted}", and workers with the new options start by themselves. For different options, give each queue its own group. A new group starts with the oldest job in its topic`,
  );
}

/** The configs that let a job die sooner, or without a copy, if the group has them from another queue. */
export async function inheritedRisks(
  member: GroupMember & { readonly chosen: Readonly<Record<string, string>> },
  stored: readonly ConfigDescription[],
): Promise<string[]> {
  const risks = stored
    .filter(({ name, source }) => source === 'group' && !(name in member.chosen))
    .map(({ name, value = '' }) => queueOptionPair(name, value))
    .filter((config) => config === 'deadLetterTopic=false' || /^attempts=[1-4]$/.test(config));
  return risks.length > 0 && (await otherTopicsOf(member)).length > 0 ? risks : [];
}

async function otherTopicsOf({ admin, group, topic }: GroupMember): Promise<string[]> {
  const queues = await admin.queues.describe(group).catch(noneIfGroupMissing);
  return queues.map((queue) => queue.topic).filter((name) => name !== topic);
}
