/** The result of `ottla cluster rebalance` as a sentence. */
import type { Distribution } from '@ottla/admin';
import { counted, nodesText, topicsText } from '@ottla/base';

/** Describes a distribution for which no move is left. */
export function distributionText({ even, brokers, unevenTopics, notPreferred, outOfServiceIds }: Distribution): string {
  if (even) return 'replicas and leaders are distributed evenly';
  const replicas = rangeText(brokers.map((broker) => broker.replicas));
  const leaders = rangeText(brokers.map((broker) => broker.leaders));
  const parts = [`the distribution is uneven: replicas per broker ${replicas}, leaders ${leaders}`];
  if (unevenTopics.length > 0) parts.push(`uneven within ${topicsText(unevenTopics)}`);
  if (outOfServiceIds.length > 0) parts.push(`left out because out of service: ${nodesText(outOfServiceIds)}`);
  if (notPreferred > 0)
    parts.push(
      `not led by the first replica: ${counted(notPreferred, 'partition')}, which "ottla topic elect-leaders --all" changes when it is in sync`,
    );
  if (outOfServiceIds.length + notPreferred === 0)
    parts.push('the cause is racks, hosts, replicas on cordoned nodes, or topics with different replication factors');
  return parts.join('; ');
}

function rangeText(counts: readonly number[]): string {
  if (new Set(counts).size <= 1) return String(counts[0] ?? 0);
  return `${Math.min(...counts)} to ${Math.max(...counts)}`;
}
