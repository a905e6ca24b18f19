/** Reads the next batches of one partition from both sides, as a consumer would, and compares them. */
import { nodeCaller } from '@ottla/admission';
import { backgroundStep, ErrorCode, outcome } from '@ottla/base';
import type { SourceClient } from '@ottla/kafka-source';
import { schemasWith, topicByName, topicConfigDeclarations, topicConfigValue } from '@ottla/metadata-core';
import {
  batchBaseOffset,
  batchEndOffset,
  batchIsControl,
  forEachBatch,
  RecordBatchError,
  RecordCursor,
  schemaHeaderOf,
  schemaIdOf,
} from '@ottla/record-batch';
import type { VerifyMirrorRequest, VerifyMirrorResponse } from '@ottla/rpc';
import type { FetchReply } from '@ottla/services';
import { compareBatches } from '../plans/compare-batches.ts';
import { namesShownMax, verifyPageBytes, verifyWaitMsMax } from '../plans/limits.ts';
import { MirrorError } from '../plans/notices.ts';
import { partitionKey } from '../plans/plan-offsets.ts';
import { isCopyOf } from '../plans/plan-topics.ts';
import type { MirrorSync } from '../sync/mirror-sync.ts';
import { registrySetting } from '../sync/read-registry.ts';
import { type ListedTopic, listTopics, readOffsets, responseText } from '../sync/read-source.ts';
import { errorOf, type SyncContext } from '../sync/sync-context.ts';
import { sourceSetting } from './definition.ts';

/** Compares the next range of offsets. Rejects with a retriable error if a leader of either side changes, or records are deleted. */
export async function verifyPage(
  context: SyncContext,
  sync: MirrorSync,
  request: VerifyMirrorRequest,
): Promise<VerifyMirrorResponse> {
  const { topic: name, partition, endOffset } = request;
  const topic = topicByName(context.metadata.image(), name);
  if (topic?.mirror?.link !== sync.name)
    throw new MirrorError(`mirror ${sync.name} has no topic ${name.slice(0, 249)}`, ErrorCode.INVALID_REQUEST);
  const emptyPage = {
    startOffset: endOffset,
    endOffset,
    batches: 0,
    sizeBytes: 0,
    compactedRecords: 0,
    uncopiedOffsets: 0,
    unknownSchemaIds: [],
  };
  const ownStart = Math.max(request.startOffset, await startOfCopy(context, request));
  if (request.schemasOnly) {
    const batches = ownStart < endOffset ? await readCopy(context, { ...request, startOffset: ownStart }) : [];
    const last = batches.at(-1);
    if (last === undefined) return emptyPage;
    return {
      ...emptyPage,
      startOffset: ownStart,
      endOffset: batchEndOffset(last, 0),
      unknownSchemaIds: await unknownIds(context, request, batches),
    };
  }
  const { source } = sync.connection;
  const [listed] = await listTopics(source, [name]);
  if (listed === undefined || listed.errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
    return { ...emptyPage, difference: 'the source has no such topic' };
  if (listed.errorCode !== ErrorCode.NONE) throw tryAgain(responseText(listed.errorCode));
  if (!isCopyOf(topic, listed.topicId))
    return { ...emptyPage, difference: 'the source has another topic with this name' };
  const asked = {
    ...listed,
    partitions: listed.partitions.filter(({ partitionIndex }) => partitionIndex === partition),
  };
  const [sourceStart, sourceEnd] = await Promise.all([
    sourceOffset(source, asked, 'start'),
    sourceOffset(source, asked, 'end'),
  ]);
  if (sourceEnd < endOffset)
    return { ...emptyPage, difference: `the source ends at offset ${sourceEnd}, and the copy at ${endOffset}` };
  // After the promotion, this cluster's retention deletes records too.
  if (topic.mirror.phase !== 'promoted' && ownStart > Math.max(request.startOffset, sourceStart))
    return { ...emptyPage, difference: `the source starts at offset ${sourceStart}, and the copy at ${ownStart}` };
  const range = { ...request, startOffset: Math.max(ownStart, sourceStart) };
  const page = range.startOffset < endOffset ? await compareRange(context, sync, asked, range) : emptyPage;
  return { ...page, uncopiedOffsets: sourceEnd - Math.max(endOffset, Math.min(sourceStart, sourceEnd)) };
}

async function compareRange(
  context: SyncContext,
  sync: MirrorSync,
  listed: ListedTopic,
  range: VerifyMirrorRequest,
): Promise<Omit<VerifyMirrorResponse, 'uncopiedOffsets'>> {
  const { metadata, defaults, compression } = context;
  const [theirs, ours] = await Promise.all([
    readSource(sync.connection.source, listed, range),
    readCopy(context, range),
  ]);
  const policy = topicConfigValue(metadata.image(), range.topic, defaults, topicConfigDeclarations.cleanupPolicy);
  const hasRegistry = sourceSetting(sync.mirror, registrySetting) !== undefined;
  return {
    ...compareBatches(theirs, ours, { ...range, compression, isCompacted: policy.includes('compact') }),
    startOffset: range.startOffset,
    sizeBytes: theirs.reduce((sum, { length }) => sum + length, 0),
    unknownSchemaIds: hasRegistry ? await unknownIds(context, range, ours) : [],
  };
}

async function startOfCopy(
  { services }: SyncContext,
  { topic: name, partition }: VerifyMirrorRequest,
): Promise<number> {
  const question = {
    topic: { name, topicId: undefined },
    partition,
    currentLeaderEpoch: -1,
    at: { kind: 'earliest' },
  } as const;
  const [start] = await services.offsets.listOffsets(nodeCaller, 'readUncommitted', [question]);
  if (start?.error !== ErrorCode.NONE) throw errorOf(outcome(start?.error ?? ErrorCode.NOT_LEADER_OR_FOLLOWER));
  return start.offset;
}

async function sourceOffset(source: SourceClient, topic: ListedTopic, at: 'start' | 'end'): Promise<number> {
  const [offset] = (await readOffsets(source, [topic], at)).values();
  if (offset === undefined) throw tryAgain('its leader at the source does not respond');
  return offset;
}

async function readCopy(
  { services }: SyncContext,
  { topic: name, partition, startOffset }: VerifyMirrorRequest,
): Promise<Uint8Array[]> {
  const bytesMax = verifyPageBytes;
  const topic = { name, topicId: undefined };
  const partitions = [
    { topic, partition, fetchOffset: startOffset, bytesMax, currentLeaderEpoch: -1, lastFetchedEpoch: -1 },
  ];
  const { results, heldBytes, bufferRefs } = await new Promise<FetchReply>((resolve) => {
    services.fetch.fetch(
      nodeCaller,
      { maxWaitMs: verifyWaitMsMax, minBytes: 1, bytesMax, isolation: 'readUncommitted', partitions },
      resolve,
    );
  });
  const batches = results.flatMap(({ chunks }) => chunks.flatMap(copiedBatches));
  services.fetch.release(heldBytes);
  for (const ref of bufferRefs) ref.release();
  if (batches.length > 0) return batches;
  const error = results[0]?.error ?? ErrorCode.NONE;
  throw tryAgain(
    `${partitionKey(name, partition)} gives no batch at offset ${startOffset}. ${error === ErrorCode.NONE ? '' : outcome(error).message}`.trim(),
  );
}

async function readSource(
  source: SourceClient,
  listed: ListedTopic,
  { partition, startOffset }: VerifyMirrorRequest,
): Promise<Uint8Array[]> {
  const partitions = [{ partition, fetchOffset: startOffset, partitionMaxBytes: verifyPageBytes }];
  const { response, buffer } = await source.fetch(listed.partitions[0]?.leaderId ?? -1, {
    maxWaitMs: verifyWaitMsMax,
    minBytes: 1,
    maxBytes: verifyPageBytes,
    topics: [{ topic: listed.name, topicId: listed.topicId, partitions }],
  });
  const result = response.responses[0]?.partitions[0];
  const batches = copiedBatches(result?.records ?? new Uint8Array());
  buffer.release();
  if (batches.length > 0) return batches;
  // A source that throttles its client sends no records, so an empty response proves nothing.
  const { errorCode } = result ?? response;
  throw tryAgain(
    errorCode === ErrorCode.NONE ? `the source gives no batch at offset ${startOffset}` : responseText(errorCode),
  );
}

/** Copies the complete batches out of pooled memory. */
function copiedBatches(pooled: Uint8Array): Uint8Array[] {
  const bytes = new Uint8Array(pooled);
  const batches: Uint8Array[] = [];
  forEachBatch(bytes, (at, size) => void batches.push(bytes.subarray(at, at + size)));
  return batches;
}

/** The schema ids in these batches that this cluster's registry lacks. */
async function unknownIds(
  { metadata, partitions, compression, clock, timers }: SyncContext,
  { topic, partition }: VerifyMirrorRequest,
  batches: readonly Uint8Array[],
): Promise<string[]> {
  const { registry } = metadata.image();
  // A numeric key can start with the byte 0, as a schema id does. So keys are checked only if the topic has a subject for them.
  const parts = registry.subjects.has(`${topic}-key`) ? (['key', 'value'] as const) : (['value'] as const);
  const ids = new Set<number | string>();
  for (const batch of batches.filter((one) => !batchIsControl(one, 0))) {
    try {
      for (const cursor = new RecordCursor(batch, 0, { compression }); cursor.next();)
        for (const part of parts) ids.add(schemaIdOf(cursor[part]() ?? new Uint8Array(), schemaHeaderOf(cursor, part)));
    } catch (error) {
      if (!(error instanceof RecordBatchError)) throw error;
      // Skip the unreadable batch: no consumer can decode it, so none will look up its schemas.
      const topicId = metadata.image().topicIds.get(topic);
      const log = topicId === undefined ? undefined : partitions.get(topicId, partition)?.log;
      log?.noteUnreadable({
        offset: batchBaseOffset(batch, 0),
        endOffset: batchEndOffset(batch, 0),
        reason: error.message,
      });
    }
    await backgroundStep({ clock, timers });
  }
  // 0 and '' stand for data without a schema id.
  const isKnown = (id: number | string): boolean =>
    typeof id === 'number'
      ? id === 0 || registry.schemas.has(id)
      : id === '' || schemasWith(registry, 'guid', id).length > 0;
  return [...ids]
    .filter((id) => !isKnown(id))
    .slice(0, namesShownMax)
    .map(String);
}

function tryAgain(reason: string): MirrorError {
  return new MirrorError(reason, ErrorCode.LEADER_NOT_AVAILABLE);
}
