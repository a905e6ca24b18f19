/** `ottla connect rebuild`. The source copies the table first, so the sink gives up its rows only when the topic has all new ones. */

import { pollUntil } from '@ottla/base';
import { defaultClientPlatform } from '@ottla/client-core';
import { ConnectConfigError, type CopyStart, createPluginContext } from '@ottla/connect';
import { jsonOf } from '@ottla/coordination';
import { keyPathOf } from './keys.ts';
import { refillProblemMsMax, requestPollMs, topicCheckMs } from './limits.ts';
import { createRuntime, type Runtime } from './runtime.ts';
import { problemOfSink } from './sink-problems.ts';
import { Positions } from './tasks/positions.ts';
import { type RebuildRequest, unfilledPartitions } from './tasks/rebuilds.ts';
import { copyStartOf, requestSnapshot, type SnapshotOptions } from './tasks/snapshots.ts';

export interface RebuildOptions extends SnapshotOptions {
  /** Without it, nothing changes. */
  readonly execute?: boolean | undefined;
  /** Default: the one source of the group that writes the topic. */
  readonly source?: string | undefined;
  /** Fills the table from the records that the topic has, without a source. */
  readonly fromBeginning?: boolean | undefined;
  /** Called when the request for the sink is stored. */
  requested?(): void;
  /** Called when the sink has emptied the table. */
  emptied?(): void;
}

export interface RebuildResult {
  /** `copying`, `requested` and `filling`: the signal has ended the wait in that step. */
  readonly state: 'planned' | 'copying' | 'requested' | 'filling' | 'done';
  readonly source: string | null;
  readonly notes: readonly string[];
}

/** Waits until the table is complete. A refusal is a `ConnectConfigError`, and so is a sink that fails before that. */
export async function requestRebuild(sink: string, topic: string, options: RebuildOptions): Promise<RebuildResult> {
  const runtime = createRuntime(options);
  try {
    const first = await copyStartOf(runtime, topic, 'earliest');
    if (first === undefined)
      throw new ConnectConfigError(`The topic ${topic} does not exist. Give the topic that fills the table.`);
    const source = await sourceOf(runtime, sink, topic, options);
    const isCut = source === null && first.offsets.some((offset) => offset > 0);
    const notes = isCut ? [`${topic} has deleted its first records, so the table will lack their rows.`] : [];
    await refuseIfStuck(runtime, sink, topic, options);
    if (options.execute !== true) return { state: 'planned', source, notes };
    const start = source === null ? first : await copyTable(runtime, source, topic, options);
    if (start === undefined) return { state: 'copying', source, notes };
    // A copy may take hours.
    await refuseIfStuck(runtime, sink, topic, options);
    const response = await askSink(runtime, sink, start, options);
    if (response.state === 'refused') throw new ConnectConfigError(response.notes.join(' '));
    const state = response.state === 'done' ? await awaitRefill(runtime, sink, response, options) : response.state;
    return { state, source, notes: [...notes, ...response.notes] };
  } finally {
    await runtime.close();
  }
}

/** The source that writes the topic; null with `fromBeginning`. Also checks the sink's name. The lookup needs feature level 11. */
async function sourceOf(
  runtime: Runtime,
  sink: string,
  topic: string,
  options: RebuildOptions,
  waitedMs = 0,
): Promise<string | null> {
  const { admin, group } = runtime;
  const uses = (await admin.uses.list([topic])).uses.filter(
    ({ kind, name }) => kind === 'connector' && name.startsWith(`${group}/`),
  );
  const namesOf = (wanted: string): string[] =>
    uses.flatMap(({ role, name }) => (role === wanted ? name.slice(group.length + 1) : []));
  const sinks = namesOf('reads');
  if (sinks.length > 0 && !sinks.includes(sink))
    throw new ConnectConfigError(`No sink named ${sink} reads ${topic}. These do: ${sinks.join(', ')}.`);
  if (options.fromBeginning === true) return null;
  const [source, other] = options.source === undefined ? namesOf('writes') : [options.source];
  if (source !== undefined && other === undefined) return source;
  // A source declares a new topic at its next check. The sink may have failed at a record of it, and advised this command, before that.
  if (source === undefined && waitedMs < 3 * topicCheckMs && !options.signal.aborted) {
    await createPluginContext({ signal: options.signal }).sleep(requestPollMs);
    return sourceOf(runtime, sink, topic, options, waitedMs + requestPollMs);
  }
  throw new ConnectConfigError(
    `${source === undefined ? 'No known source' : 'More than one source'} of the group ${group} writes ${topic}. Name the one that has all rows with --source, or give --from-beginning to fill the table from the records that the topic has.`,
  );
}

/** Throws if the sink has a problem that a rebuild would not mend. A failing task still empties the table, which would stay empty. */
async function refuseIfStuck(runtime: Runtime, sink: string, topic: string, { force }: RebuildOptions): Promise<void> {
  const problem = await problemOfSink(runtime, sink, topic);
  if (problem === undefined || problem.kind === 'topic' || (problem.kind === 'other' && force === true)) return;
  const advice = problem.kind === 'other' ? ' Mend its failure first, or add --force if this table is the cause.' : '';
  throw new ConnectConfigError(
    `The table of ${topic} stays as it is, because the sink could not fill it again.${advice} ${problem.message}`,
  );
}

/** Has the source copy the table, and returns where the copy starts in the topic. Undefined if the signal has ended the wait. */
async function copyTable(
  runtime: Runtime,
  source: string,
  topic: string,
  options: RebuildOptions,
): Promise<CopyStart | undefined> {
  const { topics } = await new Positions(runtime, source).readWithTopics(options.signal);
  const [origin = topic, other] = topics.get(topic)?.origins ?? [];
  if (other !== undefined)
    throw new ConnectConfigError(
      `${topic} has the rows of several tables, so one copy cannot replace them. Give --from-beginning.`,
    );
  const progress = await requestSnapshot(source, origin, options);
  if (progress?.state === 'refused')
    throw new ConnectConfigError(progress.message ?? `${source} has refused the copy.`);
  if (progress?.state !== 'done') return undefined;
  if (progress.start?.topic === topic) return progress.start;
  throw new ConnectConfigError(
    progress.message ?? `${source} has not copied a table to ${topic}. Give --from-beginning.`,
  );
}

async function askSink(
  runtime: Runtime,
  sink: string,
  start: CopyStart,
  options: RebuildOptions,
): Promise<RebuildRequest> {
  const context = createPluginContext({ signal: options.signal });
  const id = context.clock.wallMs().toString(36);
  const endOffsets = (await copyStartOf(runtime, start.topic, 'latest'))?.offsets ?? [];
  let request: RebuildRequest = { ...start, id, endOffsets, state: 'requested', notes: [] };
  await runtime.coordination.put(keyPathOf(runtime.group, 'rebuilds', sink, start.topic), JSON.stringify(request));
  options.requested?.();
  while (request.state === 'requested' && !options.signal.aborted) {
    await context.sleep(requestPollMs);
    request = await storedRequest(runtime, sink, start.topic);
  }
  return request;
}

/** Waits until the table is filled. A problem counts only if it lasts, because the status may still show the old failure. */
async function awaitRefill(
  runtime: Runtime,
  sink: string,
  { topic, notes }: RebuildRequest,
  options: RebuildOptions,
): Promise<'filling' | 'done'> {
  options.emptied?.();
  let problemMs = 0;
  const polling = { intervalMs: requestPollMs, signal: options.signal };
  const isFilled = await pollUntil(defaultClientPlatform(), polling, async () => {
    // A second command may have replaced the request.
    const request = await storedRequest(runtime, sink, topic);
    if (request.state === 'refused') throw new ConnectConfigError([...notes, ...request.notes].join(' '));
    if ((await unfilledPartitions(runtime, sink, request)).length === 0) return true;
    const problem = await problemOfSink(runtime, sink, topic);
    if (problem !== undefined) problemMs += requestPollMs;
    if (problem !== undefined && problemMs > refillProblemMsMax)
      throw new ConnectConfigError(
        `${notes.join(' ')} The table is INCOMPLETE until the sink can continue. ${problem.message}`,
      );
    return false;
  });
  return isFilled === true ? 'done' : 'filling';
}

async function storedRequest({ coordination, group }: Runtime, sink: string, topic: string): Promise<RebuildRequest> {
  const key = await coordination.get(keyPathOf(group, 'rebuilds', sink, topic));
  if (key !== undefined) return jsonOf(key) as RebuildRequest;
  throw new ConnectConfigError(`The request was withdrawn, because ${sink} was deleted or its offsets were changed.`);
}
