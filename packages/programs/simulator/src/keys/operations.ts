/** Calls of the SDKs whose results go into a `KeyHistory`. The suite with real processes uses them too. */
import { Admin } from '@ottla/admin';
import { Consumer, serdes } from '@ottla/consumer';
import { ConflictError, KeyedTopic, type KeyedTopicOptions, OttlaClientError } from '@ottla/keys';
import { type KeyEvent, type KeyHistory, type KeyLedger, keyNames, type SeenRecord, textOf } from './history.ts';

export type ConnectionOptions = Pick<KeyedTopicOptions<KeyEvent>, 'bootstrapServers' | 'platform' | 'requestTimeoutMs'>;

interface ScannedRecord<Value> {
  readonly key: string;
  readonly position: number;
  readonly value: Value;
}

/** Appends with a condition, and records the outcome in the key's history (`ledger`). A conflict is a result; any other error rejects. */
export async function recordedAppend(
  keyed: KeyedTopic<KeyEvent>,
  key: string,
  ledger: KeyLedger,
  event: Required<Omit<KeyEvent, 'part'>>,
): Promise<'conditional append' | 'repeated append' | 'conflict'> {
  const { write, parts, expected } = event;
  const seenBefore = ledger.position;
  const records = Array.from({ length: parts }, (_, part) => ({ value: { ...event, part } }));
  try {
    const { position, isRepeated } = await keyed.append(key, records, { expected: expected < 0 ? null : expected });
    for (const { value } of records) ledger.saw({ position: position - parts + 1 + value.part, value });
    return isRepeated ? 'repeated append' : 'conditional append';
  } catch (error) {
    if (error instanceof OttlaClientError && error.outcome === 'definitelyFailed') ledger.failed.add(write);
    if (!(error instanceof ConflictError)) throw error;
    ledger.conflicted(expected, error.position ?? -1, seenBefore);
    return 'conflict';
  }
}

/** Appends to each key of an idle topic, first with a stale expected position, which must conflict, then with the current one. */
export async function continueKeys(
  connection: ConnectionOptions,
  topic: string,
  ledgerOf: (key: string) => KeyLedger,
): Promise<void> {
  const keyed = new KeyedTopic<KeyEvent>(topic, connection);
  const continued = keyNames.map(async (key) => {
    const ledger = ledgerOf(key);
    const { position } = ledger;
    for (const expected of position < 0 ? [position] : [-1, position])
      await recordedAppend(keyed, key, ledger, { write: `continued:${position}:${expected}`, parts: 1, expected });
  });
  await Promise.all(continued).finally(() => keyed.close());
}

/** Compares each key's history with a full scan, and returns the scan. Repeats both if compaction has changed the topic meanwhile. */
export async function compareWithScan(
  connection: ConnectionOptions,
  topic: string,
  history: KeyHistory,
): Promise<ReadonlyMap<string, SeenRecord[]>> {
  const keyed = new KeyedTopic<KeyEvent>(topic, connection);
  for (let scanned = await scan(connection, topic); ;) {
    const compared = [...scanned].map(async ([key, records]) => {
      const [forwards, backwards] = await Promise.all([
        Array.fromAsync(keyed.history(key)),
        Array.fromAsync(keyed.history(key, { backwards: true })),
      ]);
      return [textOf(forwards), textOf(backwards.reverse())]
        .filter((read) => read !== textOf(records))
        .map((read) => `key ${key} of ${topic} has the history ${read}and a scan finds ${textOf(records)}`);
    });
    const [difference] = (await Promise.all(compared)).flat();
    const before = scanned;
    if (difference !== undefined) scanned = await scan(connection, topic);
    if (JSON.stringify([...before]) !== JSON.stringify([...scanned])) continue;
    if (difference !== undefined) history.report('key-history', difference);
    await keyed.close();
    return scanned;
  }
}

async function scan(connection: ConnectionOptions, topic: string): Promise<ReadonlyMap<string, SeenRecord[]>> {
  const all = await committedRecords<KeyEvent>(connection, topic);
  return new Map(keyNames.map((name) => [name, all.filter(({ key }) => key === name)]));
}

/** The committed records, as a consumer finds them when all transactions have ended. */
export async function committedRecords<Value>(
  connection: ConnectionOptions,
  topic: string,
): Promise<ScannedRecord<Value>[]> {
  const serialization = { keyDeserializer: serdes.string, valueDeserializer: serdes.json };
  const consumer = new Consumer({
    ...connection,
    ...serialization,
    isolationLevel: 'read_committed',
    autoOffsetReset: 'earliest',
  });
  const admin = new Admin(connection);
  const partitions = await consumer.partitionsFor(topic);
  const records: ScannedRecord<Value>[] = [];
  consumer.assign(partitions);
  for (const end of await admin.listOffsets(partitions, 'latest'))
    while ((await consumer.position(end)) < end.offset)
      for (const { key, offset, value } of await consumer.poll(100))
        records.push({ key: key ?? '', position: offset, value: value as Value });
  await Promise.all([consumer.close(), admin.close()]);
  return records;
}
