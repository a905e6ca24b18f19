/** What the headers of a dead letter say. */
interface Letter {
  readonly value: string | null;
  readonly headers: readonly { readonly key: string; readonly value: string | null }[];
}

/** A stream application leaves out the key and the value if the letter would be too large. */
export function isHollow({ value, headers }: Letter): boolean {
  return value === null && headers.some(({ key }) => key === 'ottla.streams.omitted');
}

/** The headers in which stream applications, Connect and Spring name the topic of a dead letter. */
const originHeaders = ['ottla.streams.topic', '__connect.errors.topic', 'kafka_dlt-original-topic'];

export function originOf({ headers }: Letter): string | undefined {
  return headers.findLast(({ key }) => originHeaders.includes(key))?.value ?? undefined;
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
