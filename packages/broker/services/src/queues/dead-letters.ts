/** Writes records that have failed for good to the topic of their group, with Kafka's headers (KIP-1191). */
import { nodeCaller } from '@ottla/admission';
import { describeError, ErrorCode, jobIdOf, releaseAll, type TopicLife } from '@ottla/base';
import { lifeOf, topicByName, topicConfigDeclarations, topicConfigValue } from '@ottla/metadata-core';
import { type Partition, topicNamed } from '@ottla/partitions';
import type { DeadLetterIntent, RecordFailures } from '@ottla/queue-core';
import { type BatchRecord, type NewRecord, RecordBatchBuilder } from '@ottla/record-batch';
import { peerSharesService } from '@ottla/rpc';
import type { ShareRules } from '../groups/share-rules.ts';
import { deadLetterBatchBytesMax, deadLetterBytesMax, deliveryBytesMax, peerCallMsMax } from '../limits.ts';
import type { QueuesContext } from './context.ts';
import { allowLargeLetters, replaceDeletedLetterTopic } from './dead-letter-topic.ts';
import { readRanges } from './read-ranges.ts';
import { recordsIn } from './scan-log.ts';

interface LetterSource {
  readonly groupId: string;
  readonly partition: Partition;
  readonly rules: ShareRules;
  readonly life: TopicLife;
  readonly bytesPerOffset: number;
}

type LetterIntent = Omit<DeadLetterIntent, 'failures'> & {
  readonly failures: RecordFailures | 'too-large' | undefined;
};

const encoder = new TextEncoder();
const sentences = {
  rejected: 'A worker has rejected the record.',
  failed: 'The last delivery has failed.',
  unanswered:
    'The worker of the last delivery did not answer: its lock expired, or its connection ended. It may have crashed, or blocked its event loop.',
} as const;

/** Writes one batch with the first letters, and returns their offsets. Throws with the reason if it cannot. */
export async function writeDeadLetters(
  context: QueuesContext,
  source: Omit<LetterSource, 'life'>,
  intents: readonly DeadLetterIntent[],
): Promise<number[]> {
  const { deadLetterTopic: topic } = source.rules;
  // The group no longer has a dead-letter topic, so there is nothing to write, and all records count as done.
  if (topic === '') return intents.map(({ offset }) => offset);
  await replaceDeletedLetterTopic(context, source.groupId, source.rules);
  const image = context.metadata.image();
  const partitions = topicByName(image, topic)?.partitions ?? [];
  const takesDeadLetters = topicConfigDeclarations.errorsDeadletterqueueGroupEnable;
  if (partitions.length === 0 || !topicConfigValue(image, topic, context.defaults, takesDeadLetters))
    throw new Error(`topic ${topic} must exist and have ${takesDeadLetters.name}=true`);
  const allowedBytes = topicConfigValue(image, topic, context.defaults, topicConfigDeclarations.maxMessageBytes);
  const own = image.topics.get(source.partition.topicId);
  if (own === undefined) throw new Error('the topic of the jobs was deleted');
  const { batch, offsets } = await lettersOf(
    context,
    { ...source, life: lifeOf(own) },
    intents,
    Math.min(allowedBytes, deadLetterBytesMax),
  );
  const partition = source.partition.index % partitions.length;
  const leader = partitions[partition]?.leader;
  const result =
    leader === undefined
      ? undefined
      : await context.peers.call(leader, peerSharesService.appendDeadLetters, { topic, partition, batch });
  if (result?.code === ErrorCode.NONE) return offsets;
  throw new Error(`partition ${partition} of ${topic}: ${result?.message ?? 'its leader does not answer'}`);
}

export function serveDeadLetters({ server, produce }: QueuesContext): void {
  server.handle(peerSharesService.appendDeadLetters, ({ topic, partition, batch }) => {
    // Copy the batch, because the log keeps these bytes after the call.
    const partitions = [{ topic: topicNamed(topic), partition, batches: new Uint8Array(batch) }];
    const request = { acks: 'all', timeoutMs: peerCallMsMax, transactionalId: undefined, partitions } as const;
    return new Promise((resolve) => {
      produce.produce(nodeCaller, request, ([result]) => {
        const code = result?.error ?? ErrorCode.REQUEST_TIMED_OUT;
        resolve({ code, message: result?.message || describeError(code).sentence });
      });
    });
  });
}

/** Builds one batch with the dead letters of the first intents, as many as fit, and returns it with the offsets of their jobs. */
async function lettersOf(
  context: QueuesContext,
  source: LetterSource,
  intents: readonly DeadLetterIntent[],
  allowedBytes: number,
): Promise<{ readonly batch: Uint8Array; readonly offsets: number[] }> {
  const { partition } = source;
  const { startOffset } = partition.records;
  const copied = source.rules.copiesDeadRecords ? intents.filter(({ offset }) => offset >= startOffset) : [];
  const ranges = copied.map(({ offset }) => ({ startOffset: offset, endOffset: offset + 1, deliveries: 0 }));
  const read = await readRanges(context, partition, ranges, {
    bytesMax: deliveryBytesMax,
    bytesPerOffset: source.bytesPerOffset,
  });
  try {
    const originals = await recordsIn(context, read.batches, new Set(copied.map(({ offset }) => offset)));
    const timestampMs = context.clock.wallMs();
    const batchBytesMax = Math.min(allowedBytes, deadLetterBatchBytesMax);
    let builder = new RecordBatchBuilder({ batchBytesMax });
    const offsets: number[] = [];
    // A record in a damaged batch gets a letter without its bytes.
    const endOffset = (read.left[0]?.startOffset ?? Infinity) + Number(read.error === ErrorCode.CORRUPT_MESSAGE);
    for (const intent of intents) {
      if (intent.offset >= endOffset) break;
      const original = originals.get(intent.offset);
      const omitted = original === undefined && source.rules.copiesDeadRecords ? 'unreadable' : undefined;
      if (!builder.tryAppend({ ...letterOf(source, intent, original, omitted), timestampMs })) break;
      const topic = source.rules.deadLetterTopic;
      const bytesMax =
        builder.estimatedSizeBytes > allowedBytes
          ? await allowLargeLetters(context, topic, allowedBytes)
          : allowedBytes;
      // Only the first letter of a batch can be too large. Shrink it: first omit its failures, then the job's record instead, then both.
      const withoutFailures = { ...intent, failures: intent.failures && ('too-large' as const) };
      const smallerLetters = [
        () => letterOf(source, withoutFailures, original, omitted),
        () => letterOf(source, intent, undefined, 'too-large'),
        () => letterOf(source, withoutFailures, undefined, 'too-large'),
      ];
      for (const smaller of smallerLetters) {
        if (builder.estimatedSizeBytes <= bytesMax) break;
        builder = new RecordBatchBuilder({ batchBytesMax });
        builder.tryAppend({ ...smaller(), timestampMs });
      }
      offsets.push(intent.offset);
    }
    if (offsets.length === 0) throw new Error(`offset ${intents[0]?.offset} cannot be read`);
    return { batch: builder.build(context.compression, context.crc32c), offsets };
  } finally {
    releaseAll(read.bufferRefs);
  }
}

function letterOf(
  { groupId, partition, life }: LetterSource,
  { offset, deliveries, cause, failures }: LetterIntent,
  original: BatchRecord | undefined,
  omitted: 'unreadable' | 'too-large' | undefined,
): Omit<NewRecord, 'timestampMs'> {
  const facts = {
    topic: partition.topicName,
    partition: partition.index,
    offset,
    group: groupId,
    'delivery.count': deliveries,
    cause: cause.kind,
    ...(life.id === life.originId ? {} : { id: jobIdOf(life, partition.index, offset) }),
    ...(omitted === undefined ? {} : { omitted }),
    ...factsOf(failures),
  };
  const headers = [
    ...(original?.headers ?? []),
    ...Object.entries(facts).map(([name, fact]) => ({
      key: `__dlq.errors.${name}`,
      value: encoder.encode(String(fact)),
    })),
    {
      key: '__dlq.errors.message',
      value: cause.reason.length > 0 ? cause.reason : encoder.encode(sentences[cause.kind]),
    },
  ];
  return { key: original?.key ?? null, value: original?.value ?? null, headers };
}

function factsOf(failures: LetterIntent['failures']): Record<string, string> {
  if (failures === undefined) return {};
  if (failures === 'too-large') return { 'failures.omitted': failures };
  const { stack, attempts } = failures;
  const rows = attempts.map(({ attempt, atMs, worker, error }) => ({ attempt, at: new Date(atMs), worker, error }));
  return { stack, worker: attempts.at(-1)?.worker ?? '', failures: JSON.stringify(rows) };
}
