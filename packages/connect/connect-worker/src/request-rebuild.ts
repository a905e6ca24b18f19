/** `ottla connect rebuild`. The source copies the table first, so the sink gives up its rows only when the topic has all new ones. */
import { ConnectConfigError, type CopyStart, createPluginContext } from '@ottla/connect';
import { jsonOf } from '@ottla/coordination';
import { keyPathOf } from './keys.ts';
import { requestPollMs } from './limits.ts';
import { createRuntime, type Runtime } from './runtime.ts';
import { Positions } from './tasks/positions.ts';
import type { RebuildRequest } from './tasks/rebuilds.ts';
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
}

export interface RebuildResult {
  /** `copying` and `requested`: the signal has ended the wait for the source, or for the sink. */
  readonly state: 'planned' | 'copying' | 'requested' | 'done';
  readonly source: string | null;
  readonly notes: readonly string[];
}

/** A refusal is a `ConnectConfigError`. */
export async function requestRebuild(sink: string, topic: string, options: RebuildOptions): Promise<RebuildResult> {
  const runtime = createRuntime(options);
  try {
    const first = await copyStartOf(runtime, topic, 'earliest');
    if (first === undefined)
      throw new ConnectConfigError(`The topic ${topic} does not exist. Give the topic that fills the table.`);
    const source = await sourceOf(runtime, sink, topic, options);
    const isCut = source === null && first.offsets.some((offset) => offset > 0);
    const notes = isCut ? [`${topic} has deleted its first records, so the table will lack their rows.`] : [];
    if (options.execute !== true) return { state: 'planned', source, notes };
    const start = source === null ? first : await copyTable(runtime, source, topic, options);
    if (start === undefined) return { state: 'copying', source, notes };
    const answer = await askSink(runtime, sink, start, options);
    if (answer.state === 'refused') throw new ConnectConfigError(answer.notes.join(' '));
    return { state: answer.state, source, notes: [...notes, ...answer.notes] };
  } finally {
    await runtime.close();
  }
}

/** Also checks the name of the sink. Below feature level 11, the cluster knows no connector. */
async function sourceOf(
  { admin, group }: Runtime,
  sink: string,
  topic: string,
  options: RebuildOptions,
): Promise<string | null> {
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
  throw new ConnectConfigError(
    `${source === undefined ? 'No known source' : 'More than one source'} of the group ${group} writes ${topic}. Name the one that has all rows with --source, or give --from-beginning to fill the table from the records that the topic has.`,
  );
}

/** Undefined if the wait was ended. */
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
  { coordination, group }: Runtime,
  sink: string,
  start: CopyStart,
  options: RebuildOptions,
): Promise<RebuildRequest> {
  const context = createPluginContext({ signal: options.signal });
  const path = keyPathOf(group, 'rebuilds', sink, start.topic);
  let request: RebuildRequest = { ...start, id: context.clock.wallMs().toString(36), state: 'requested', notes: [] };
  await coordination.put(path, JSON.stringify(request));
  options.requested?.();
  while (request.state === 'requested' && !options.signal.aborted) {
    await context.sleep(requestPollMs);
    const key = await coordination.get(path);
    if (key === undefined)
      throw new ConnectConfigError(
        `The request was withdrawn, because ${sink} was deleted or its offsets were changed.`,
      );
    request = jsonOf(key) as RebuildRequest;
  }
  return request;
}
