/** `ottla cluster unregister`. Before a possible loss, it asks on a terminal. It deletes no file, so in a script it warns and goes on. */
import type { Admin, ClusterHealth } from '@ottla/admin';
import { messageOf, nodesText, partitionsByTopicText } from '@ottla/base';
import { confirmOnTerminal } from '../input/confirmation.ts';
import { completeOf } from '../output/partition-list.ts';
import { notice } from '../output/print.ts';
import { type ClientFlags, printOutcome, withAdmin } from './client-options.ts';
import { unregisteredWith } from './whole-host.ts';

export async function unregister(id: number, flags: ClientFlags & { readonly force?: boolean }): Promise<void> {
  const ids = await withAdmin(flags, async (admin) => {
    const health = await admin.describeQuorum();
    const leaving = unregisteredWith(health, id);
    const warnings = await lastCopyWarnings(admin, health, leaving).catch((error: unknown) => [
      `cannot check whether other brokers have the records of ${nodesText(leaving)}, so keep the data directory: ${messageOf(error)}`,
    ]);
    for (const warning of warnings) notice(warning);
    if (warnings.length > 0 && flags.force !== true && flags.json !== true)
      await confirmOnTerminal(
        `Unregister ${nodesText(leaving)} anyway?`,
        'nothing was changed; --force unregisters without asking',
      );
    for (const one of leaving) await admin.unregisterBroker(one);
    return leaving;
  });
  const further = ids.filter((one) => one !== id);
  const rest = further.length === 0 ? '' : `, and of ${nodesText(further)} on its host`;
  printOutcome(flags, `removed the registration of broker ${id}${rest}`, {
    id,
    unregistered: true,
    ...(further.length > 0 && { further }),
  });
}

/** A broker that was unregistered earlier is still among the replicas of its partitions, but is no copy that the cluster can count on. */
async function lastCopyWarnings(
  admin: Admin,
  { brokers }: ClusterHealth,
  leaving: readonly number[],
): Promise<string[]> {
  const stays = (id: number): boolean => !leaving.includes(id) && brokers.some((broker) => broker.id === id);
  const endangered = (await admin.describeTopics([], { sizes: false }))
    .flatMap(({ name: topic, partitions }) => partitions.map((partition) => ({ topic, ...partition })))
    .filter((one) => one.replicaIds.some((id) => leaving.includes(id)) && !completeOf(one).some(stays));
  const withoutOthers = endangered.filter(({ replicaIds }) => !replicaIds.some(stays));
  const withIncomplete = endangered.filter(({ replicaIds }) => replicaIds.some(stays));
  const unless = `unless you restore the files of ${nodesText(leaving)} or a backup`;
  const warnings: string[] = [];
  if (withoutOthers.length > 0)
    warnings.push(
      `no other broker has the records of ${partitionsByTopicText(withoutOthers)}; unregistering would lose them, ${unless}`,
    );
  if (withIncomplete.length > 0)
    warnings.push(
      `no other broker has a complete replica of ${partitionsByTopicText(withIncomplete)}; unregistering could lose the newest records, ${unless}`,
    );
  return warnings;
}
