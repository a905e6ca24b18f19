/** Whether times are shown and typed in the browser's time zone, which is the default, or in UTC. */
export type Zone = 'local' | 'UTC';

let chosen: Zone = 'local';

export const zone = (): Zone => chosen;

/** The caller must mount the page again. */
export function chooseZone(next: Zone): void {
  chosen = next;
}

/** The title of a time, such as "Added (UTC)". */
export const zoned = (title: string): string => `${title} (${zone()})`;

/** How far the shown time is ahead of UTC at this moment. It differs between summer and winter. */
export const offsetMinutesAt = (ms: number): number => (zone() === 'UTC' ? 0 : -new Date(ms).getTimezoneOffset());

export const zoneName = (): string => (zone() === 'UTC' ? 'UTC' : 'local time');

/** A date with the name of a month is always read as UTC, so the hint shows the form that follows the zone. */
export const timeHint = (): string => `2h, or YYYY-MM-DD hh:mm ${zone()}`;

/** The APIs read a date without a zone as UTC. So a typed one gets its offset, and means the same as that text in a table. */
export function withZone(typed: string): string {
  const [, day, clock = '00:00'] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:[.,]\d+)?)?))?$/i.exec(typed.trim()) ?? [];
  const minutes = offsetMinutesAt(Date.parse(`${day}T${clock.slice(0, 5)}`));
  if (day === undefined || Number.isNaN(minutes) || minutes === 0) return typed;
  const offset = new Date(Math.abs(minutes) * 60_000).toISOString().slice(11, 16);
  return `${day}T${clock}${minutes < 0 ? '-' : '+'}${offset}`;
}
