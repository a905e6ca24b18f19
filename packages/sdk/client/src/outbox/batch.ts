/** Publishes a batch of rows, and finds those among them that the cluster rejects. It has no I/O of its own. */
import type { Row } from './row.ts';

/** Why none of some rows was published. */
export interface Rejection {
  readonly reason: string;
  /** Whether the reason applies to each row of a topic, as a missing right does. */
  readonly isOfTopic: boolean;
  /** Rows that will probably be rejected, if nothing was sent because of them. Each one gets its own transaction. */
  readonly suspects?: ReadonlySet<Row>;
}

export interface BatchSteps {
  /** Publishes and deletes all rows, or none. Rejects if the failure is not caused by a row. */
  publish(rows: readonly Row[]): Promise<Rejection | undefined>;
  setAside(rows: readonly Row[], reason: string): Promise<void>;
}

/** Splits a rejected batch until the bad rows are found. A topic's rows keep their order, and none passes a rejected one with its key. */
export async function publishBatch(batch: readonly Row[], steps: BatchSteps): Promise<void> {
  const blockedKeys = new Set<string | undefined>();
  // A row that was rejected before would probably abort the transaction of the new ones. The batch has no later row with its key.
  const parts = [batch.filter(({ error }) => error === null), batch.filter(({ error }) => error !== null)];
  for (let part = parts.shift(); part !== undefined; part = parts.shift()) {
    const rows = part.filter((row) => !blockedKeys.has(orderKeyOf(row)));
    const rejection = rows.length === 0 ? undefined : await steps.publish(rows);
    if (rejection === undefined) continue;
    const smaller = split(rows, rejection);
    parts.unshift(...smaller);
    if (smaller.length > 0) continue;
    // Only the first row of a key is set aside. The others follow as soon as it is gone.
    const rejected: Row[] = [];
    for (const row of rows) {
      const key = orderKeyOf(row);
      if (!blockedKeys.has(key)) rejected.push(row);
      if (key !== undefined) blockedKeys.add(key);
    }
    await steps.setAside(rejected, rejection.reason);
  }
}

/** The smaller parts to try after a rejection. Empty if the rejection applies to each of the rows. */
function split(rows: readonly Row[], { isOfTopic, suspects }: Rejection): Row[][] {
  if (suspects !== undefined) return splitAround(rows, suspects);
  const topics = [...new Set(rows.map(({ topic }) => topic))];
  if (topics.length > 1) return topics.map((name) => rows.filter(({ topic }) => topic === name));
  if (isOfTopic || rows.length === 1) return [];
  const half = Math.ceil(rows.length / 2);
  return [rows.slice(0, half), rows.slice(half)];
}

function splitAround(rows: readonly Row[], suspects: ReadonlySet<Row>): Row[][] {
  const parts: Row[][] = [[]];
  for (const row of rows) {
    if (suspects.has(row)) parts.push([row], []);
    else parts.at(-1)?.push(row);
  }
  return parts;
}

/** Undefined for a row without a key, which waits for no other row. */
function orderKeyOf({ topic, key }: Row): string | undefined {
  return key === null ? undefined : `${topic} ${key}`;
}
