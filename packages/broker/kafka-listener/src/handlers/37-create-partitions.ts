/** CreatePartitions (37), versions 0 to 3: adds partitions to topics. */
import type { BrokerId } from '@ottla/base';
import { createPartitionsApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler, errorFields } from './handler.ts';

export const createPartitionsHandler: ApiHandler = defineHandler(createPartitionsApi, {
  versions: [0, 3],
  exclusive: true,
  async respond(call, request) {
    const { validateOnly, timeoutMs } = request;
    const topics = request.topics.map(({ name, count, assignments }) => ({
      name,
      count,
      assignments: assignments?.map(({ brokerIds }) => brokerIds as readonly BrokerId[]),
    }));
    const grown = await call.listener.services.topics.grow(call.caller, { topics, validateOnly, timeoutMs });
    return {
      results: [...new Map(grown.map((topic) => [topic.name, topic])).values()].map(({ name, outcome }) => ({
        name,
        ...errorFields(outcome),
      })),
    };
  },
});
