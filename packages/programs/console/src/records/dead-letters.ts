/** What the headers of a dead letter say. */
interface Letter {
  readonly value: string | null;
  readonly headers: readonly { readonly key: string; readonly value: string | null }[];
}

/** A stream application leaves out the key and the value if the letter would be too large. */
export function isHollow({ value, headers }: Letter): boolean {
  return value === null && headers.some(({ key }) => key === 'ottla.streams.omitted');
}
