/** The directory of a record in the bucket. It depends only on the record, so a second delivery finds the first. */
import type { SinkRecord } from '@ottla/connect';
import { type Config, shortName } from './settings.ts';

const daily = "'year'=YYYY/'month'=MM/'day'=dd";
const partOfToken: Readonly<Record<string, string>> = { MM: 'month', dd: 'day', HH: 'hour', mm: 'minute' };

export function directoriesOf(config: Config): (record: SinkRecord) => string {
  const root = config['topics.dir'].replace(/^\/+|\/+$/g, '');
  const prefix = root === '' ? '' : `${root}/`;
  const partitioner = shortName(config['partitioner.class']);
  if (partitioner === 'default') return ({ topic, origin }) => `${prefix}${topic}/partition=${origin.partition}`;
  const pattern = { daily, hourly: `${daily}/'hour'=HH` }[partitioner] ?? config['path.format'] ?? '';
  const stepMs = partitioner === 'timebased' ? Math.max(config['partition.duration.ms'] ?? 1, 1) : 1;
  const [local, utc] = [partsIn(config.timezone), partsIn('UTC')];
  let last = { minute: Number.NaN, path: '' };
  return ({ topic, timestamp = 0 }) => {
    const minute = Math.floor(Math.min(Math.max(timestamp, 0), Date.UTC(9999, 0)) / 60_000);
    if (minute !== last.minute) {
      const at = local(minute * 60_000);
      const localMs = Date.parse(`${at('year')}-${at('month')}-${at('day')}T${at('hour')}:${at('minute')}Z`);
      const part = utc(Math.floor(localMs / stepMs) * stepMs);
      const path = pattern.replace(
        /'([^']*)'|YYYY|yyyy|MM|dd|HH|mm/g,
        (token, quoted?: string) => quoted ?? part(partOfToken[token] ?? 'year'),
      );
      last = { minute, path: path.replace(/^\/+|\/+$/g, '') };
    }
    return `${prefix}${topic}/${last.path}`;
  };
}

function partsIn(timeZone: string): (timeMs: number) => (part: string) => string {
  const digits = { month: '2-digit', day: '2-digit', hour: '2-digit', minute: '2-digit' } as const;
  const format = new Intl.DateTimeFormat('en-US', { timeZone, year: 'numeric', hourCycle: 'h23', ...digits });
  return (timeMs) => {
    const parts = format.formatToParts(timeMs);
    return (part) => parts.find(({ type }) => type === part)?.value ?? '';
  };
}
