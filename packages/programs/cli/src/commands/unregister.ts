/** `ottla cluster unregister`. It deletes no file, so it warns of a loss and goes on. */
import type { Admin, ClusterHealth } from '@ottla/admin';
import { messageOf, nodesText, placesText } from '@ottla/base';
import { completeOf } from '../output/partition-list.ts';
import { notice } from '../output/print.ts';
import { type ClientFlags, say, withAdmin } from './client-options.ts';
import { unregisteredWith } from './whole-host.ts';

export async function unregister(id: number, flags: ClientFlags): Promise<void> {
  const ids = await withAdmin(flags, async (admin) => {
    const health = await admin.describeQuorum();
    const leaving = unregisteredWith(health, id);
    await warnOfLastCopies(admin, health, leaving).catch((error: unknown) => {
      notice(
        `cannot check whether other brokers have the records of ${nodesText(leaving)}, so keep the data directory: ${messageOf(error)}`,
      );
    });
    for (const one of leaving) await admin.unregisterBroker(one);
    return leaving;
  });
  const further = ids.filter((one) => one !== id);
  const rest = further.length === 0 ? '' : `, and of ${nodesText(further)} on its host`;
  say(flags, `removed the registration of broker ${id}${rest}`, {
    id,
    unregistered: true,
    ...(further.length > 0 && { further }),
  });
}

/** A broker that was unregistered earlier is still among the replicas of its partitions, but is no copy that the cluster can count on. */
async function warnOfLastCopies(admin: Admin, { brokers }: ClusterHealth, leaving: readonly number[]): Promise<void> {
  const stays = (id: number): boolean => !leaving.includes(id) && brokers.some((broker) => broker.id === id);
  const endangered = (await admin.describeTopics([], { sizes: false }))
    .flatMap(({ name: topic, partitions }) => partitions.map((partition) => ({ topic, ...partition })))
    .filter((one) => one.replicaIds.some((id) => leaving.includes(id)) && !completeOf(one).some(stays));
  const withoutOthers = endangered.filter(({ replicaIds }) => !replicaIds.some(stays));
  const withIncomplete = endangered.filter(({ replicaIds }) => replicaIds.some(stays));
  const unless = `unless you restore the files of ${nodesText(leaving)} or a backup`;
  if (withoutOthers.length > 0)
    notice(`no other broker has the records of ${placesText(withoutOthers)}; they are lost ${unless}`);
  if (withIncomplete.length > 0)
    notice(
      `no other broker has a complete replica of ${placesText(withIncomplete)}; the newest records may be lost ${unless}`,
    );
}
