/**
 * AlterReplicaLogDirs (34), versions 1 to 2. A node has one log directory, so nothing moves. Kafka's reassignment tool
 * sends it for each replica of a plan that names directories, as its rollback files do.
 */
import { alterReplicaLogDirsApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';

export const alterReplicaLogDirsHandler: ApiHandler = defineHandler(alterReplicaLogDirsApi, {
  versions: [1, 2],

  /** If a partition is listed under several directories, the last one counts. */
  respond({ listener, caller }, { dirs }) {
    const codes = new Map<string, Map<number, number>>();
    for (const { path, topics } of dirs) {
      for (const { name, partitions } of topics) {
        for (const index of partitions) {
          const code = listener.services.cluster.alterReplicaDirectory(caller, { topic: name, index }, path);
          codes.getOrInsertComputed(name, () => new Map()).set(index, code);
        }
      }
    }
    const results = [...codes].map(([topicName, ofTopic]) => ({
      topicName,
      partitions: [...ofTopic].map(([partitionIndex, errorCode]) => ({ partitionIndex, errorCode })),
    }));
    return { results };
  },
});
