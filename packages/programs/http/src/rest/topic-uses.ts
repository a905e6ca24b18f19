/** What uses a topic, and what an operation would do to it. */
import { type Admin, titleOfUse } from '@ottla/admin';
import { configValues } from './configs.ts';
import { choice, flag, list, members, type Operation, text } from './operation.ts';

const use = {
  topic: text(),
  kind: choice(['queue', 'schedule', 'keyIndex', 'link', 'streams', 'connector', 'outbox']),
  name: text('Empty for the key index and the outbox, and if the user may not see it.'),
  role: choice(['reads', 'writes', 'owns']),
};
const incomplete = { 'incompleteBecause?': text('Why some may be missing.') };

const listUses: Operation = {
  id: 'listTopicUses',
  method: 'get',
  path: '/topics/{topic}/uses',
  rights: ['describe topic'],
  summary: 'Lists the queues, schedules, mirrors and applications that use a topic.',
  response: members({ uses: list(members({ ...use, title: text('Such as `queue emails`.') })), ...incomplete }),
  run: async ({ c, param }) => {
    await mustExist(c.var.clients.admin, param('topic'));
    const { uses, incompleteBecause } = await c.var.clients.admin.uses.list([param('topic')]);
    return { uses: uses.map((one) => ({ ...one, title: titleOfUse(one) })), incompleteBecause };
  },
};

const previewOperation: Operation = {
  id: 'previewTopicOperation',
  method: 'post',
  path: '/topics/{topic}/consequences',
  rights: ['describe topic'],
  rightsNote: 'The `configure` operation also needs `describeConfigs`.',
  summary: 'Says what an operation would do to the uses of a topic, and changes nothing.',
  body: members({
    kind: choice(['delete', 'replace', 'deleteRecords', 'addPartitions', 'configure']),
    'configs?': configValues,
    'isForKeep?': flag("The configs follow from a queue's `keep`, so consumer groups count too."),
  }),
  response: members({
    consequences: list(
      members({ use: members(use), message: text(), needsForce: flag('It destroys what this use owns.') }),
    ),
    'refusedBecause?': text('Why the `ottla` commands would need `--force`.'),
    ...incomplete,
  }),
  run: async ({ c, param, input: { kind, configs = {}, isForKeep } }) => {
    await mustExist(c.var.clients.admin, param('topic'));
    const stored = Object.entries(configs).map(
      ([name, value]) => [name, value === null ? null : c.var.node.storedConfig('topic', name, String(value))] as const,
    );
    const operation = kind === 'configure' ? { kind, configs: Object.fromEntries(stored), isForKeep } : { kind };
    const { consequences, refusedBecause, incompleteBecause } = await c.var.clients.admin.uses.judge(param('topic'), [
      operation,
    ]);
    return { consequences, refusedBecause, incompleteBecause };
  },
};

/** A misspelt or hidden topic must not look like an unused one. */
async function mustExist(admin: Admin, topic: string): Promise<void> {
  await admin.describeTopics([topic], { sizes: false });
}

export const useOperations: readonly Operation[] = [listUses, previewOperation];
