/** Asks what the planned changes of topics do to their uses. */
import type { TopicOperation } from '@ottla/admin';
import type { Problem } from '../apply-error.ts';
import type { Change, Step } from '../plan/change.ts';
import { type Clients, collect, retrying } from './clients.ts';

/** A change that destroys what an application owns is a problem. All other consequences are notes. */
export async function consultUses(
  clients: Clients,
  changes: readonly Change[],
): Promise<{ readonly notes: string[]; readonly problems: Problem[] }> {
  const ofTopics = changes.filter(({ kind, action }) => kind === 'topic' && action !== 'create');
  const found = await collect(ofTopics, ({ name, steps }) =>
    retrying(clients, () => clients.admin.uses.consequences(name, ...steps.flatMap(operationsOf))),
  );
  const notes = new Set<string>();
  const problems: Problem[] = [];
  for (const [{ name, line, steps }, { consequences, incompleteBecause, incompleteCode }] of found) {
    if (incompleteBecause !== undefined) notes.add(`not all uses of topics are known: ${incompleteBecause}`);
    // A node of an earlier release never knows the uses.
    if (
      incompleteBecause !== undefined &&
      incompleteCode !== 'nodeTooOld' &&
      steps.some(({ kind }) => kind === 'deleteTopic')
    )
      problems.push({
        line,
        message: `topic ${name} cannot be pruned while not all its uses are known: ${incompleteBecause}. Try again`,
      });
    for (const { message, needsForce } of consequences) {
      if (!needsForce) notes.add(`topic ${name}: ${message}`);
      else
        problems.push({
          line,
          message: `topic ${name} has an owner; with this change, ${message}. Remove the change, or make it first with "${forcedCommand(name, steps)}"`,
        });
    }
  }
  return { notes: [...notes], problems };
}

/** `--prune` spares a topic with an owner, so the steps only alter it. */
function forcedCommand(topic: string, steps: readonly Step[]): string {
  const words = steps.flatMap((step) => {
    if (step.kind === 'addPartitions') return ['--partitions', String(step.totalCount)];
    if (step.kind !== 'alterConfigs') return [];
    return step.changes.flatMap((change) =>
      change.operation === 'delete' ? ['--delete-config', change.name] : ['--config', `${change.name}=${change.value}`],
    );
  });
  const quoted = words.map((word) => (/^[\w.,=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`));
  return `ottla topic alter ${topic} ${quoted.join(' ')} --force`;
}

function operationsOf(step: Step): TopicOperation[] {
  if (step.kind === 'deleteTopic') return [{ kind: 'delete' }];
  if (step.kind === 'addPartitions') return [{ kind: 'addPartitions' }];
  if (step.kind !== 'alterConfigs') return [];
  const values = step.changes.map(
    (change) => [change.name, change.operation === 'delete' ? null : change.value] as const,
  );
  return [{ kind: 'configure', configs: Object.fromEntries(values) }];
}
