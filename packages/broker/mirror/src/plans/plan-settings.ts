/**
 * Compares the broker settings of the source with those of this cluster. Mirror topics get the source's values as topic configs, but groups,
 * transactions and the topics that are created after a promotion follow the settings here.
 */
import { ConfigSource } from '@ottla/metadata-core';
import { blocker, forMove, type Notice, remark, warning } from './notices.ts';

export interface BrokerSetting {
  readonly name: string;
  readonly value: string | null | undefined;
  readonly source: number;
  /** Whether it changes only with a restart. */
  readonly readOnly: boolean;
}

interface Rule {
  /** Whether clients get less with `here` than with `there`. */
  readonly isStricter: (here: string, there: string) => boolean;
  /** What happens here if it is stricter. */
  readonly effect: string;
  /** Whether the stricter value deletes records or offsets sooner. */
  readonly deletes?: boolean;
}

/** A negative value means no limit. */
const amountOf = (text: string): number => (Number(text) < 0 ? Infinity : Number(text));
const isLower = (here: string, there: string): boolean => amountOf(here) < amountOf(there);
const differs = (): boolean => true;
const lower = (effect: string): Rule => ({ isStricter: isLower, effect });
const higher = (effect: string): Rule => ({ isStricter: (here, there) => isLower(there, here), effect });
const sooner = (effect: string): Rule => ({ isStricter: isLower, effect, deletes: true });
const other = (effect: string): Rule => ({ isStricter: differs, effect });

/** A test fails for each setting of a broker that is neither here nor in its list of those that are left out on purpose. */
const rules: Readonly<Record<string, Rule>> = {
  'log.retention.ms': sooner('new topics lose their records sooner'),
  'log.retention.bytes': sooner('new topics lose their records sooner'),
  'log.cleanup.policy': {
    isStricter: (here, there) => here.split(',').some((policy) => !there.includes(policy)),
    effect: 'new topics lose records that the source would keep',
    deletes: true,
  },
  'log.cleaner.delete.retention.ms': sooner('new topics lose their tombstones sooner'),
  'log.cleaner.min.compaction.lag.ms': sooner('new topics are compacted sooner'),
  'offsets.retention.minutes': sooner('idle groups lose their offsets sooner'),
  'transaction.max.timeout.ms': lower('producers with a longer transaction.timeout.ms are refused'),
  'transactional.id.expiration.ms': lower('idle transactional ids expire sooner'),
  'producer.id.expiration.ms': lower('idle producers are forgotten sooner'),
  'message.max.bytes': lower('new topics refuse larger batches'),
  'socket.request.max.bytes': lower('larger requests are refused'),
  'fetch.max.bytes': lower('a fetch returns less'),
  'max.connections.per.ip': lower('further connections of an address are refused'),
  'offset.metadata.max.bytes': lower('commits with more metadata are refused'),
  'connections.max.idle.ms': lower('idle connections are closed sooner'),
  'log.message.timestamp.before.max.ms': lower('new topics refuse older timestamps'),
  'log.message.timestamp.after.max.ms': lower('new topics refuse timestamps that are further ahead'),
  'group.max.session.timeout.ms': lower('consumers with a longer session.timeout.ms are refused'),
  'group.min.session.timeout.ms': higher('consumers with a shorter session.timeout.ms are refused'),
  'group.max.size': lower('larger groups refuse further members'),
  'group.consumer.max.size': lower('larger groups refuse further members'),
  'group.share.max.size': lower('larger share groups refuse further members'),
  'group.consumer.min.session.timeout.ms': higher('a shorter consumer.session.timeout.ms of a group is refused'),
  'group.consumer.max.session.timeout.ms': lower('a longer consumer.session.timeout.ms of a group is refused'),
  'group.consumer.min.heartbeat.interval.ms': higher('a shorter consumer.heartbeat.interval.ms of a group is refused'),
  'group.consumer.max.heartbeat.interval.ms': lower('a longer consumer.heartbeat.interval.ms of a group is refused'),
  'group.consumer.migration.policy': other('groups change their protocol by other rules'),
  'group.share.session.timeout.ms': other('silent share consumers are removed after another time'),
  'group.share.partition.max.record.locks': lower('share groups get fewer records of a partition at once'),
  'log.cleaner.max.compaction.lag.ms': higher('new topics may keep replaced and deleted values for longer'),
  'unclean.leader.election.enable': other('new topics choose otherwise between staying offline and losing records'),
  'replica.selector.class': other('consumers with client.rack read from other replicas'),
  'group.consumer.session.timeout.ms': other('silent consumers are removed after another time'),
  'group.share.record.lock.duration.ms': other('share consumers hold their records for another time'),
  'group.share.delivery.count.limit': other('share groups give up on a record after another number of deliveries'),
  'auto.create.topics.enable': other('a client that names an unknown topic gets another result'),
  'delete.topic.enable': other('a request to delete a topic gets another result'),
  'num.partitions': other('new topics get another number of partitions'),
  'compression.type': other('new topics are compressed in another way'),
  'log.message.timestamp.type': other('records of new topics get other timestamps'),
};

/** `source` has the settings of each broker, by its id. `accepted` has the names of the settings whose loss the operator has accepted. */
export function planSettings(
  source: ReadonlyMap<number, readonly BrokerSetting[]>,
  own: readonly BrokerSetting[],
  accepted: readonly string[],
): Notice[] {
  const differences = Object.entries(rules).flatMap(([name, rule]) =>
    sourceValues(name, source).map((value) => ({ name, ...rule, ...value })),
  );
  return differences.flatMap(({ name, isStricter, effect, deletes, there, subject }) => {
    const here = valueOf(name, own);
    if (here === undefined || isSame(here, there)) return [];
    const found = `${subject} has ${name}=${there}, and this cluster ${here}`;
    const adopt = own.some((setting) => setting.name === name && setting.readOnly)
      ? `To adopt it, restart each node with --set ${name}=${there}`
      : `To adopt it, run "ottla config set broker all ${name}=${there}"`;
    if (!isStricter(here, there)) return deletes === true ? forMove(remark('config', name, `${found}. ${adopt}`)) : [];
    const message = `${found}, so here ${effect}. ${adopt}`;
    if (accepted.includes(name)) return forMove(remark('config', name, message));
    const accept = `To accept the difference, add --accept-settings ${name} to "ottla mirror create" or "ottla mirror update"`;
    const notice = warning('config', name, `${message}. ${accept}`);
    return deletes === true ? forMove(blocker('config', name, notice.message)) : notice;
  });
}

/** Each value that a broker of the source has. If they differ, `subject` names one broker for each. */
function sourceValues(
  name: string,
  source: ReadonlyMap<number, readonly BrokerSetting[]>,
): { readonly there: string; readonly subject: string }[] {
  const brokerByValue = new Map<string, number>();
  for (const [id, settings] of source) {
    const value = valueOf(name, settings);
    if (value !== undefined && !brokerByValue.has(value)) brokerByValue.set(value, id);
  }
  return [...brokerByValue].map(([there, id]) => ({
    there,
    subject: brokerByValue.size === 1 ? 'the source' : `broker ${id} of the source`,
  }));
}

/** Whether `--accept-settings` can name this setting. */
export function isComparedSetting(name: string): boolean {
  return Object.hasOwn(rules, name);
}

function isSame(here: string, there: string): boolean {
  // Kafka writes "no limit" as the largest long, and this cluster as the largest exact number.
  const capped = (text: string): number => Math.min(amountOf(text), Number.MAX_SAFE_INTEGER);
  const words = (text: string): string => text.toLowerCase().split(',').sort().join();
  return words(here) === words(there) || capped(here) === capped(there);
}

const retentionUnitsMs = { 'log.retention.ms': 1, 'log.retention.minutes': 60_000, 'log.retention.hours': 3_600_000 };

/** Three settings give the retention time. The finest one that is set applies, and otherwise the default of the hours. */
function valueOf(name: string, settings: readonly BrokerSetting[]): string | undefined {
  const find = (wanted: string): BrokerSetting | undefined => settings.find((setting) => setting.name === wanted);
  if (name !== 'log.retention.ms') return find(name)?.value ?? undefined;
  for (const [spelling, unitMs] of Object.entries(retentionUnitsMs)) {
    const { value, source } = find(spelling) ?? {};
    if (typeof value === 'string' && (source !== ConfigSource.default || spelling === 'log.retention.hours'))
      return String(Math.max(-1, Number(value) * unitMs));
  }
  return undefined;
}
