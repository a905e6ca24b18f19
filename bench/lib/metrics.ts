/** Reads values from the `/metrics` of a node. */

/** One scrape: the first value of each metric, without labels. */
export type Reading = ReadonlyMap<string, number>;

/** Requests the metrics of a node. */
export async function readMetrics(httpPort: number): Promise<Reading> {
  const response = await fetch(`http://127.0.0.1:${httpPort}/metrics`);
  const reading = new Map<string, number>();
  for (const line of (await response.text()).split('\n')) {
    const [, name, value] = /^([a-zA-Z_:][\w:]*)(?:\{[^}]*\})? (\S+)/.exec(line) ?? [];
    if (name !== undefined && !reading.has(name)) reading.set(name, Number(value));
  }
  return reading;
}
