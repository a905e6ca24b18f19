/** One run of `apply`: read, plan, validate, change, and compare again. It keeps no state, so the next run continues a broken one. */
import { messageOf, topicsText } from '@ottla/base';
import { ApplyError, type Problem } from './apply-error.ts';
import { type Clients, collect, retrying } from './cluster/clients.ts';
import { consultUses } from './cluster/consult-uses.ts';
import { readState } from './cluster/read-state.ts';
import { performStep, validateStep } from './cluster/steps.ts';
import { keyIndexConfig } from './configs.ts';
import type { ClusterFile } from './model.ts';
import type { Change, ChangeDescription, Step } from './plan/change.ts';
import { type Plan, planChanges } from './plan/plan.ts';

export interface ApplyOptions {
  /** Validates and reports the changes, and makes none. */
  readonly planOnly?: boolean | undefined;
  /** The prefixes within which objects are deleted if the file lacks them. `*` stands for all names. */
  readonly prune?: readonly string[] | undefined;
  /** Lets `prune` delete topics too. */
  readonly deleteTopics?: boolean | undefined;
  /** Called before the first change, or before its refusal, with each note about the records and uses that the changes affect. */
  readonly onConsequence?: (note: string) => void;
  /** Called after each change that was made. */
  readonly onChange?: (change: ChangeDescription) => void;
}

export interface ApplyResult {
  readonly changes: readonly ChangeDescription[];
  readonly notes: readonly string[];
}

/** Rejects with an `ApplyError`, or with the error of an SDK if the cluster cannot be read before the first change. */
export async function applyFile(clients: Clients, file: ClusterFile, options: ApplyOptions = {}): Promise<ApplyResult> {
  const { changes, notes: planNotes, problems } = await readAndPlan(clients, file, options);
  const refusals = await collect(changes, (change) => attempt(clients, change, stepsToValidate(change), validateStep));
  if (problems.length + refusals.size > 0)
    throw new ApplyError('refused', file.path, [...problems, ...refusals.values()]);
  const affected = await consultUses(clients, file, changes);
  if (affected.problems.length > 0) {
    for (const note of affected.notes) options.onConsequence?.(note);
    throw new ApplyError('refused', file.path, affected.problems);
  }
  const notes = [...planNotes, ...affected.notes];
  const result = { changes: changes.map(describe), notes };
  if (options.planOnly === true || changes.length === 0)
    return { ...result, notes: [...notes, ...(await singleCopyNotes(clients, file))] };
  for (const note of affected.notes) options.onConsequence?.(note);
  for (const batch of batchesOf(changes)) {
    const failure = await attempt(clients, batch[0], stepsOf(batch), performStep);
    if (failure !== undefined) throw new ApplyError('incomplete', file.path, [failure]);
    for (const change of batch) options.onChange?.(describe(change));
  }
  return {
    ...result,
    notes: [...notes, ...(await singleCopyNotes(clients, file)), ...(await compareAgain(clients, file, options))],
  };
}

async function readAndPlan(
  clients: Clients,
  file: ClusterFile,
  { prune = [], deleteTopics = false }: ApplyOptions,
): Promise<Plan> {
  const pruning = { prefixes: prune, deletesTopics: deleteTopics };
  const state = await retrying(clients, () => readState(clients, file, pruning));
  return planChanges(file, state, pruning);
}

/**
 * The steps that the cluster can validate in advance. Only the first one if it creates the topic or drops its key index, because the later
 * steps would be refused until it is done.
 */
function stepsToValidate({ steps, fields }: Change): readonly Step[] {
  const dropsIndex = fields.some(({ name, from }) => name === keyIndexConfig && from === 'true');
  return steps[0]?.kind === 'createTopic' || dropsIndex ? steps.slice(0, 1) : steps;
}

async function attempt(
  clients: Clients,
  { kind, name, line }: Change,
  steps: readonly Step[],
  call: (clients: Clients, step: Step) => Promise<unknown>,
): Promise<Problem | undefined> {
  try {
    for (const step of steps) await retrying(clients, () => call(clients, step));
    return undefined;
  } catch (error) {
    const reason = messageOf(error);
    return { line, message: reason.includes(`${kind} ${name}`) ? reason : `${kind} ${name}: ${reason}` };
  }
}

const describe = ({ action, kind, name, fields, line }: Change): ChangeDescription => ({
  action,
  kind,
  name,
  fields,
  line,
});

type Batch = [Change, ...Change[]];

/** ACLs go into one call. One by one, an allowing rule would be in effect before the denying rule that limits it. */
function batchesOf(changes: readonly Change[]): Batch[] {
  const batches: Batch[] = [];
  for (const change of changes) {
    const last = batches.at(-1);
    if (change.kind === 'acl' && last?.[0].kind === 'acl' && last[0].action === change.action) last.push(change);
    else batches.push([change]);
  }
  return batches;
}

function stepsOf(batch: Batch): readonly Step[] {
  const [{ kind, action, steps }] = batch;
  if (kind !== 'acl') return steps;
  const acls = batch.flatMap((change) => change.steps).flatMap((step) => ('acls' in step ? step.acls : []));
  // The SDK splits a long list, so denying rules are created first and deleted last.
  acls.sort((left, right) => left.permission.localeCompare(right.permission));
  return [action === 'create' ? { kind: 'createAcls', acls: acls.reverse() } : { kind: 'deleteAcls', acls }];
}

/** Rejects if an object of the file still differs, or if a pruned one is back. Resolves with notes. */
async function compareAgain(clients: Clients, file: ClusterFile, options: ApplyOptions): Promise<string[]> {
  const plan = await readAndPlan(clients, file, options).catch(messageOf);
  // The new ACLs may have taken the user's right to read.
  if (typeof plan === 'string') return [`all changes were made, but could not be read back: ${plan}`];
  // The configs of a broker come from that broker, which may not have the latest metadata yet.
  const remaining = plan.changes
    .filter(({ kind, name }) => kind !== 'broker' || name === 'all')
    .map(({ kind, name, line }) => {
      const hidden = kind === 'schedule' ? 'the user may lack the right to read its topic, or ' : '';
      return {
        line,
        message: `${kind} ${name} still differs from the file; ${hidden}another client may have changed it`,
      };
    });
  if (remaining.length + plan.problems.length === 0) return [];
  throw new ApplyError('incomplete', file.path, [...remaining, ...plan.problems]);
}

/** Warns of topics with three or more replicas in the file that inherit `min.insync.replicas=1`, as those from earlier versions do. */
async function singleCopyNotes({ admin }: Clients, file: ClusterFile): Promise<readonly string[]> {
  const config = 'min.insync.replicas';
  if (file.brokers.some(({ name, configs }) => name === 'all' && Number(configs[config]) > 1)) return [];
  const named = file.topics.filter(({ replicationFactor = 0, configs }) => replicationFactor >= 3 && !configs[config]);
  const values = await collect(
    named.map(({ name }) => name),
    async (name) => {
      // The topic may not exist yet.
      const [found] = await admin.describeConfigs({ type: 'topic', name }, [config]).catch(() => []);
      return found?.source === 'topic' ? undefined : found?.value;
    },
  );
  const names = [...values.keys()].filter((name) => values.get(name) === '1');
  if (names.length === 0) return [];
  return [
    `${config} is 1 for ${topicsText(names)}, so acks=all may be acknowledged with one copy; beside replicationFactor, write the config ${config}: 2`,
  ];
}
