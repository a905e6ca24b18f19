/** `ottla group list, describe, delete, reset-offsets`: consumer groups and their committed offsets. */

import type { GroupDescription, GroupOffset } from '@ottla/admin';
import { counted, partitionsByTopicText } from '@ottla/base';
import type { Command } from 'commander';
import { durationText } from '../output/duration-text.ts';
import { notice } from '../output/print.ts';
import { knownOrDash } from '../output/table.ts';
import { type ClientFlags, clientCommand, print, printList, printOutcome, withAdmin } from './client-options.ts';
import { forEachName, reportFailure } from './each-name.ts';
import { addResetCommand } from './group-reset.ts';
import { findGroup, isMissingGroup, missingGroup } from './missing-group.ts';

export function addGroupCommands(program: Command): void {
  const group = program
    .command('group')
    .description('manage consumer groups, and show their members, committed offsets and lag');
  clientCommand(group, 'list').description('list all consumer groups').action(list);
  clientCommand(group, 'describe <group...>')
    .description('show members, committed offsets and the lag of each partition')
    .action(describe);
  clientCommand(group, 'delete <group...>')
    .description('delete groups and their committed offsets; the groups must have no members')
    .action(remove);
  addResetCommand(group);
}

async function list(flags: ClientFlags): Promise<void> {
  const { groups, incompleteBecause } = await withAdmin(flags, (admin) => admin.listGroups());
  if (incompleteBecause !== undefined) reportFailure(new Error(`some groups are missing: ${incompleteBecause}`), flags);
  printList(flags, groups, 'there are no consumer groups', {
    group: ({ groupId }) => groupId,
    state: ({ state }) => state,
    type: ({ protocolType }) => (protocolType === '' ? 'offsets only' : protocolType),
  });
}

async function describe(names: readonly string[], flags: ClientFlags): Promise<void> {
  const found: GroupDescription[] = [];
  await withAdmin(flags, (admin) =>
    forEachName(names, flags, async (name) => {
      const group = await findGroup(admin, name);
      if (group === undefined) throw await missingGroup(admin, name);
      found.push(group);
    }),
  );
  if (flags.json === true) print(flags, found, {});
  else for (const group of found) describeOne(flags, group);
}

function describeOne(flags: ClientFlags, group: GroupDescription): void {
  const { groupId, state, protocol, protocolType, members, offsets } = group;
  const assignor = protocol === '' ? '' : `  assignor ${protocol}`;
  printOutcome(flags, `group ${groupId}  state ${state}  ${counted(members.length, 'member')}${assignor}`, {});
  if (protocolType === 'share') {
    notice(`a share group has no committed offsets; "ottla queue describe ${groupId}" shows its records`);
    return;
  }
  const owners = new Map(
    members.flatMap(({ partitions, instanceId, clientId, clientHost }) =>
      partitions.map(({ topic, partition }) => [`${topic}/${partition}`, `${instanceId ?? clientId} ${clientHost}`]),
    ),
  );
  print<GroupOffset>(flags, offsets, {
    topic: ({ topic }) => topic,
    partition: ({ partition }) => partition,
    committed: ({ offset }) => knownOrDash(offset),
    end: ({ endOffset }) => knownOrDash(endOffset),
    lag: ({ lag }) => knownOrDash(lag),
    'behind by': ({ lagMs }) => (lagMs < 0 ? '-' : durationText(lagMs)),
    member: ({ topic, partition }) => owners.get(`${topic}/${partition}`) ?? '-',
  });
  for (const reason of new Set(offsets.flatMap(({ unknownBecause }) => unknownBecause ?? [])))
    notice(`the lag is not known: ${reason}`);
  const passed = offsets.filter(({ expired }) => expired !== undefined);
  const expired = passed.reduce((sum, one) => sum + (one.expired ?? 0), 0);
  if (expired > 0)
    notice(
      `up to ${counted(expired, 'record')} in ${partitionsByTopicText(passed)} expired before the group read them; the lag leaves them out`,
    );
  // Their lag is 0, so the table alone looks healthy.
  const ahead = offsets.filter(({ offset, endOffset }) => endOffset >= 0 && offset > endOffset);
  if (ahead.length > 0)
    notice(
      `the committed offset is beyond the end in ${partitionsByTopicText(ahead)}, as after a restore or a loss of records. The group may skip new records up to that offset; correct it with "ottla group reset-offsets"`,
    );
}

async function remove(names: readonly string[], flags: ClientFlags): Promise<void> {
  const deleted: string[] = [];
  await withAdmin(flags, (admin) =>
    forEachName(names, flags, async (name) => {
      // A consumer group has no queues, and the deletion reports every other problem.
      const queues = await admin.queues.describe(name).catch(() => []);
      await admin.deleteGroups([name]).catch(async (error: unknown) => {
        throw isMissingGroup(error) ? await missingGroup(admin, name) : error;
      });
      deleted.push(name);
      if (flags.json !== true) printOutcome(flags, `deleted group ${name}`, {});
      for (const { topic } of queues) notice(afterQueueDeletion(name, topic));
    }),
  );
  if (flags.json === true) printOutcome(flags, '', { deleted });
}

function afterQueueDeletion(group: string, topic: string): string {
  return `topic ${topic} keeps its jobs, and the cluster has forgotten which of them are finished: a new worker of group ${group} runs all of them again. To prevent that, delete them too with "ottla topic delete ${topic}"`;
}
