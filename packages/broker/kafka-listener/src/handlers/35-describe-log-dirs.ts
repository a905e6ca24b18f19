/** DescribeLogDirs (35), versions 1 to 5: the log directory and its sizes. */
import { ErrorCode } from '@ottla/base';
import { type DescribeLogDirsRequest, describeLogDirsApi } from '@ottla/kafka-protocol';
import { type ApiHandler, defineHandler } from './handler.ts';

export const describeLogDirsHandler: ApiHandler = defineHandler(describeLogDirsApi, {
  versions: [1, 5],
  async respond(call, request) {
    const wanted = request.topics === null ? undefined : partitionsByTopic(request.topics);
    const directory = await call.listener.services.cluster.describeLogDirectory(call.caller, wanted);
    const { error, path, topics, freeBytes, volumeBytes } = directory;
    if (error === ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
      return { ...(call.version < 3 ? {} : { errorCode: error }), results: [] };
    const result = {
      errorCode: error,
      logDir: path,
      topics: topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ index, sizeBytes, lagOffsets }) => ({
          partitionIndex: index,
          partitionSize: sizeBytes,
          offsetLag: lagOffsets,
          isFutureKey: false,
        })),
      })),
    };
    const results = [call.version < 4 ? result : { ...result, totalBytes: volumeBytes, usableBytes: freeBytes }];
    return call.version < 3 ? { results } : { errorCode: error, results };
  },
});

/** The requested partitions by topic. Several entries for one topic are merged. */
function partitionsByTopic(
  topics: NonNullable<DescribeLogDirsRequest['topics']>,
): ReadonlyMap<string, readonly number[]> {
  const wanted = new Map<string, readonly number[]>();
  for (const { topic, partitions } of topics) wanted.set(topic, [...(wanted.get(topic) ?? []), ...partitions]);
  return wanted;
}
