/** Runs and checks the connectors of files, in this process alone. Their positions are those that workers of the group use. */
import { kafkaErrorOf } from '@ottla/client-core';
import { ConnectConfigError, type Finding, type RawConfig } from '@ottla/connect';
import { type Pipeline, pipelineOf, planPipeline } from './config/pipeline.ts';
import { reportRun } from './run-reports.ts';
import { type ConnectOptions, createRuntime, type Runtime } from './runtime.ts';
import { tryRecords } from './tasks/dry-run.ts';
import { alterOffsets, checkConverters, checkPipeline, storedWarnings } from './tasks/operations.ts';
import { Supervisor } from './tasks/supervisor.ts';
import { codeOf, traceOf, unlessAborted } from './tasks/task-run.ts';

export interface RunOptions extends ConnectOptions {
  /** Stops the connectors in good order. */
  readonly signal: AbortSignal;
  /** Deletes the offsets first. */
  readonly resetOffsets?: boolean | undefined;
  moved?(records: number, bytes: number, skipped: number): void;
}

/** Resolves when all sources are done, or after `signal`. Rejects at a failure that a restart cannot mend. */
export async function runConnectors(configs: readonly RawConfig[], options: RunOptions): Promise<void> {
  const runtime = createRuntime(options);
  try {
    const pipelines = configs.map((config) => pipelineOf(config, runtime));
    const twice = pipelines.find(({ name }, index) => pipelines.findIndex((other) => other.name === name) < index);
    if (twice !== undefined) throw new ConnectConfigError(`Two connectors are named ${twice.name}. Rename one.`);
    await unlessAborted(prepare(runtime, pipelines, options), options.signal);
    if (options.signal.aborted) return;
    const moved = (records: number, bytes: number, skipped: number): void => options.moved?.(records, bytes, skipped);
    const supervisors = configs.flatMap((config, index) =>
      Array.from(
        { length: pipelines[index]?.taskCount ?? 0 },
        (_, task) => new Supervisor(runtime, { config, task, moved, isFatal }),
      ),
    );
    await runToEnd(runtime, supervisors, options.signal);
  } finally {
    await runtime.close();
  }
}

/** Waits until all tasks are done, one has failed for good, or `signal` aborts. Then it stops them all. */
export async function runToEnd(
  runtime: Runtime,
  supervisors: readonly Supervisor[],
  signal: AbortSignal,
): Promise<void> {
  const over = new AbortController();
  void reportRun(runtime, supervisors, over.signal);
  const ends = supervisors.map(async ({ ended, connector }) => {
    const cause = await ended;
    if (cause !== undefined) throw new ConnectConfigError(`${connector} has failed: ${cause}`);
  });
  try {
    await unlessAborted(Promise.all(ends), signal);
  } finally {
    over.abort();
    await Promise.all(supervisors.map((supervisor) => supervisor.stop()));
  }
}

/** The findings about a config, the cluster and the other system. */
export async function checkConnector(config: RawConfig, options: ConnectOptions): Promise<Finding[]> {
  const runtime = createRuntime(options);
  try {
    const { pipeline, problems } = planPipeline(config, runtime);
    if (pipeline === undefined) return problems.map(({ message }) => ({ level: 'error', message }));
    const findings = await Promise.all([
      checkPipeline(runtime, pipeline),
      checkConverters(runtime, pipeline),
      checkCluster(runtime, pipeline),
    ]);
    const tried = await tryRecords(runtime, pipeline, findings.flat());
    return [{ level: 'ok', message: 'The settings are valid.' }, ...findings.flat(), ...tried];
  } finally {
    await runtime.close();
  }
}

/** Checks each connector before the start. Nothing is retried, because a failure here is more likely a mistake than an outage. */
export async function prepare(
  runtime: Runtime,
  pipelines: readonly Pipeline[],
  options: Pick<RunOptions, 'signal' | 'resetOffsets'>,
): Promise<void> {
  await runtime.admin.describeCluster();
  for (const pipeline of pipelines) {
    const findings = await checkPipeline(runtime, pipeline, { isStart: true, isReset: options.resetOffsets === true });
    // A change source logs its findings itself at each start.
    const isLogged = pipeline.plugin.kind === 'source' && pipeline.plugin.takesSnapshots === true;
    for (const { level, message } of findings)
      if (level === 'warning' && !isLogged)
        runtime.logger.warn('connect.check.warning', { connector: pipeline.name, reason: message });
    const errors = findings.filter(({ level }) => level === 'error').map(({ message }) => message);
    if (errors.length > 0) throw new ConnectConfigError(`${pipeline.name} cannot start: ${errors.join('\n')}`);
    if (options.resetOffsets === true && !options.signal.aborted) await alterOffsets(runtime, pipeline);
  }
}

/** Whether a failure ends the run. Fencing does, because a fenced task would fence its successor if it started again. */
export function isFatal(error: unknown): boolean {
  const isRefused = /AUTH\w+_FAILED$|TOO_LARGE$/.test(kafkaErrorOf(error) ?? '');
  return isRefused || ['CONNECT_CONFIG', 'CONNECT_DATA', 'producerFenced'].includes(codeOf(error));
}

async function checkCluster(runtime: Runtime, pipeline: Pipeline): Promise<Finding[]> {
  try {
    const existing = new Set((await runtime.admin.listTopics()).map(({ name }) => name));
    const missing = pipeline.common.topics.filter((topic) => !existing.has(topic));
    const warnings = missing.map((topic) =>
      pipeline.scrubber.text(`The topic ${topic} does not exist yet. The sink will wait for it.`),
    );
    return [
      { level: 'ok', message: 'The cluster responds.' },
      ...warnings.map((message) => ({ level: 'warning', message }) as const),
      ...(await storedWarnings(runtime, pipeline)),
    ];
  } catch (error) {
    return [{ level: 'error', message: `The cluster cannot be used: ${traceOf(error, pipeline)}` }];
  }
}
