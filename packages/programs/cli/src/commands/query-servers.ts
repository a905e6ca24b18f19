/**
 * Asks the servers one after another until one of them knows the quorum. A node that is no member, or is partitioned,
 * does not know it.
 */
import type { Admin, ClusterDescription, ClusterHealth, QuorumView } from '@ottla/admin';
import { hostAndPort } from '@ottla/base';
import { type ClientFlags, withAdmin } from './client-options.ts';

/** The cluster state of a node, and the result of another request to the same node. */
export interface Requested<Result> {
  readonly server: string;
  readonly health: ClusterHealth;
  readonly result: Result;
}

/** Returns the response of the first server that knows the leader. If none does, returns the first response. */
export async function queryServers<Result>(
  flags: ClientFlags,
  task: (admin: Admin) => Promise<Result>,
): Promise<Requested<Result>> {
  const servers = serversOf(flags);
  let fallback: Requested<Result> | undefined;
  let failure: unknown;
  for (const bootstrapServer of servers.length === 0 ? [flags.bootstrapServer] : servers) {
    try {
      const requested = await withAdmin({ ...flags, bootstrapServer }, async (admin) => {
        const [health, result] = await Promise.all([admin.describeQuorum(), task(admin)]);
        return { server: bootstrapServer, health, result };
      });
      if (requested.health.quorum !== undefined) return requested;
      fallback ??= requested;
    } catch (error) {
      failure ??= error;
    }
  }
  if (fallback === undefined) throw failure;
  return fallback;
}

/** The addresses in `--bootstrap-server`. */
export function serversOf({ bootstrapServer }: ClientFlags): readonly string[] {
  const servers = bootstrapServer.split(',').map((server) => server.trim());
  return servers.filter((server) => server !== '');
}

/** The addresses of all nodes but these. A node without a known address has an empty host. */
export function serversBut(leaving: readonly number[], { nodes }: ClusterDescription): readonly string[] {
  const staying = nodes.filter(({ id, host }) => !leaving.includes(id) && host !== '');
  return staying.map(({ host, port }) => hostAndPort(host, port));
}

export async function healthOf(flags: ClientFlags): Promise<ClusterHealth> {
  return (await queryServers(flags, () => Promise.resolve())).health;
}

/** The quorum as its leader reports it. Throws if there is no leader. */
export async function quorumOf(flags: ClientFlags): Promise<QuorumView> {
  const health = await healthOf(flags);
  if (health.quorum === undefined) throw new Error(`no leader of the metadata: ${health.noQuorumBecause ?? ''}`);
  return health.quorum;
}
