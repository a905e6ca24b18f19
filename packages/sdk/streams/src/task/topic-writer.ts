/** Encodes the results of a task for one topic, and adds them to its outputs. */
import type { Codec } from '../encoding/codec.ts';
import type { TaskContext, TopicRef } from '../graph/graph.ts';
import { stampName } from '../order/marks.ts';
import type { Notices } from './notices.ts';
import { checkRules, type OutputRecord, pairsOf, type TopicRules } from './records.ts';
import { weightOf } from './sorted-input.ts';
import type { TaskOrder } from './task-order.ts';
import type { TaskTime } from './task-time.ts';
import type { ResultWriter } from './task-tracing.ts';

interface WritingTask extends Pick<TaskContext, 'headers' | 'horizonMs' | 'wallMs'> {
  readonly recordBytesMax: number;
  readonly sequence: number;
  readonly order: TaskOrder | undefined;
  readonly time: TaskTime;
  readonly outputs: OutputRecord[];
  unsentBytes: number;
}

interface Target {
  readonly ref: TopicRef;
  readonly topic: string;
  readonly keys: Codec;
  readonly values: Codec;
}

/** Gets its optional fields by assignment. After a leading spread, V8 would give each record a hidden class of its own. */
type Draft = { -readonly [Name in keyof OutputRecord]: OutputRecord[Name] };

export function topicWriter(
  task: WritingTask,
  setup: { readonly notices: Notices; readonly rules: ReadonlyMap<string, TopicRules> },
  { ref, topic, keys, values }: Target,
): ResultWriter {
  const writesHeaders = keys.writesHeaders || values.writesHeaders;
  const onLoss = setup.notices.lossesIn(`topic ${topic}`);
  const sorted = task.order?.outputOf(ref);
  return (key, value, timestamp, partition, given = task.headers) => {
    const own = writesHeaders ? [...given] : undefined;
    const keyBytes = key === null ? null : keys.encode(key, own, onLoss);
    const valueBytes = value === null ? null : values.encode(value, own, onLoss);
    const headers = own ?? given;
    let bytes = (keyBytes?.length ?? 0) + (valueBytes?.length ?? 0);
    if (headers.length > 0) for (const header of headers) bytes += header.key.length * 3 + (header.value?.length ?? 0);
    if (bytes > task.recordBytesMax)
      throw new RangeError(`a record for ${topic} has ${bytes} bytes; keep it smaller, or raise maxRequestSize`);
    task.unsentBytes += bytes;
    const record: Draft = { topic, key: keyBytes, value: valueBytes, timestamp };
    if (partition !== undefined) record.partition = partition;
    if (sorted !== undefined) {
      const stamp = sorted.stamp(timestamp > task.horizonMs ? -1 : timestamp, task.sequence, weightOf(bytes));
      record.headers = [...pairsOf(headers), [stampName, stamp]];
    } else if (headers.length > 0) record.headers = pairsOf(headers);
    if (ref.isInternal) {
      const results = task.time.resultsIn(ref);
      if (results !== undefined && timestamp > results.writtenMs && timestamp <= task.horizonMs)
        results.writtenMs = timestamp;
    } else {
      const rules = setup.rules.get(topic);
      if (rules !== undefined) checkRules(rules, record, bytes, task.wallMs);
    }
    task.outputs.push(record);
  };
}
