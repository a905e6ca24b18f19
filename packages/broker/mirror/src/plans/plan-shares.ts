/** Decides where a share group continues, and names its configs that stay behind. */
import { ConfigResourceType, ConfigSource, configValueProblem } from '@ottla/metadata-core';
import { shareGroupNotice } from './left-behind.ts';
import { forMove, type Notice, namesText, warning } from './notices.ts';
import type { SourceTopicConfig } from './plan-configs.ts';
import { partitionKey, type SourceGroup } from './plan-offsets.ts';

export interface SourceShare {
  readonly groupId: string;
  /** Undefined if the mirror's user may not read them. */
  readonly configs: readonly SourceTopicConfig[] | undefined;
  /** All partitions of the topics that the group reads. */
  readonly partitions: readonly {
    readonly topic: string;
    readonly partition: number;
    /** All earlier records are finished. Kafka reports -1 until the group has finished a record of this partition. */
    readonly offset: number;
    /** Whether the lag is 0. Kafka's `offset` can then still lie before the last finished records. */
    readonly isDrained: boolean;
    readonly startOffset: number;
    readonly endOffset: number;
  }[];
}

const resetConfig = 'share.auto.offset.reset';

/**
 * Chooses the group's start offset in each partition; `own` has its configs in this cluster. A partition without a position at the source
 * gets one too, if possible. Otherwise the group would start at the end of the log, and skip the records since the promotion.
 */
export function planShare(
  source: SourceShare,
  own: ReadonlyMap<string, string>,
): { offsets: SourceGroup['offsets']; notices: Notice[] } {
  const { groupId, configs, partitions } = source;
  const reset = own.get(resetConfig) ?? configs?.find(({ name }) => name === resetConfig)?.value;
  const unread: string[] = [];
  const offsets = partitions.map(({ topic, partition, offset, isDrained, startOffset, endOffset }) => {
    const position = { topic, partition, offset, metadata: '' };
    if (offset >= 0) return isDrained ? { ...position, offset: endOffset } : position;
    if (startOffset === endOffset || reset === 'earliest') return { ...position, offset: startOffset };
    unread.push(partitionKey(topic, partition));
    return reset === 'latest' ? { ...position, offset: endOffset } : position;
  });
  const messages = configProblems(source, own);
  if (unread.length > 0)
    messages.push(
      `the share group ${groupId} has finished no record of ${namesText(unread)}, and may skip the records there; to read them all, run "ottla config set group ${groupId} ${resetConfig}=earliest" before the promotion`,
    );
  const warnings = messages.map((message) => forMove(warning('group', groupId, message)));
  return { offsets, notices: [shareGroupNotice(groupId, true), ...warnings] };
}

/** Without its `share.isolation.level`, for example, a group would get the records of aborted transactions. */
function configProblems({ groupId, configs }: SourceShare, own: ReadonlyMap<string, string>): string[] {
  if (configs === undefined)
    return [
      `the configs of the share group ${groupId} are not copied; to have them listed, give the mirror's user the DescribeConfigs permission on it at the source`,
    ];
  const messages: string[] = [];
  const settable: string[] = [];
  for (const { name, value, configSource } of configs) {
    if (configSource !== ConfigSource.dynamicGroup || value === null || own.has(name)) continue;
    const problem = configValueProblem(ConfigResourceType.group, name, value);
    if (problem === undefined) settable.push(`${name}=${value}`);
    else messages.push(`the share group ${groupId} cannot have its ${name} here: ${problem.message}`);
  }
  if (settable.length > 0)
    messages.push(
      `the configs of the share group ${groupId} are not copied; run "ottla config set group ${groupId} ${settable.join(' ')}"`,
    );
  return messages;
}
