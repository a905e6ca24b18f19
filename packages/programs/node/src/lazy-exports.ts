/** The asynchronous exports of `ottla` that need the broker. They load it at their first call, because most applications only call `connect`. */
import type * as node from './index.ts';

const load = (): Promise<typeof node> => import('./index.ts');

/**
 * Starts a node and resolves when it is ready. If the start fails, it throws a `NodeError` that explains the problem
 * and how to fix it.
 *
 * @example
 * await using node = await startNode({ memory: true });
 * const client = await node.connect();
 */
export async function startNode(options: node.StartNodeOptions): Promise<node.Node> {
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
export async function startCluster(options: node.StartClusterOptions = {}): Promise<node.Cluster> {
  return (await load()).startCluster(options);
}

export const assembleNode: typeof node.assembleNode = async (...all) => (await load()).assembleNode(...all);
export const initSecurity: typeof node.initSecurity = async (...all) => (await load()).initSecurity(...all);
export const issueCertificates: typeof node.issueCertificates = async (...all) =>
  (await load()).issueCertificates(...all);
export const listBackupPoints: typeof node.listBackupPoints = async (...all) => (await load()).listBackupPoints(...all);
export const recoverNode: typeof node.recoverNode = async (...all) => (await load()).recoverNode(...all);
export const renewCertificates: typeof node.renewCertificates = async (...all) =>
  (await load()).renewCertificates(...all);
export const restoreBackup: typeof node.restoreBackup = async (...all) => (await load()).restoreBackup(...all);
export const restoreSnapshot: typeof node.restoreSnapshot = async (...all) => (await load()).restoreSnapshot(...all);
export const runBrokers: typeof node.runBrokers = async (...all) => (await load()).runBrokers(...all);
export const runNode: typeof node.runNode = async (...all) => (await load()).runNode(...all);
export const runSupervised: typeof node.runSupervised = async (...all) => (await load()).runSupervised(...all);
export const startNodeWith: typeof node.startNodeWith = async (...all) => (await load()).startNodeWith(...all);
export const verifyBackup: typeof node.verifyBackup = async (...all) => (await load()).verifyBackup(...all);

export async function* readLogFile(path: string): ReturnType<typeof node.readLogFile> {
  yield* (await load()).readLogFile(path);
}
