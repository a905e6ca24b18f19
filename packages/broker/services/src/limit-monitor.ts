/** The limits that fill up over time. Each row gives one series of `ottla_limit_used_ratio`, and a warning of `ottla doctor`. */
import type { Metrics } from '@ottla/base';
import { PRODUCERS_MAX } from '@ottla/log';
import { type LimitUsage, type MetadataAccess, metadataLimitUsage } from '@ottla/metadata-core';
import type { PartitionTable } from '@ottla/partitions';
import type { NodeFinding } from './admin/node-finding.ts';
import { declaredUses } from './declared-uses.ts';
import { declaredUsesMax, limitWarningShare } from './limits.ts';
import { scheduleUsage } from './schedules/schedule-problems.ts';
import type { ServiceContext } from './service-context.ts';

interface LimitContext extends ServiceContext<'partitions' | 'defaults'> {
  readonly metadata: Pick<MetadataAccess, 'image'>;
  readonly heapBytesMax?: number | undefined;
  /** The parts of this node that have a limit of their own. */
  readonly parts: readonly { limitUsage(): LimitUsage | LimitUsage[] }[];
}

export class LimitMonitor {
  readonly #context: LimitContext;

  constructor(metrics: Metrics, context: LimitContext) {
    this.#context = context;
    const help = `The used share of each limit that can fill up over time, from 0 to 1. From ${limitWarningShare} on, \`ottla doctor\` warns and says how to make room.`;
    metrics.reading({ name: 'ottla_limit_used_ratio', help, labels: ['limit'] }, (report) => {
      for (const { limit, used, max } of this.#usage()) report(used / max, limit);
    });
  }

  findings(): NodeFinding[] {
    const text = (count: number): string => Math.round(count).toLocaleString('en-US');
    return this.#usage()
      .filter(({ used, max }) => used >= limitWarningShare * max)
      .map(({ used, max, unit, remedy }) => ({
        level: 'warning',
        check: 'limits',
        found: `${text(used)} of ${text(max)} ${unit}`,
        remedy: `at the limit, ${remedy}`,
      }));
  }

  #usage(): LimitUsage[] {
    const { metadata, defaults: node, heapBytesMax = Infinity, parts } = this.#context;
    const image = metadata.image();
    return [
      ...metadataLimitUsage(image, { node, heapBytesMax }),
      ...scheduleUsage(image),
      {
        limit: 'declared_uses',
        unit: 'declared uses of topics',
        used: declaredUses(image).length,
        max: declaredUsesMax,
        remedy:
          'the topics and offsets of new stream applications and connectors will not be protected; remove retired ones with "ottla topic forget-uses"',
      },
      producerUsage(this.#context.partitions),
      ...parts.flatMap((part) => part.limitUsage()),
    ];
  }
}

function producerUsage(partitions: PartitionTable): LimitUsage {
  let used = 0;
  for (const { log } of partitions) used = Math.max(used, log.producers.count);
  return {
    limit: 'producers',
    unit: 'producers of one partition',
    used,
    max: PRODUCERS_MAX,
    remedy:
      'the partition will forget the producers that have been idle longest, and may store their retries twice; reuse producers, or lower producer.id.expiration.ms',
  };
}
