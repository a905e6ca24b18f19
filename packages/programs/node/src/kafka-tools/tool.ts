/** What the stand-ins for Kafka's tools share: flags, the connection, and errors. */
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { BufferPool, ErrorCode, errorByCode, type NetworkAddress, parseProperties } from '@ottla/base';
import {
  inlineSourceFiles,
  openToolConnection,
  SourceClient,
  type SourceConfig,
  SourceError,
  type SourcePorts,
  type SourceResponse,
  type ToolApi,
  type ToolConnection,
} from '@ottla/kafka-source';
import { createNodeRandomness, nodeByteNetwork, nodeClock, nodeTimers } from '@ottla/platform-node';
import { kafkaToolRetryMs, kafkaToolWaitMs } from '../limits.ts';
import { sourceSecurity } from '../security/source-security.ts';

export interface Tool {
  /** Separated by spaces. A name that ends with `=` takes a value. */
  readonly flags: string;
  run(call: ToolCall): Promise<void> | void;
}

export interface ToolStreams {
  readonly input: () => AsyncIterable<Buffer>;
  readonly print: (line: string) => void;
  /** Writes a line to standard error. */
  readonly warn: (line: string) => void;
  /** Resolves with false if nobody reads the output any more. */
  readonly write: (bytes: Uint8Array) => Promise<boolean>;
  /** From this call on, Ctrl-C aborts the result instead of ending the process. */
  readonly stopSignal: () => AbortSignal;
}

/** A client that finds the brokers, and connects again after a failure. */
export type ToolClient = SourceClient<ToolApi>;

const propertyFlags = ['command-property', 'consumer-property', 'producer-property'];

interface Result {
  readonly errorCode: number;
  readonly errorMessage?: string | null;
}

/** A failure that ends by itself while a cluster starts. */
export class NotYet extends Error {}

/** One run of a tool. */
export class ToolCall {
  readonly words: readonly string[];
  readonly streams: ToolStreams;
  readonly #values = new Map<string, string[]>();
  readonly #connections: { close(): void }[] = [];

  /** Throws for a flag that the tool lacks, because ignoring it would do something else than the user wants. */
  constructor({ flags }: Tool, parameters: readonly string[], streams: ToolStreams) {
    const kinds = flags
      .split(' ')
      .map((flag) => [flag.replace('=', ''), { type: flag.endsWith('=') ? 'string' : 'boolean' }] as const);
    const options = Object.fromEntries(kinds);
    // Kafka's tools also take `-topic`.
    const args = parameters.map((parameter) => parameter.replace(/^-(?=[a-z])/, '--'));
    const { tokens, positionals } = parseArgs({ args, options, strict: false, tokens: true });
    for (const token of tokens) {
      if (token.kind !== 'option') continue;
      if (!Object.hasOwn(options, token.name))
        throw new Error(
          `Ottla's version of this tool has no ${token.rawName}. It has --${Object.keys(options).join(', --')}. The command ottla does more.`,
        );
      if (options[token.name]?.type === 'string' && (token.value ?? '--').startsWith('--'))
        throw new Error(`${token.rawName} needs a value.`);
      this.#values.set(token.name, [...this.all(token.name), token.value ?? '']);
    }
    this.words = positionals;
    this.streams = streams;
  }

  all(...names: readonly string[]): string[] {
    return names.flatMap((name) => this.#values.get(name) ?? []);
  }

  has(name: string): boolean {
    return this.#values.has(name);
  }

  /** The one value of a flag with these names. */
  required(...names: readonly [string, ...string[]]): string {
    const [value, ...more] = this.all(...names);
    if (value === undefined || more.length > 0) throw new Error(`Give --${names[0]} once.`);
    return value;
  }

  /** The values of flags that are written as name=value. */
  pairs(...names: readonly string[]): Map<string, string> {
    return new Map(
      this.all(...names)
        .map(pairOf)
        .map(({ name, value }) => [name, value]),
    );
  }

  /** `fileFlags` name the file with the client's properties. Those on the command line override it. */
  clientProperties(fileFlags: readonly string[]): Map<string, string> {
    const text = this.all('command-config', ...fileFlags)
      .map(readText)
      .join('\n');
    return new Map([...parseProperties(text, 'java'), ...this.pairs(...propertyFlags)]);
  }

  /** Warns of ignored client properties, but only of those on the command line. A file is usually shared with other clients. */
  nameIgnoredClientProperties(used: RegExp): void {
    const ofConnection = /^(security|sasl|ssl)\.|^client\.id$|^request\.timeout\.ms$/;
    this.nameIgnored(this.pairs(...propertyFlags), used, ofConnection);
  }

  /** Warns of the properties that match none of `used`. They are no error, because Kafka's tools accept any property too. */
  nameIgnored(properties: ReadonlyMap<string, string>, ...used: readonly RegExp[]): void {
    const ignored = [...properties.keys()].filter((name) => !used.some((pattern) => pattern.test(name)));
    if (ignored.length > 0) this.streams.warn(`Ottla's version of this tool ignores ${ignored.join(', ')}.`);
  }

  async connect(fileFlags: readonly string[] = [], broker?: NetworkAddress): Promise<ToolConnection> {
    const connection = await openToolConnection(toolPorts(), this.#config(fileFlags), broker);
    this.#connections.push(connection);
    return connection;
  }

  client(fileFlags: readonly string[]): ToolClient {
    const client: ToolClient = new SourceClient(toolPorts(), this.#config(fileFlags));
    this.#connections.push(client);
    return client;
  }

  /** Waits until the cluster has this many brokers. Init containers count on that: they start together with the nodes. */
  async cluster(
    fileFlags?: readonly string[],
    brokersMin = 1,
    waitMs: number = kafkaToolWaitMs,
  ): Promise<ToolConnection> {
    const endMs = performance.now() + waitMs;
    const connection = await retrying(() => this.connect(fileFlags), waitMs);
    await retrying(
      async () => {
        const { length } = (await metadataOf(connection, [])).brokers;
        if (length < brokersMin) throw new NotYet(`The cluster has ${length} of ${brokersMin} brokers.`);
      },
      endMs - performance.now(),
      false,
    );
    return connection;
  }

  close(): void {
    for (const connection of this.#connections.splice(0)) connection.close();
  }

  #config(fileFlags: readonly string[]): SourceConfig {
    return {
      'client.id': 'kafka-tool',
      ...inlineSourceFiles(Object.fromEntries(this.clientProperties(fileFlags)), readText),
      'bootstrap.servers': this.required('bootstrap-server', 'bootstrap-servers', 'broker-list', 'b'),
    };
  }
}

function readText(path: string): string {
  return readFileSync(path, 'utf8');
}

function toolPorts(): SourcePorts {
  return {
    bytes: nodeByteNetwork,
    clock: nodeClock,
    timers: nodeTimers,
    randomness: createNodeRandomness(),
    buffers: new BufferPool(),
    security: sourceSecurity({ resolved: { values: new Map(), problems: [] } }),
  };
}

/** Repeats a step that fails with `NotYet`, or that cannot connect if `connects`. */
export async function retrying<Value>(step: () => Promise<Value>, waitMs: number, connects = true): Promise<Value> {
  const endMs = performance.now() + waitMs;
  for (;;) {
    try {
      return await step();
    } catch (error) {
      const isAway = connects && error instanceof SourceError && error.code === 'unreachable';
      if (!(error instanceof NotYet || isAway) || performance.now() >= endMs) throw error;
    }
    await delay(kafkaToolRetryMs);
  }
}

/** Without names, it describes all topics. */
export function metadataOf(
  connection: ToolConnection,
  names?: readonly string[],
  allowAutoTopicCreation = false,
): Promise<SourceResponse<'Metadata'>> {
  return connection.request('Metadata', { topics: names?.map((name) => ({ name })) ?? null, allowAutoTopicCreation });
}

/** Throws the first error; as `NotYet` if it has one of the codes `passing`. */
export function mustSucceed(results: readonly Result[], passing: readonly number[] = []): void {
  const failed = results.find(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (failed === undefined) return;
  const known = errorByCode(failed.errorCode);
  const message = `${failed.errorMessage ?? known?.sentence ?? ''} (${known?.name ?? failed.errorCode})`;
  throw passing.includes(failed.errorCode) ? new NotYet(message) : new Error(message);
}

export function pairOf(text: string): { readonly name: string; readonly value: string } {
  const at = text.indexOf('=');
  if (at < 1) throw new Error(`Write "${text}" as name=value.`);
  return { name: text.slice(0, at).trim(), value: text.slice(at + 1) };
}

export function countOf(what: string, text: string, max: number = 2 ** 31 - 1): number {
  if (/^(-1|\d+)$/.test(text) && Number(text) <= max) return Number(text);
  throw new Error(`${what} is "${text}", and must be a whole number up to ${max}.`);
}
