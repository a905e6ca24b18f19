/** What the headers of a dead letter say. */
interface Letter {
  readonly value: string | null;
  readonly headers: readonly { readonly key: string; readonly value: string | null }[];
}

/** Stream applications and queues leave out the key and the value if the letter would be too large. */
export function isHollow({ value, headers }: Letter): boolean {
  return value === null && headers.some(({ key }) => key === 'ottla.streams.omitted' || key === '__dlq.errors.omitted');
}

/**
 * The letter of a Connect source has the record before its converter and its transformations, and names the topic that it never reached.
 * Only the letter of a sink has an offset, behind the topic. Earlier headers may be those of an earlier failure.
 */
function isUnconverted({ headers }: Letter): boolean {
  const last = headers.slice(
    Math.max(
      0,
      headers.findLastIndex(({ key }) => originHeaders.includes(key)),
    ),
  );
  return last[0]?.key === '__connect.errors.topic' && !last.some(({ key }) => key === '__connect.errors.offset');
}

/** The headers in which stream applications, Connect and Spring name the topic of a dead letter. */
const originHeaders = ['ottla.streams.topic', '__connect.errors.topic', 'kafka_dlt-original-topic'];

export function originOf({ headers }: Letter): string | undefined {
  return headers.findLast(({ key }) => originHeaders.includes(key))?.value ?? undefined;
}

/** Undefined unless the record is the dead letter of a queue. */
export function deadJobOf({ headers }: Letter): Readonly<Record<'queue' | 'id' | 'error', string>> | undefined {
  const of = (name: string): string | undefined =>
    headers.findLast(({ key }) => key === `__dlq.errors.${name}`)?.value ?? undefined;
  const [queue, partition, offset] = [of('group'), of('partition'), of('offset')];
  if (queue === undefined || partition === undefined || offset === undefined) return undefined;
  return { queue, id: of('id') ?? `${partition}-${offset}`, error: of('message') ?? of('cause') ?? '' };
}

/** Throws for a record that names no topic. */
export function requiredOriginOf(record: Letter & { readonly offset: number }): string {
  const origin = originOf(record);
  if (origin === undefined) throw new Error(`the record at offset ${record.offset} names no topic; type one`);
  return origin;
}

/** Any producer can write the headers, and the copy is written with the user's rights. So the user must have seen its topic. */
export function seenOriginOf(record: Letter & { readonly offset: number }, seen: readonly string[]): string {
  const origin = requiredOriginOf(record);
  if (!seen.includes(origin)) throw new Error(`the record at offset ${record.offset} names a further topic, ${origin}`);
  return origin;
}

/** Returns the topic. Throws if its consumers would get a record that has not passed the converter of their topic. */
export function checkConverted(record: Letter & { readonly offset: number }, topic: string): string {
  if (isUnconverted(record) && originOf(record) === topic)
    throw new Error(
      `the record at offset ${record.offset} is the dead letter of a Connect source, and lacks the format of ${topic}; mend it at the source, or produce a corrected record`,
    );
  return topic;
}
