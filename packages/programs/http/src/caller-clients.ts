/** The SDKs that work for the callers of the routes. Each is opened by the first request that needs it. */
import { Admin } from '@ottla/admin';
import { type Clock, SerialQueues, silentLogger, type Timer } from '@ottla/base';
import type { ClientOptions } from '@ottla/client-core';
import { Consumer, type MissedOffsets } from '@ottla/consumer';
import { Coordination } from '@ottla/coordination';
import { HttpError, httpBodyBytesMax } from '@ottla/http-guards';
import type { Caller } from '@ottla/login';
import { Producer } from '@ottla/producer';
import {
  callerIdleMs,
  httpBatchBytesMax,
  httpReadersMax,
  httpReadersPerCallerMax,
  httpRecordsMsMax,
  idleCallersMax,
  readerPrefetchBytes,
} from './limits.ts';
import type { NodeAccess } from './node-access.ts';

export class CallerClients {
  readonly #options: ClientOptions;
  readonly #readers: Map<Consumer, string>;
  /** The user, or the address of an anonymous caller. */
  readonly #owner: string;
  readonly #clock: Clock;
  /** Serializes the calls of `alone`, by topic. */
  readonly #exclusiveWrites = new SerialQueues<string>();
  #admin: Admin | undefined;
  #coordination: Coordination | undefined;
  #producer: Producer | undefined;
  #exclusiveProducer: Producer | undefined;

  /** `readers` has the open consumers of all callers, each with its owner. */
  constructor(node: NodeAccess, caller: Caller, readers: Map<Consumer, string>) {
    const platform = { ...node.platform, logger: silentLogger, rpc: node.networkOf(caller) };
    this.#options = { clientId: 'ottla-http', platform };
    this.#readers = readers;
    this.#owner = caller.principal.kind === 'user' ? `user ${caller.principal.name}` : `address ${caller.host}`;
    this.#clock = platform.clock;
  }

  get admin(): Admin {
    this.#admin ??= new Admin(this.#options);
    return this.#admin;
  }

  get coordination(): Coordination {
    this.#coordination ??= new Coordination(this.#options);
    return this.#coordination;
  }

  get producer(): Producer {
    this.#producer ??= this.#newProducer();
    return this.#producer;
  }

  /** For a function of an SDK that opens and closes its own client. */
  get options(): ClientOptions {
    return this.#options;
  }

  /** Runs `write` with a producer that no other request uses for this topic meanwhile, so an invalid record fails only its own request. */
  async alone<Result>(topic: string, write: (producer: Producer) => Promise<Result>): Promise<Result> {
    const producer = (this.#exclusiveProducer ??= this.#newProducer());
    const deadlineMs = this.#clock.monotonicMs() + httpRecordsMsMax / 2;
    const turn = async (): Promise<Result> => {
      if (this.#clock.monotonicMs() <= deadlineMs) return write(producer);
      throw new HttpError(503, `nothing was stored, because earlier requests for ${topic} took too long; try again`);
    };
    return this.#exclusiveWrites.run(topic, turn);
  }

  #newProducer(): Producer {
    return new Producer({
      ...this.#options,
      allowAutoTopicCreation: true,
      maxRequestSize: httpBodyBytesMax,
      maxBlockMs: httpRecordsMsMax,
      requestTimeoutMs: httpRecordsMsMax / 2,
      deliveryTimeoutMs: httpRecordsMsMax,
    });
  }

  /** A consumer for one request. It passes the deleted offsets that it skips to `onMissed`. End it with `closeReader`. */
  openReader(isolationLevel: 'read_committed' | 'read_uncommitted', onMissed: (gap: MissedOffsets) => void): Consumer {
    if ([...this.#readers.values()].filter((owner) => owner === this.#owner).length >= httpReadersPerCallerMax)
      throw new HttpError(
        429,
        `${httpReadersPerCallerMax} requests of ${this.#owner} read records on this node; end one first`,
      );
    if (this.#readers.size >= httpReadersMax)
      throw new HttpError(503, `${httpReadersMax} requests read records on this node; try again, or use another node`);
    const reader = new Consumer({
      ...this.#options,
      isolationLevel,
      autoOffsetReset: 'earliest',
      onMissed,
      fetchMaxBytes: readerPrefetchBytes,
      prefetchBytes: readerPrefetchBytes,
      maxDecompressedBatchBytes: httpBatchBytesMax,
    });
    this.#readers.set(reader, this.#owner);
    return reader;
  }

  async closeReader(reader: Consumer): Promise<void> {
    if (this.#readers.delete(reader)) await reader.close();
  }

  async close(): Promise<void> {
    await Promise.all([
      this.#admin?.close(),
      this.#coordination?.close(),
      this.#producer?.close(0),
      this.#exclusiveProducer?.close(0),
    ]);
  }
}

interface PoolEntry {
  readonly clients: CallerClients;
  requests: number;
  idle: Timer | undefined;
}

/** Keeps clients between requests, so that the records of many requests share batches and a producer id. */
export class ClientPool {
  readonly #node: NodeAccess;
  /** The clients of each caller, the least recently used first. */
  readonly #entries = new Map<string, PoolEntry>();
  readonly #readers = new Map<Consumer, string>();

  constructor(node: NodeAccess) {
    this.#node = node;
  }

  async with(caller: Caller, use: (clients: CallerClients) => Promise<void>): Promise<void> {
    // Rights depend on the host too, and the end of a login on its mechanism and token.
    const key = JSON.stringify([caller.principal, caller.host]);
    const kept = this.#entries.get(key) ?? {
      clients: new CallerClients(this.#node, caller, this.#readers),
      requests: 0,
      idle: undefined,
    };
    kept.idle?.cancel();
    kept.requests += 1;
    this.#entries.delete(key);
    this.#entries.set(key, kept);
    try {
      await use(kept.clients);
    } finally {
      kept.requests -= 1;
      if (kept.requests === 0 && this.#entries.has(key))
        kept.idle = this.#node.platform.timers.after(callerIdleMs, () => void this.#drop(key));
      for (const [other, { requests }] of this.#entries) {
        if (this.#entries.size <= idleCallersMax) break;
        if (requests === 0) void this.#drop(other);
      }
    }
  }

  async close(): Promise<void> {
    const readers = [...this.#readers.keys()].map((reader) => reader.close());
    await Promise.all([...readers, ...[...this.#entries.keys()].map((key) => this.#drop(key))]);
  }

  async #drop(key: string): Promise<void> {
    const kept = this.#entries.get(key);
    this.#entries.delete(key);
    kept?.idle?.cancel();
    await kept?.clients.close();
  }
}
