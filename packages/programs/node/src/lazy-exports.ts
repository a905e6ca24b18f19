/** The asynchronous exports of `ottla` that need the broker. They load it at their first call, because most applications only call `connect`. */
// A namespace import would put the whole internal entry into the API report.
import type { Cluster, Node, StartClusterOptions, StartNodeOptions } from './index.ts';

const load = () => import('./index.ts');

/**
 * Starts a node and resolves when it is ready. If the start fails, it throws a `NodeError` that explains the problem
 * and how to fix it.
 *
 * @example
 * await using node = await startNode({ memory: true });
 * const client = await node.connect();
 */
export async function startNode(options: StartNodeOptions): Promise<Node> {
  return (await load()).startNode(options);
}

/**
 * Starts a cluster and resolves when all nodes are ready. If the start fails, it throws a `NodeError`, and no node is
 * left running.
 *
 * @example
 * await using cluster = await startCluster({ brokers: 3 });
 * const client = await cluster.connect();
 * await cluster.kill(0);
 * await cluster.restart(0);
 */
export async function startCluster(options: StartClusterOptions = {}): Promise<Cluster> {
  return (await load()).startCluster(options);
}
