/** How many partitions lack in-sync replicas, according to their leaders. */
import type { Member } from './real-cluster.ts';

const metric = 'ottla_partitions_under_replicated ';

/**
 * Whether no running broker leads a partition that lacks an in-sync replica. A node that was cut off responds to requests about topics with the
 * state from before, in which all replicas are in sync. The other nodes know better.
 */
export async function allReportInSync(brokers: readonly Member[]): Promise<boolean> {
  const counts = await Promise.all(brokers.filter(({ node }) => node !== undefined).map(underReplicatedOn));
  return counts.every((count) => count === 0);
}

/** Undefined: the node gives no response. */
async function underReplicatedOn({ ports }: Member): Promise<number | undefined> {
  try {
    const text = await (await fetch(`http://127.0.0.1:${ports.http}/metrics`)).text();
    const line = text.split('\n').find((one) => one.startsWith(metric));
    return line === undefined ? undefined : Number(line.slice(metric.length));
  } catch {
    return undefined;
  }
}
