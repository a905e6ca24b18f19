/** The part of `ottla connect check` that takes a few records of each topic through a sink's converters and transforms. It writes nothing. */
import { counted } from '@ottla/base';
import { type Finding, isRetriable, type PartitionOffset, type SinkConnector, type SinkDryRun } from '@ottla/connect';
import { Consumer, partitionKey } from '@ottla/consumer';
import type { Pipeline } from '../config/pipeline.ts';
import {
  checkMsMax,
  partitionFetchBytesMin,
  triedPartitionsMax,
  triedReadMsMax,
  triedRecordsMax,
  triedTopicsMax,
} from '../limits.ts';
import type { Runtime } from '../runtime.ts';
import { groupOffsetsOf } from './operations.ts';
import { sizeOf } from './partition-merge.ts';
import { type Stage, Stages, type StoredRecord } from './stages.ts';
import { codeOf, TaskRun, traceOf } from './task-run.ts';
import { offsetsOf } from './topic-reader.ts';
import { readsTopic } from './topics.ts';

/** The offsets of one partition that are tried. */
interface Sample extends PartitionOffset {
  readonly endOffset: number;
  /** Whether the sink has yet to read them. Otherwise they only stand for the records to come. */
  readonly isAhead: boolean;
}

const subjects: Partial<Record<Stage, string>> = {
  KEY_CONVERTER: 'key.converter cannot read the key of',
  VALUE_CONVERTER: 'value.converter cannot read the value of',
  HEADER_CONVERTER: 'header.converter cannot read a header of',
  TRANSFORMATION: 'A transform fails on',
  TASK_PUT: 'The sink cannot write',
};

/** Runs the dry run of a sink. It is skipped if the `earlier` checks found an error, because the records would fail for the same reason. */
export async function tryRecords(
  runtime: Runtime,
  pipeline: Pipeline,
  earlier: readonly Finding[],
): Promise<Finding[]> {
  const { plugin } = pipeline;
  if (plugin.kind !== 'sink' || earlier.some(({ level }) => level === 'error')) return [];
  let warnings: readonly string[] = [];
  const nothing = (): void => undefined;
  const warned = (all: readonly string[]): void => {
    warnings = all;
  };
  const events = { running: nothing, moved: nothing, skipped: nothing, usesTopic: nothing, warned };
  const stopping = AbortSignal.timeout(checkMsMax);
  const run = new TaskRun({ runtime, pipeline, task: 0, stopping, events });
  try {
    const findings = await run.perform(() => findingsOf(run, plugin));
    if (findings === undefined) throw new Error(`There was no result within ${checkMsMax / 1000} s.`);
    return [...findings, ...warnings.map((message) => ({ level: 'warning', message }) as const)];
  } catch (error) {
    const level = codeOf(error) === 'CONNECT_CONFIG' ? 'error' : 'warning';
    return [{ level, message: `No record could be tried: ${traceOf(error, pipeline)}` }];
  }
}

/**
 * Tries sample records. A failure is an error if the sink would stop at that record, and a warning if it would skip it or start after it.
 */
async function findingsOf(run: TaskRun, plugin: SinkConnector): Promise<Finding[]> {
  const { runtime, pipeline } = run.spec;
  const stages = await Stages.create(run);
  const topics = (await runtime.admin.listTopics()).flatMap(({ name }) => (readsTopic(pipeline, name) ? name : []));
  const samples = await samplesOf(run, topics.slice(0, triedTopicsMax));
  const records = await read(run, samples);
  if (records.length === 0 && samples.length > 0)
    throw new Error(`No record arrived within ${triedReadMsMax / 1000} s.`);
  if (records.length === 0)
    return [{ level: 'ok', message: 'The topics have no records yet, so the converters were not tried.' }];
  const sink = await plugin.dryRun?.(pipeline.config, run.context);
  run.defer(() => sink?.close?.());
  const ahead = new Set(samples.filter(({ isAhead }) => isAhead).map(partitionKey));
  // One finding for each topic and stage, and an error replaces a warning.
  const findings = new Map<string, Finding>();
  for (const record of records)
    for (const [stage, error] of await failuresOf(record, stages, sink)) {
      const { topic, partition, offset } = record;
      const isSkipped = pipeline.common['errors.tolerance'] === 'all' && codeOf(error) !== 'CONNECT_CONFIG';
      const isAhead = ahead.has(partitionKey(record));
      const level = isAhead && !isSkipped ? 'error' : 'warning';
      const earlier = findings.get(`${topic} ${stage}`);
      if (earlier?.level === 'error' || earlier?.level === level) continue;
      const reason = traceOf(error, pipeline).replace(/\.?$/, '.');
      const effect = isSkipped ? ' Such records are skipped.' : isAhead ? '' : ' The sink starts behind this record.';
      const message = `${subjects[stage] ?? ''} the record at offset ${offset} of ${topic}, partition ${partition}: ${reason}${effect}`;
      findings.set(`${topic} ${stage}`, { level, message: pipeline.scrubber.text(message) });
    }
  if (findings.size > 0) return [...findings.values()];
  const topicCount = new Set(records.map(({ topic }) => topic)).size;
  const tried = `${counted(records.length, 'record')} of ${counted(topicCount, 'topic')}`;
  return [{ level: 'ok', message: `A dry run with ${tried} has passed.` }];
}

/** The key and the value are both tried, so that one run shows both mistakes. */
async function failuresOf(
  stored: StoredRecord,
  stages: Stages,
  sink: SinkDryRun | undefined,
): Promise<[Stage, unknown][]> {
  let isDecoded = false;
  try {
    const record = await stages.decode(stored);
    isDecoded = true;
    if (record !== null) await sink?.tryRecord(record);
    return [];
  } catch (error) {
    // An outage of the registry says nothing about the record.
    if (isRetriable(error)) throw error;
    const failure: [Stage, unknown] = [isDecoded ? 'TASK_PUT' : stages.stage, error];
    if (failure[0] !== 'KEY_CONVERTER') return [failure];
    return stages.convertBack({ ...stored, key: null }).then(
      () => [failure],
      (other: unknown) => [failure, ['VALUE_CONVERTER', other]],
    );
  }
}

/** The records with which the sink would begin. If it has none to read in a topic, the last ones. */
async function samplesOf({ spec: { runtime, pipeline } }: TaskRun, topics: readonly string[]): Promise<Sample[]> {
  const committed = new Map((await groupOffsetsOf(runtime, pipeline)).map((one) => [partitionKey(one), one.offset]));
  const isLatest = pipeline.common['consumer.override.auto.offset.reset'] === 'latest';
  const ofTopic = async (topic: string): Promise<Sample[]> => {
    const starts = await offsetsOf(runtime, topic, 'earliest');
    const samples = (await offsetsOf(runtime, topic, 'latest')).flatMap(({ partition, offset: endOffset }) => {
      const startOffset = starts.find((one) => one.partition === partition)?.offset ?? 0;
      const next = Math.max(
        startOffset,
        committed.get(partitionKey({ topic, partition })) ?? (isLatest ? endOffset : 0),
      );
      const isAhead = next < endOffset;
      const offset = isAhead ? next : Math.max(startOffset, endOffset - triedRecordsMax);
      return offset < endOffset ? { topic, partition, offset, endOffset, isAhead } : [];
    });
    return samples.sort((one, other) => Number(other.isAhead) - Number(one.isAhead)).slice(0, triedPartitionsMax);
  };
  return (await Promise.all(topics.map(ofTopic))).flat();
}

async function read({ spec, context }: TaskRun, samples: readonly Sample[]): Promise<StoredRecord[]> {
  if (samples.length === 0) return [];
  const { batchBytes, prefetchBytes } = spec.runtime.memory.share;
  const consumer = new Consumer({
    ...spec.runtime.client,
    isolationLevel: spec.pipeline.common['consumer.override.isolation.level'],
    autoOffsetReset: 'earliest',
    maxPollRecords: triedRecordsMax,
    prefetchBytes,
    maxPartitionFetchBytes: partitionFetchBytesMin,
  });
  const records: StoredRecord[] = [];
  const counts = new Map<string, number>();
  let bytes = 0;
  try {
    consumer.assign(samples.map(({ topic, partition }) => ({ topic, partition })));
    for (const one of samples) consumer.seek(one, one.offset);
    // An open transaction may keep a partition from reaching its end.
    const endMs = context.clock.monotonicMs() + triedReadMsMax;
    for (let open = samples; open.length > 0 && bytes < batchBytes && context.clock.monotonicMs() < endMs;) {
      for (const record of await consumer.poll(50)) {
        const count = counts.get(partitionKey(record)) ?? 0;
        if (count === triedRecordsMax) continue;
        counts.set(partitionKey(record), count + 1);
        records.push(record);
        bytes += sizeOf(record);
      }
      const isRead = (one: Sample): boolean =>
        counts.get(partitionKey(one)) === triedRecordsMax || (consumer.positionNow(one) ?? 0) >= one.endOffset;
      consumer.pause(open.filter(isRead));
      open = open.filter((one) => !isRead(one));
    }
    return records;
  } finally {
    await consumer.close();
  }
}
