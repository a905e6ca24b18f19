/** Reads schedules. The cluster cannot validate one without storing it, so its own check runs here. */
import type { WantedSchedule } from '../model.ts';
import type { Field } from './field.ts';
import { checkedTopic } from './resources.ts';

const keys = [
  'topic',
  'name',
  'cron',
  'timeZone',
  'every',
  'key',
  'keyBase64',
  'data',
  'value',
  'valueBase64',
  'headers',
  'skipIfUnfinished',
] as const;

export async function readSchedule(field: Field, nowMs: number): Promise<WantedSchedule> {
  const fields = field.fields('a schedule', keys);
  if (fields.topic === undefined || fields.name === undefined) field.refuse('a schedule needs a topic and a name');
  if ((fields.cron === undefined) === (fields.every === undefined))
    field.refuse('a schedule needs either "cron" or "every"');
  const schedule = {
    line: field.line,
    topic: fields.topic === undefined ? '' : checkedTopic(fields.topic),
    name: fields.name?.text() ?? '',
    cron: fields.cron?.text(),
    timeZone: fields.timeZone?.text(),
    everyMs: fields.every?.amount('duration'),
    key: readBytes([fields.key, fields.keyBase64]),
    value: readBytes([fields.data, fields.value, fields.valueBase64]),
    headers: Object.fromEntries(fields.headers?.entries().map((header) => [header.name, header.anyText()]) ?? []),
    skipIfUnfinished: fields.skipIfUnfinished?.flag() ?? false,
  };
  const { cron = '', timeZone = '', everyMs = 0, skipIfUnfinished } = schedule;
  const headers = Object.entries(schedule.headers).map(([key, text]) => ({ key, value: Buffer.from(text) }));
  const { scheduleProblem } = await import('@ottla/services');
  field.refuse(
    await scheduleProblem({ ...schedule, cron, timeZone, everyMs, options: { headers, skipIfUnfinished } }, nowMs),
  );
  return schedule;
}

/** At most one of the forms may be given. */
function readBytes(forms: readonly (Field | undefined)[]): Uint8Array | undefined {
  const [field, other] = forms.filter((form) => form !== undefined);
  if (field === undefined) return undefined;
  other?.refuse(`a schedule has either ${field.name} or ${other.name}`);
  if (field.name === 'data') return Buffer.from(field.json());
  if (field.name === 'value' && field.kind === 'map') field.refuse('value is text; use "data" for JSON');
  const text = field.anyText();
  if (!field.name.endsWith('Base64')) return Buffer.from(text);
  const bytes = Buffer.from(text, 'base64');
  if (bytes.toString('base64') !== text.replace(/\s/g, '')) field.refuse(`${field.name} is not base64 with padding`);
  return bytes;
}
