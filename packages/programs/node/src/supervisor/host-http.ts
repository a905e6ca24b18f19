/** The one HTTP port of a host. Probes and scrapes ask the brokers; other requests go to the routes of the first one that serves. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { type ConnectionSecurity, messageOf } from '@ottla/base';
import { Exchange } from '../http/exchange.ts';
import type { HttpListenerSource } from '../http/http-listener.ts';
import type { HttpSecurity } from '../http/http-security.ts';
import { httpRequestsMax } from '../http/limits.ts';
import type { Link } from '../http/link.ts';
import type { BodyPart } from '../http/link-functions.ts';
import type { KeptBroker } from './kept-broker.ts';
import { probeMsMax, scrapeMsMax } from './limits.ts';
import type { BrokerFunctions, Readiness } from './link-functions.ts';
import { mergedMetrics } from './merged-metrics.ts';

export interface HostView {
  /** In the order of their indexes. */
  readonly brokers: readonly KeptBroker[];
  /** Without those that leave and have no replicas left. */
  readonly neededBrokers: readonly KeptBroker[];
  readonly phase: 'starting' | 'running' | 'stopping';
}

type BrokerLink = Link<BrokerFunctions>;

export class HostHttp implements HttpListenerSource {
  readonly security: HttpSecurity;
  readonly #host: HostView;
  readonly #apiOffBecause: string | undefined;
  readonly #exchanges = new Map<number, Exchange>();
  /** The pending requests, by broker and subject. */
  readonly #pendingRequests = new Map<string, Promise<unknown>>();
  #lastId = 0;

  constructor(host: HostView, security: HttpSecurity, apiOffBecause: string | undefined) {
    this.#host = host;
    this.security = security;
    this.#apiOffBecause = apiOffBecause;
  }

  notReadyBecause(): Promise<string | undefined> {
    return this.#readinessOfAll('notReadyBecause');
  }

  /** Asks only the first broker, because load balancers send new clients to its ports. */
  notServingBecause(): Promise<string | undefined> {
    return this.#readiness('notServingBecause', this.#host.brokers.slice(0, 1));
  }

  notInSyncBecause(): Promise<string | undefined> {
    return this.#readinessOfAll('notInSyncBecause');
  }

  async scrape(): Promise<string> {
    const scrapes = this.#host.brokers.map(async (broker) => ({
      id: broker.id,
      restarts: broker.restarts,
      // A metric reports that the broker has not responded.
      text: await this.#sharedRequest(broker, 'scrape', scrapeMsMax, (link) => link.ask('scrape')).catch(
        () => undefined,
      ),
    }));
    return mergedMetrics(await Promise.all(scrapes));
  }

  api(): ReturnType<HttpListenerSource['api']> {
    return this.#apiOffBecause === undefined ? this : { status: 404, reason: this.#apiOffBecause };
  }

  async handle(request: IncomingMessage, response: ServerResponse, security: ConnectionSecurity): Promise<void> {
    if (this.#exchanges.size >= httpRequestsMax) throw new Error(`${httpRequestsMax} requests are open; try again`);
    this.#lastId += 1;
    const id = this.#lastId;
    const exchange = new Exchange(request, response, security);
    this.#exchanges.set(id, exchange);
    try {
      const link = await this.#apiLink();
      if (request.socket.destroyed) return;
      link.tell('openRequest', id, exchange.client);
      await exchange.relay(id, link);
    } finally {
      this.#exchanges.delete(id);
    }
  }

  readRequest(id: number): Promise<BodyPart> {
    return this.#exchanges.get(id)?.read() ?? Promise.reject(new Error('the connection has ended'));
  }

  /** Always the same broker while it serves, so that the host has only one process for the routes. */
  async #apiLink(): Promise<BrokerLink> {
    for (const broker of this.#host.brokers) {
      const serves = this.#sharedRequest(broker, 'api', probeMsMax, (link) => link.ask('servesApi'));
      if (await serves.catch(() => false)) return broker.link();
    }
    throw new Error((await this.notReadyBecause()) ?? 'no broker of this host serves; try again');
  }

  /** The readiness of all needed brokers. A host that is starting is not ready, because it may still have to add brokers. */
  async #readinessOfAll(kind: Readiness): Promise<string | undefined> {
    const { phase, neededBrokers } = this.#host;
    const reason = await this.#readiness(kind, neededBrokers);
    return reason ?? (phase === 'running' ? undefined : `the host is ${phase}`);
  }

  async #readiness(kind: Readiness, brokers: readonly KeptBroker[]): Promise<string | undefined> {
    if (this.#host.phase === 'stopping' || brokers.length === 0) return `the host is ${this.#host.phase}`;
    const reasons = brokers.map(async (broker) => {
      const { isStarted } = broker;
      const told = await this.#sharedRequest(broker, kind, probeMsMax, (link) => link.ask('readiness', kind)).catch(
        messageOf,
      );
      return told === undefined && isStarted ? [] : [`broker ${broker.id}: ${told ?? 'it is starting'}`];
    });
    return (await Promise.all(reasons)).flat().join('; ') || undefined;
  }

  /** Sends a request with a timeout, or joins the pending one on this subject. So requests do not pile up at a broker that hangs. */
  async #sharedRequest<Result>(
    broker: KeptBroker,
    subject: string,
    timeoutMs: number,
    ask: (link: BrokerLink) => Promise<Result>,
  ): Promise<Result> {
    const key = `${broker.id} ${subject}`;
    const pending = this.#pendingRequests.get(key) as Promise<Result> | undefined;
    if (pending !== undefined) return pending;
    const asked = ask(broker.link());
    const question = new Promise<Result>((resolve, reject) => {
      const timer = setTimeout(() => reject(new Error('its process does not respond')), timeoutMs);
      const close = (): void => {
        clearTimeout(timer);
        this.#pendingRequests.delete(key);
      };
      asked.finally(close).then(resolve, reject);
    });
    this.#pendingRequests.set(key, question);
    return question;
  }
}
