/**
 * For sinks that write during `put` and cannot recognise a repeated record. A record that fails the task does so again after
 * each restart, and each attempt would repeat the uncommitted records before it. So the failure waits for one commit.
 */
import { isRetriable, partitionKey, type SinkRecord, type SinkTask } from '@ottla/connect';

export interface DirectSink extends Pick<SinkTask, 'put' | 'batchRecordsMax' | 'behindAdvice'> {
  /** The records that the failed `put` has not written, in order. Default: all. */
  unwritten?(): readonly SinkRecord[] | undefined;
}

export function failAfterCommit(sink: DirectSink): SinkTask {
  let failure: { readonly error: unknown } | undefined;
  let hasUncommitted = false;
  const firstUnwritten = new Map<string, number>();
  const hold = (records: readonly SinkRecord[]): void => {
    for (const { origin } of records)
      if (!firstUnwritten.has(partitionKey(origin))) firstUnwritten.set(partitionKey(origin), origin.offset);
  };
  return {
    ...(sink.batchRecordsMax === undefined ? {} : { batchRecordsMax: sink.batchRecordsMax }),
    ...(sink.behindAdvice === undefined ? {} : { behindAdvice: sink.behindAdvice }),
    put: async (records) => {
      if (failure !== undefined) {
        hold(records);
        return;
      }
      try {
        await sink.put(records);
      } catch (error) {
        const unwritten = sink.unwritten?.() ?? records;
        if (isRetriable(error) || (!hasUncommitted && unwritten.length === records.length)) throw error;
        failure = { error };
        hold(unwritten);
      }
      hasUncommitted = true;
    },
    flush: (offsets) => {
      if (failure !== undefined && !hasUncommitted) throw failure.error;
      hasUncommitted = false;
      return offsets.map((end) => ({ ...end, offset: firstUnwritten.get(partitionKey(end)) ?? end.offset }));
    },
  };
}
