/** The replicas that a host has on brokers that do not run. Pure. */
import { type BrokerId, counted } from '@ottla/base';
import { hostOf, type MetadataImage } from '@ottla/metadata-core';
import { firstBrokerIdOf } from '../settings/host-settings.ts';

/**
 * Why the host of this first broker is not in sync; undefined if it is. A wiped host may return with fewer brokers. No process then speaks for
 * the absent ones, and a rolling restart would go on to the next host.
 */
export function absentReplicasText(image: MetadataImage, firstId: number): string | undefined {
  const isOnHost = (id: BrokerId): boolean =>
    (image.brokers.has(id) ? hostOf(image, id) : firstBrokerIdOf(id)) === firstId;
  const isAbsent = (id: BrokerId): boolean => id !== firstId && image.brokers.get(id)?.fenced !== false;
  const counts = new Map<BrokerId, number>();
  for (const { partitions } of image.topics.values())
    for (const { replicas, isr } of partitions) {
      const absent = replicas.find((id) => isAbsent(id) && isOnHost(id));
      if (absent === undefined || isr.some((id) => isOnHost(id) && !isAbsent(id))) continue;
      counts.set(absent, (counts.get(absent) ?? 0) + 1);
    }
  const texts = [...counts].map(
    ([id, count]) =>
      `broker ${id} of this host has ${counted(count, 'replica')} and is out of service; if the host has lost it, start with the earlier --brokers, or run \`ottla cluster remove ${id} --execute\``,
  );
  return texts.join('; ') || undefined;
}
