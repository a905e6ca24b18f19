/** 10,000 readers, each with its own key and token, idle on one node. It is killed, and all move to another one at once. */
import assert from 'node:assert/strict';
import { type ClientRequest, get } from 'node:http';
import type { Member } from '../../support/cluster/real-cluster.ts';
import { childrenOf, residentBytesOf } from '../../support/process-stat.ts';
import { sized } from '../../support/settings.ts';
import { until } from '../../support/wait.ts';
import { readersOn, type Stage, tokenFrom, topic, urlOf, waitMs } from './stage.ts';

const count = sized(10_000, 2_500);
const addedBytesTarget = 200e6;
/** The result lies close to the target, and depends on when V8 collects. So only a clear growth fails. */
const addedBytesMax = 240e6;
/** A node keeps the headers of a request that waits, so these are as long as a browser's. */
const browserHeaders = {
  accept: '*/*',
  'accept-encoding': 'gzip, deflate, br, zstd',
  'accept-language': 'en-US,en;q=0.9',
  'sec-fetch-dest': 'empty',
  'sec-fetch-mode': 'cors',
  'sec-fetch-site': 'same-site',
  'user-agent': 'Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/140.0.0.0 Safari/537.36',
};

export async function holdsManyReaders({ cluster, producer, sitePort }: Stage): Promise<void> {
  const [first, second] = cluster.members as [Member, Member];
  const readers: Reader[] = [];
  const writeToAll = (value: string) =>
    Promise.all(readers.map(({ key }) => producer.send({ topic, key, value: `${value} ${key}` })));
  const untilAll = (what: string, holds: (reader: Reader) => boolean) =>
    until(`all readers ${what}`, () => readers.every(holds), waitMs).catch((error: unknown) => {
      const late = readers.filter((reader) => !holds(reader));
      const states = [...new Set(late.map(({ state }) => state))].slice(0, 5).join('; ');
      throw new Error(`${String(error)}, except for ${late.length}: ${states}`);
    });
  // Another node issues the tokens. So the first one starts the process of its routes for the readers, and all of that process counts.
  while (readers.length < count) {
    const keys = Array.from({ length: 20 }, (_, index) => `account-${readers.length + index}`);
    const made = keys.map(
      async (key) =>
        new Reader(key, {
          origin: `http://127.0.0.1:${sitePort}`,
          'ottla-token': await tokenFrom(second, { key, expiresIn: '1h' }),
        }),
    );
    readers.push(...(await Promise.all(made)));
  }
  await writeToAll('stored');
  const before = residentOf(first.node!.pid);
  try {
    for (const reader of readers) reader.follow(urlOf(first));
    await untilAll('have had a keep-alive', ({ isIdle }) => isIdle);
    const after = residentOf(first.node!.pid);
    const addedBytes = sum(after) - sum(before);
    console.log(
      `live-pages: ${count} idle readers add ${megabytes([addedBytes])} MB (target: ${megabytes([addedBytesTarget])}): from ${megabytes(before)} to ${megabytes(after)}`,
    );
    assert.equal(await readersOn(first), count);
    assert.equal((await fetch(`${urlOf(first)}/api/v1/topics`)).status, 200);
    await writeToAll('live');
    await untilAll('have their event', ({ values }) => values.length >= 2);

    for (const reader of readers) reader.follow(urlOf(second));
    await cluster.kill(first);
    await writeToAll('moved');
    await untilAll('have moved', ({ values }) => values.length >= 3);
    for (const { key, values } of readers) assert.deepEqual(values, [`stored ${key}`, `live ${key}`, `moved ${key}`]);
    console.log(
      `live-pages: all have moved to another node, with ${sum(readers.map(({ requests }) => requests))} requests in all`,
    );
    assert.ok(addedBytes <= addedBytesMax, `the readers need more than ${megabytes([addedBytesMax])} MB`);
  } finally {
    for (const reader of readers) reader.stop();
  }
  await until('the node has no readers', async () => (await readersOn(second)) === 0, waitMs);
}

const residentOf = (pid: number): number[] => [residentBytesOf(pid), ...childrenOf(pid).flatMap(residentOf)];
const sum = (numbers: readonly number[]): number => numbers.reduce((all, one) => all + one, 0);
const megabytes = (sizes: readonly number[]): string => sizes.map((bytes) => Math.round(bytes / 1e6)).join(' + ');

/** It reconnects after the pause that the node has named, as `EventSource` does. */
class Reader {
  readonly key: string;
  readonly values: string[] = [];
  isIdle = false;
  requests = 0;
  /** The last response or error, for the message of a failure. */
  state = 'no response';
  readonly #headers: Record<string, string>;
  #retryMs = 3_000;
  #url: string | undefined;
  #request: ClientRequest | undefined;

  constructor(key: string, headers: Record<string, string>) {
    this.key = key;
    this.#headers = { ...browserHeaders, ...headers };
  }

  /** An open connection stays until it breaks. */
  follow(url: string): void {
    this.#url = url;
    if (this.#request === undefined) this.#connect();
  }

  stop(): void {
    this.#url = undefined;
    this.#request?.destroy();
  }

  #connect(): void {
    if (this.#url === undefined) return;
    let rest = '';
    const receive = (text: string): void => {
      const blocks = (rest + text).split('\n\n');
      rest = blocks.pop() ?? '';
      for (const block of blocks)
        this.#take(Object.fromEntries(block.split('\n').map((line) => line.split(/: (.*)/s))));
    };
    this.requests += 1;
    this.#request = get(`${this.#url}/api/v1/topics/${topic}/key/events?key=${this.key}`, {
      headers: this.#headers,
      agent: false,
    })
      .on('response', (response) => {
        this.state = `status ${response.statusCode}`;
        response.setEncoding('utf8').on('data', receive);
      })
      // `close` follows.
      .on('error', ({ message }) => (this.state = message))
      .on('close', () => setTimeout(() => this.#connect(), this.#retryMs));
  }

  #take({ id, event, data, retry }: Record<string, string | undefined>): void {
    if (id !== undefined) this.#headers['last-event-id'] = id;
    if (retry !== undefined) this.#retryMs = Number(retry);
    this.isIdle = data === undefined;
    if (event === undefined && data !== undefined) this.values.push(JSON.parse(data).value);
  }
}
