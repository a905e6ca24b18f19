/** DeleteRecords (21), versions 0 to 2. Offset -1 means all records up to the high watermark. */
import { deleteRecordsApi } from '@ottla/kafka-protocol';
import { topicNamed } from '@ottla/partitions';
import { type ApiHandler, defineHandler } from './handler.ts';

export const deleteRecordsHandler: ApiHandler = defineHandler(deleteRecordsApi, {
  versions: [0, 2],
  exclusive: true,

  /** Each partition has one result. If it has several offsets, the last one applies. */
  async respond(call, request) {
    const wanted = new Map<string, Map<number, number>>();
    for (const { name, partitions } of request.topics) {
      const offsets = wanted.getOrInsertComputed(name, () => new Map());
      for (const { partitionIndex, offset } of partitions) offsets.set(partitionIndex, offset);
    }
    for (const [name, offsets] of wanted) if (offsets.size === 0) wanted.delete(name);
    const requested = [...wanted].flatMap(([name, offsets]) =>
      [...offsets].map(([partition, beforeOffset]) => ({ topic: topicNamed(name), partition, beforeOffset })),
    );
    const { offsets } = call.listener.services;
    const results = (await offsets.deleteRecords(call.caller, requested, request.timeoutMs)).values();
    return {
      topics: [...wanted].map(([name, offsets]) => ({
        name,
        partitions: [...offsets.keys()].map((partitionIndex) => {
          const { value } = results.next();
          return { partitionIndex, lowWatermark: value?.logStartOffset ?? -1, errorCode: value?.error ?? 0 };
        }),
      })),
    };
  },
});
