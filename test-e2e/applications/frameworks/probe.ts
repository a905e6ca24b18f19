/** What the route `/probe` of each application does. */
import { randomBytes } from 'node:crypto';
import { type Client, serdes } from 'ottla';

/** `codecs` uses the native modules and the node's worker threads. Any other command is the data of a new job. */
export async function probe(client: Client, command: string): Promise<string> {
  if (command !== 'codecs') {
    await using emails = await client.queue<string>('emails');
    return await emails.add(command);
  }
  const value = randomBytes(400_000).toString('hex');
  for (const compressionType of ['gzip', 'snappy', 'lz4', 'zstd'] as const) {
    await using producer = await client.producer({ compressionType, valueSerializer: serdes.string });
    await producer.send({ topic: 'large', value });
  }
  return 'sent';
}
