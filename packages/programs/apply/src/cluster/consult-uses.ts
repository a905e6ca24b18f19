/** Asks what the planned changes of topics do to their uses. */

import type { TopicOperation } from '@ottla/admin';
import { shellWord } from '@ottla/base';
import type { Problem } from '../apply-error.ts';
import type { ClusterFile } from '../model.ts';
import type { Change, Step } from '../plan/change.ts';
import { type Clients, collect, retrying } from './clients.ts';

/** What a change does to one topic. A change of the brokers' defaults reaches many. */
interface TopicChange {
  readonly change: Change;
  readonly topic: string;
  readonly operations: readonly TopicOperation[];
}

/** A change for which the other commands need `--force` is a problem. All other consequences are notes. */
export async function consultUses(
  clients: Clients,
  file: ClusterFile,
  changes: readonly Change[],
): Promise<{ readonly notes: string[]; readonly problems: Problem[] }> {
  const { uses } = clients.admin;
  const notes = new Set<string>();
  const noteIncomplete = (reason: string | undefined): void => {
    if (reason !== undefined) notes.add(`not all uses of topics are known: ${reason}`);
  };
  const isInFile = (topic: string, config: string): boolean =>
    typeof file.topics.find(({ name }) => name === topic)?.configs[config] === 'string';
  const ofTopics: TopicChange[] = [];
  for (const change of changes) {
    const { kind, action, name, steps } = change;
    if (kind === 'topic' && action !== 'create') {
      // Only `keep` sets a retention that the file does not have under "topics".
      const isForKeep = !isInFile(name, 'retention.ms');
      ofTopics.push({ change, topic: name, operations: steps.flatMap((step) => operationsOf(step, isForKeep)) });
    }
    if (kind !== 'broker') continue;
    const { topics, incompleteBecause } = await retrying(clients, () => uses.inheritedChanges(configsOf(steps)));
    noteIncomplete(incompleteBecause);
    for (const [topic, inherited] of topics) {
      const configs = Object.fromEntries(Object.entries(inherited).filter(([config]) => !isInFile(topic, config)));
      ofTopics.push({ change, topic, operations: [{ kind: 'configure', configs }] });
    }
  }
  const found = await collect(ofTopics, ({ topic, operations }) =>
    retrying(clients, () => uses.judge(topic, operations)),
  );
  const problems: Problem[] = [];
  for (const [{ change, topic }, { consequences, incompleteBecause, refusedBecause, warnings }] of found) {
    noteIncomplete(incompleteBecause);
    for (const message of [...consequences.map((one) => one.message), ...warnings])
      notes.add(`topic ${topic}: ${message}`);
    if (refusedBecause === undefined) continue;
    const message = `topic ${topic} cannot be ${change.action === 'delete' ? 'pruned' : 'changed'}, because ${refusedBecause}, or make the change first with "${forcedCommand(change)}"`;
    problems.push({ line: change.line, message });
  }
  return { notes: [...notes], problems };
}

function forcedCommand({ kind, action, name, steps }: Change): string {
  if (action === 'delete') return `ottla topic delete ${name} --force`;
  const configs = Object.entries(configsOf(steps));
  const set = configs.flatMap(([config, value]) => (value === null ? [] : shellWord(`${config}=${value}`)));
  const unset = configs.flatMap(([config, value]) => (value === null ? config : []));
  if (kind === 'broker') {
    const [verb, words] = set.length > 0 ? ['set', set] : ['unset', unset];
    return `ottla config ${verb} broker ${name} ${words.join(' ')} --force`;
  }
  const flags = [
    ...set.map((pair) => `--config ${pair}`),
    ...unset.map((config) => `--delete-config ${config}`),
    ...steps.flatMap((step) => (step.kind === 'addPartitions' ? `--partitions ${step.totalCount}` : [])),
  ];
  return `ottla topic alter ${name} ${flags.join(' ')} --force`;
}

function operationsOf(step: Step, isForKeep: boolean): TopicOperation[] {
  if (step.kind === 'deleteTopic') return [{ kind: 'delete' }];
  if (step.kind === 'addPartitions') return [{ kind: 'addPartitions' }];
  return step.kind === 'alterConfigs' ? [{ kind: 'configure', configs: configsOf([step]), isForKeep }] : [];
}

function configsOf(steps: readonly Step[]): Record<string, string | null> {
  const changes = steps.flatMap((step) => (step.kind === 'alterConfigs' ? step.changes : []));
  return Object.fromEntries(
    changes.map((change) => [change.name, change.operation === 'delete' ? null : change.value]),
  );
}
