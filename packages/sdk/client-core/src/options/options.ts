/** The common options of all clients, and their validation. */

import { type Logger, ottlaVersion, type TlsClient, weakMapOfAllCopies } from '@ottla/base';
import { parseAddress, type ServerAddress } from '../arguments/address.ts';
import { objectArgument, objectOption, shown, textArgument } from '../arguments/arguments.ts';
import { sizeOption } from '../arguments/byte-size.ts';
import { type Duration, durationOption } from '../arguments/duration.ts';
import { InvalidOptionError } from '../errors/errors.ts';
import { type Credentials, credentialsOf, type SaslOptions } from '../login/sasl-options.ts';
import type { ClosablePart, PartKind, SharedResources, SharingClient } from '../parts/shared-resources.ts';
import type { ClientPlatform } from '../platform.ts';
import { checkOpenTelemetry, type OpenTelemetryApi } from './open-telemetry.ts';
import { type TlsOptions, tlsClientOf } from './tls-options.ts';

/** Options of every client. */
export interface ClientOptions<Time extends Duration = number> {
  /**
   * A client from `connect`. If set, this object uses that client's connections, login and options, and closes with it.
   * Default: it opens its own connections.
   */
  readonly client?: SharingClient | undefined;
  /**
   * The gRPC `host:port` addresses of one or more nodes, as a list or a comma-separated string. If you list nodes of
   * both a primary cluster and its standby, the client uses the primary, and follows a switchover. Default:
   * `127.0.0.1:9093`.
   */
  readonly bootstrapServers?: string | readonly string[];
  /**
   * What to do if the addresses lead to another cluster than before, as when a single node restarts without its volume. `'warn'` logs
   * `client.cluster.changed` and uses the new cluster. `'refuse'` logs it too, and treats that cluster as unreachable. A switch to the
   * standby cluster is no such change. Default: `'warn'`.
   */
  readonly clusterChange?: 'warn' | 'refuse' | undefined;
  /**
   * The identity of the only cluster that may serve the client. `connect` reads it from `dataDir`.
   *
   * @internal
   */
  readonly clusterIdentity?: string | undefined;
  /** Encrypts all connections. `true` trusts Node's default CAs. Default: plain text. */
  readonly tls?: boolean | TlsOptions | undefined;
  /** A name for the server's logs. Default: `ottla-client`. */
  readonly clientId?: string | undefined;
  /** The login: `{ username, password }`, or `{ token }` with a token or a function that returns one. Default: none. */
  readonly sasl?: SaslOptions | undefined;
  /** The timeout for each request. Default: 30 000. */
  readonly requestTimeoutMs?: Time | undefined;
  /** The maximum age of the metadata about topics and leaders. Default: 300 000. */
  readonly metadataMaxAgeMs?: Time | undefined;
  /** The delay before the first retry. Default: 100. */
  readonly retryBackoffMs?: Time | undefined;
  /** The maximum delay between retries. Default: 1 000. */
  readonly retryBackoffMaxMs?: Time | undefined;
  /** Receives the client's log events. Default: warnings and errors are printed on standard error. */
  readonly logger?: Logger | undefined;
  /**
   * The `@opentelemetry/api` module. If set, producers, consumers, queues and streams create spans, and propagate the
   * trace context in record headers. Default: no tracing.
   */
  readonly openTelemetry?: OpenTelemetryApi | undefined;
  /** The clock, network and other system services that the client uses. Default: the real ones. */
  readonly platform?: ClientPlatform;
}

/**
 * Size limits for writes. An error tells you which one to raise. The limits that you pass to `connect` are the defaults
 * for everything that writes through that client.
 */
export interface WriteLimits {
  /** The maximum size of a record or job, and of a request, in bytes or as text such as '6MB'. The topic's `max.message.bytes` applies too. Default: 1 048 576. */
  readonly maxRequestSize?: number | string | undefined;
  /**
   * The maximum total size of the records or jobs that one producer, queue or other writer has buffered or in flight,
   * in bytes or as text such as '64MB'. Default: 33 554 432.
   */
  readonly bufferMemory?: number | string | undefined;
}

export const writeLimitNames: Readonly<Record<keyof WriteLimits, true>> = { maxRequestSize: true, bufferMemory: true };

/** The limits of a part, or else those of its client, or else the defaults. Throws an `InvalidOptionError`. */
export function resolveWriteLimits(options: ClientOptions<Duration> & WriteLimits): Record<keyof WriteLimits, number> {
  const { maxRequestSize, bufferMemory } = withClientDefaults(options) as WriteLimits;
  return {
    maxRequestSize: sizeOption('maxRequestSize', maxRequestSize ?? 1_048_576, 1, 33_554_432),
    bufferMemory: sizeOption('bufferMemory', bufferMemory ?? 33_554_432, 1),
  };
}

/** All options with their effective values. */
export interface ClientSettings {
  /** Set with the option `client`. */
  readonly shared?: SharedResources;
  readonly bootstrapServers: readonly ServerAddress[];
  readonly clusterChange?: 'warn' | 'refuse';
  readonly clusterIdentity?: string;
  readonly tls?: TlsClient;
  readonly clientId: string;
  readonly credentials?: Credentials | undefined;
  readonly requestTimeoutMs: number;
  readonly metadataMaxAgeMs: number;
  readonly retryBackoffMs: number;
  readonly retryBackoffMaxMs: number;
}

/** The gRPC address of a node with the default settings on this machine. */
export const bootstrapServerDefault = '127.0.0.1:9093';

/** The name of a client without the option `clientId`. */
export const clientIdDefault = 'ottla-client';

/** Sets the defaults and checks all options. Throws an `InvalidOptionError`. */
export function resolveClientOptions(given: ClientOptions<Duration>): ClientSettings {
  // A string has no property `bootstrapServers`, so without this check the client would connect to the default server.
  objectArgument('options', given, "an object, for example { bootstrapServers: '127.0.0.1:9093' }");
  const options = withClientDefaults(given);
  const shared = given.client && clients.get(given.client)?.shared;
  const bootstrapServers = bootstrapServersOf(options);
  objectOption('logger', options.logger, ['debug', 'info', 'warn', 'error']);
  checkOpenTelemetry(options.openTelemetry);
  const { clusterChange, clusterIdentity } = options;
  if (![undefined, 'warn', 'refuse'].includes(clusterChange))
    throw new InvalidOptionError(`clusterChange is ${shown(clusterChange)}; it must be 'warn' or 'refuse'`);
  return {
    bootstrapServers,
    ...(clusterChange && { clusterChange }),
    ...(clusterIdentity && { clusterIdentity }),
    ...(shared && { shared }),
    ...(shared !== undefined || options.tls === undefined || options.tls === false
      ? {}
      : { tls: tlsClientOf(options.tls) }),
    clientId: textArgument('clientId', options.clientId ?? clientIdDefault),
    credentials: credentialsOf(options.sasl),
    requestTimeoutMs: durationOption('requestTimeoutMs', options.requestTimeoutMs ?? 30_000, 1),
    metadataMaxAgeMs: durationOption('metadataMaxAgeMs', options.metadataMaxAgeMs ?? 300_000, 1),
    retryBackoffMs: durationOption('retryBackoffMs', options.retryBackoffMs ?? 100, 0),
    retryBackoffMaxMs: durationOption('retryBackoffMaxMs', options.retryBackoffMaxMs ?? 1_000, 0),
  };
}

const clients = weakMapOfAllCopies<
  SharingClient,
  { readonly options: ClientOptions<Duration>; readonly shared: SharedResources }
>('clients');

/** The options that belong to the connections, so that a part cannot have other ones than its client. */
export const connectionOptionNames = ['bootstrapServers', 'clusterChange', 'tls', 'sasl', 'platform'] as const;

/** Makes an object valid as the option `client`. */
export function registerClient(
  client: SharingClient,
  options: ClientOptions<Duration> & WriteLimits,
  shared: SharedResources,
): void {
  clients.set(client, { options, shared });
}

/** For a part without a `Connection`: the option `client` closes it, unless the returned function was called. */
export function closeWithClient({ client }: ClientOptions<Duration>, kind: PartKind, part: ClosablePart): () => void {
  return (client && clients.get(client)?.shared.adopt(kind, part)) ?? (() => undefined);
}

/** Replaces the option `client` by the options of that client. Throws an `InvalidOptionError`. */
export function withClientDefaults(options: ClientOptions<Duration>): ClientOptions<Duration> {
  if (options.client === undefined) return options;
  const defaults = clients.get(options.client)?.options;
  if (defaults === undefined)
    throw new InvalidOptionError(
      `client must be the result of await connect(), from the same version of ottla or ottla-client as this class (${ottlaVersion})`,
    );
  const fixed = connectionOptionNames.find((name) => options[name] !== undefined);
  if (fixed !== undefined)
    throw new InvalidOptionError(`all parts of a client share ${fixed}; give it to connect, or make a second client`);
  // `openTelemetry: undefined` is the only way to turn off the traces of one part.
  const own = Object.entries(options).filter(([name, value]) => value !== undefined || name === 'openTelemetry');
  return { ...defaults, ...Object.fromEntries(own), client: undefined };
}

/** At least one address. Throws an `InvalidOptionError`. */
export function bootstrapServersOf(options: ClientOptions<Duration>): [ServerAddress, ...ServerAddress[]] {
  const [first, ...others] = serversOf(options.bootstrapServers ?? bootstrapServerDefault)
    .map((text) => text.trim())
    .filter((text) => text !== '')
    .map((text) => parseAddress(text));
  if (first === undefined)
    throw new InvalidOptionError('bootstrapServers names no server; give at least one host:port');
  return [first, ...others];
}

function serversOf(servers: unknown): readonly string[] {
  if (typeof servers === 'string') return servers.split(',');
  if (Array.isArray(servers) && servers.every((one) => typeof one === 'string')) return servers;
  throw new InvalidOptionError(
    `bootstrapServers is ${shown(servers)}; it must be host:port as text, or an array of such texts`,
  );
}

/**
 * Returns an integer within the bounds, or throws an `InvalidOptionError` with the option, the value and the bounds.
 */
export function integerOption(name: string, value: number, least: number, most = 2_147_483_647): number {
  if (Number.isInteger(value) && value >= least && value <= most) return value;
  const given = typeof value === 'number' ? value : shown(value);
  throw new InvalidOptionError(`${name} is ${given}; it must be an integer from ${least} to ${most}`);
}
