/** Reads the positions and configs of one share group of the source. */
import { ErrorCode } from '@ottla/base';
import type { SourceClient } from '@ottla/kafka-source';
import { ConfigResourceType, configOf, hasCapability, type MetadataImage } from '@ottla/metadata-core';
import { shareGroupNotice } from '../plans/left-behind.ts';
import { partitionKey } from '../plans/plan-offsets.ts';
import { planShare } from '../plans/plan-shares.ts';
import { groupFailureOf, ifUnsupported, listTopics, readOffsets } from './read-source.ts';

/** Resolves with a string, the reason, if the group cannot be read. */
export async function readShare(
  source: SourceClient,
  nodeId: number,
  groupId: string,
  { topics, image }: { readonly topics: ReadonlySet<string>; readonly image: MetadataImage },
): Promise<ReturnType<typeof planShare> | string> {
  const request = { groups: [{ groupId, topics: null }] };
  const response = hasCapability(image, 'mirroredShares')
    ? await source.request(nodeId, 'DescribeShareGroupOffsets', request).catch(ifUnsupported)
    : undefined;
  if (response === undefined) return { offsets: [], notices: [shareGroupNotice(groupId, false)] };
  const read = response.groups.flatMap((group) => group.topics).filter(({ topicName }) => topics.has(topicName));
  const failure = groupFailureOf([...response.groups, ...read.flatMap((topic) => topic.partitions)]);
  if (failure !== undefined) return failure;
  if (read.length === 0) return { offsets: [], notices: [] };
  const positions = new Map(
    read.flatMap((topic) =>
      topic.partitions.map((one) => [partitionKey(topic.topicName, one.partitionIndex), one] as const),
    ),
  );
  const listed = await listTopics(
    source,
    read.map(({ topicName }) => topicName),
  );
  const starts = await readOffsets(source, listed, 'start');
  const ends = await readOffsets(source, listed, 'end');
  const partitions = listed.flatMap(({ name: topic, partitions: all }) =>
    all.map(({ partitionIndex: partition }) => {
      const key = partitionKey(topic, partition);
      return {
        topic,
        partition,
        offset: positions.get(key)?.startOffset ?? -1,
        isDrained: positions.get(key)?.lag === 0,
        startOffset: starts.get(key) ?? -1,
        endOffset: ends.get(key) ?? -1,
      };
    }),
  );
  const lacksBounds = partitions.some(
    (one) => (one.offset < 0 || one.isDrained) && Math.min(one.startOffset, one.endOffset) < 0,
  );
  if (lacksBounds || listed.some(({ errorCode }) => errorCode !== ErrorCode.NONE))
    return 'a leader of its topics at the source does not respond';
  const resources = [{ resourceType: ConfigResourceType.group, resourceName: groupId, configurationKeys: null }];
  const [described] = (await source.request(nodeId, 'DescribeConfigs', { resources })).results;
  const configs = described?.errorCode === ErrorCode.NONE ? described.configs : undefined;
  return planShare(
    { groupId, configs, partitions },
    configOf(image, { type: ConfigResourceType.group, name: groupId }),
  );
}
