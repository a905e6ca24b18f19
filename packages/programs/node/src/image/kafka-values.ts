/** Rewrites values that Kafka starts with, and that Ottla's settings would reject. Pure. */
import { longUnboundedText } from '@ottla/base';
import { itemsOf } from '../settings/kafka-settings.ts';
import { allSettings } from '../settings/resolve.ts';
import { ignore, type Translation, take, writtenName } from './kafka-variables.ts';

/** Settings whose range is wider in Kafka. Clamping them to ours neither opens the node nor shortens the retention of records. */
const widerInKafka: ReadonlySet<string> = new Set([
  'socket.request.max.bytes',
  'fetch.max.bytes',
  'connections.max.idle.ms',
  'quota.window.num',
  'quota.window.size.seconds',
  'broker.session.timeout.ms',
  'broker.heartbeat.interval.ms',
  'replica.lag.time.max.ms',
  'group.min.session.timeout.ms',
  'group.initial.rebalance.delay.ms',
  'group.share.session.timeout.ms',
  'group.share.heartbeat.interval.ms',
  'log.segment.bytes',
  'log.index.size.max.bytes',
  'log.retention.bytes',
  'log.retention.ms',
  'log.retention.minutes',
  'log.retention.hours',
  'leader.imbalance.check.interval.seconds',
]);

export function translateValues(translation: Translation): void {
  translateVoters(translation);
  translateNoLimit(translation);
  moveIntoRanges(translation);
  dropOldTlsVersions(translation);
  const map = translation.texts.get('listener.security.protocol.map');
  if (map !== undefined) translation.texts.set('listener.security.protocol.map', [...new Set(itemsOf(map))].join());
}

/** Kafka reads `0@:9093` as this machine, and skips a protocol before the host. Bitnami's list for a dynamic quorum adds directory ids. */
function translateVoters(translation: Translation): void {
  const name = 'controller.quorum.voters';
  const list = translation.texts.get(name) ?? take(translation, 'initial.controllers');
  if (list === undefined) return;
  const voters = itemsOf(list).map((voter) =>
    voter
      .replace(/@[\w-]+:\/\//, '@')
      .replace(/@(?=:\d+$)/, '@localhost')
      .replace(/(:\d+):[\w-]{22}$/, '$1'),
  );
  translation.texts.set(name, voters.join());
}

/** Translates the negative values with which Kafka switches two limits off. */
function translateNoLimit(translation: Translation): void {
  const { texts } = translation;
  const isNegative = (name: string): boolean => /^-\d+$/.test(texts.get(name) ?? '');
  if (isNegative('connections.max.idle.ms')) texts.set('connections.max.idle.ms', longUnboundedText);
  // Ottla always bounds the memory of requests, and a request over the limit only waits.
  if (isNegative('queued.max.request.bytes')) ignore(translation, 'queued.max.request.bytes');
}

function moveIntoRanges(translation: Translation): void {
  for (const setting of allSettings) {
    const text = translation.texts.get(setting.name) ?? '';
    if (!widerInKafka.has(setting.name) || !/^-?\d+$/.test(text)) continue;
    // Whoever writes -1 means no limit. For a retention that is our least value, but a request would be limited to 1 KiB.
    if (text.startsWith('-') && !setting.name.startsWith('log.retention.')) continue;
    const min = 'min' in setting ? setting.min : -Infinity;
    const max = 'max' in setting ? setting.max : Infinity;
    const nearest = Math.max(min, Math.min(max, Number(text)));
    if (nearest === Number(text)) continue;
    translation.texts.set(setting.name, String(nearest));
    translation.warnings.push(
      `${writtenName(translation, setting.name)} is ${text}; Ottla uses ${nearest}, the nearest value that it allows`,
    );
  }
}

/** Removes TLS 1.0 and 1.1 from the list. Old files still have them, because Java silently disables them too. */
function dropOldTlsVersions(translation: Translation): void {
  const name = 'ssl.enabled.protocols';
  const versions = itemsOf(translation.texts.get(name));
  const current = versions.filter((version) => !/^TLSv1(\.1)?$/i.test(version));
  if (current.length === versions.length || current.length === 0) return;
  translation.texts.set(name, current.join());
  translation.warnings.push(`Ottla offers only ${current.join(' and ')} of ${writtenName(translation, name)}`);
}
