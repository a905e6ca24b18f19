import { RetriableError } from '@ottla/connect';
import type { Pipeline } from '../config/pipeline.ts';
import type { Runtime } from '../runtime.ts';

/**
 * A standby has the configs of the production connectors, and the end of a drill cannot undo what they do to other systems. For example, a
 * source would consume the changes in the replication slot of production. Call this just before the connector acts, because an earlier call
 * to the cluster may have waited until the drill began.
 */
export async function rejectInDrill(
  { admin }: Runtime,
  { name, common }: Pipeline,
  Refusal: new (message: string) => Error = RetriableError,
): Promise<void> {
  if (common['drill.enable'] || (await admin.describeCluster()).inDrill !== true) return;
  // A task must try again: with the addresses of both sites, `admin` also reads from the standby while the primary restarts.
  throw new Refusal(
    `The cluster is in a drill, and ${name} could change a production system. To include it in the drill, point it at a test system, and set drill.enable to true in its config.`,
  );
}
