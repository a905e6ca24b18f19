/** What uses a topic, and what an operation would do to it. */
import { type Admin, type ConfigResource, type Judgment, titleOfUse } from '@ottla/admin';
import { retentionsWithoutUnit } from '@ottla/base';
import { OttlaClientError } from '@ottla/client-core';
import { changesOf, configValues, storedConfigs } from './configs.ts';
import type { RestResponse } from './generated/rest-types.ts';
import { choice, flag, list, members, type Operation, type OperationWithId, text } from './operation.ts';

const use = {
  topic: text(),
  kind: choice(['queue', 'schedule', 'keyIndex', 'link', 'streams', 'connector', 'outbox', 'coordinator']),
  name: text('Empty for the key index and the outbox, and if the user may not see it.'),
  role: choice(['reads', 'writes', 'owns']),
};
const incomplete = { 'incompleteBecause?': text('Why some may be missing.') };

const judgment = members({
  consequences: list(
    members({ use: members(use), message: text(), needsForce: flag('It destroys what this use owns.') }),
  ),
  warnings: list(text(), 'How many records expire, and what consumer groups lose.'),
  'refusedBecause?': text('Why the `ottla` commands would need `--force`.'),
  ...incomplete,
});

function judgmentJson({ incompleteCode: _, ...found }: Judgment): RestResponse<'previewTopicOperation'> {
  return found;
}

type Owner = 'Group' | 'Node' | 'Cluster';

function previewConfigs(owner: Owner, path: string): OperationWithId<`preview${Owner}Configs`> {
  const name = owner.toLowerCase();
  const type: ConfigResource['type'] = owner === 'Group' ? 'group' : 'broker';
  return {
    id: `preview${owner}Configs`,
    method: 'post',
    path,
    rights: [type === 'group' ? 'alterConfigs group' : 'alterConfigs cluster'],
    summary: `Says what these configs of the ${name} would do to ${type === 'group' ? 'its queue' : 'the topics that inherit them'}, and changes nothing.`,
    body: members({ configs: configValues }),
    response: judgment,
    run: async ({ c, param, input: { configs } }) => {
      const { admin } = c.var.clients;
      const resource = { type, name: param(name) };
      const stored = storedConfigs(c.var.node, type, configs);
      await admin.alterConfigs(resource, changesOf(stored), { validateOnly: true });
      const withoutUnit = retentionsWithoutUnit(Object.entries(configs));
      return judgmentJson(await admin.uses.judgeConfigs(resource, stored, { withoutUnit }));
    },
  };
}

/** A misspelt or hidden topic must not look like an unused one. */
async function mustExist(admin: Admin, topic: string): Promise<void> {
  await admin.describeTopics([topic], { sizes: false });
}

/** A misspelt config must not look like a harmless one. A user who may not change the topic still gets the preview. */
async function mustBeValid(admin: Admin, name: string, configs: Record<string, string | null>): Promise<void> {
  await admin
    .alterConfigs({ type: 'topic', name }, changesOf(configs), { validateOnly: true })
    .catch((error: unknown) => {
      if (error instanceof OttlaClientError && error.kafkaError === 'INVALID_CONFIG') throw error;
    });
}

export const useOperations: readonly Operation[] = [
  {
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
  },
  {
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
    response: judgment,
    run: async ({ c, param, input: { kind, configs = {}, isForKeep } }) => {
      await mustExist(c.var.clients.admin, param('topic'));
      // The age of `keep` has had a unit before the caller converted it.
      const withoutUnit = isForKeep === true ? [] : retentionsWithoutUnit(Object.entries(configs));
      const stored = storedConfigs(c.var.node, 'topic', configs);
      if (kind === 'configure') await mustBeValid(c.var.clients.admin, param('topic'), stored);
      const operation = kind === 'configure' ? { kind, configs: stored, isForKeep, withoutUnit } : { kind };
      return judgmentJson(await c.var.clients.admin.uses.judge(param('topic'), [operation]));
    },
  },
  previewConfigs('Group', '/groups/{group}/consequences'),
  previewConfigs('Node', '/nodes/{node}/consequences'),
  previewConfigs('Cluster', '/cluster/consequences'),
];
