/** The listeners for clients, from `listeners` and the settings that belong to it. Pure. */
import { type NamedListener, type ResolvedSettings, type SecurityProtocol, settingValue } from '@ottla/base';
import type { ClientProtocol } from '@ottla/broker';
import { listenersPerProtocolMax } from '../limits.ts';
import { listenerSettings } from './listener-settings.ts';
import { tlsSettings } from './tls-settings.ts';

/** A listener for clients. */
export interface ClientListener extends ListenerEndpoint {
  readonly securityProtocol: SecurityProtocol;
}

/** The name and the addresses of a listener. */
export interface ListenerEndpoint {
  /** Undefined for the only listener of a node without the setting. */
  readonly name: NamedListener | undefined;
  readonly host: string;
  readonly port: number;
  /** The address that clients should connect to. Undefined: the address that the client itself used. */
  readonly advertised: { readonly host: string | undefined; readonly port: number | undefined };
}

/** The listeners of each protocol. There is at least one. */
export type ClientListeners = Readonly<Record<ClientProtocol, readonly [ClientListener, ...ClientListener[]]>>;

/** The listeners of a node that names none. */
export type UnnamedListeners = Readonly<Record<ClientProtocol, ListenerEndpoint>>;

/** Returns the listeners, and one sentence for each mistake. */
export function clientListeners(
  resolved: ResolvedSettings,
  unnamed: UnnamedListeners,
): { readonly listeners: ClientListeners; readonly problems: readonly string[] } {
  const problems: string[] = [];
  const wanted = settingValue(resolved, listenerSettings.interBrokerListenerName).toUpperCase();
  const { listeners: kafkaSetting, advertisedListeners, grpcListeners, grpcAdvertisedListeners } = listenerSettings;
  const read = (setting: typeof kafkaSetting, advertised: typeof kafkaSetting, only: ListenerEndpoint) =>
    protocolListeners(
      { names: [setting.name, advertised.name], wanted, only },
      { listeners: settingValue(resolved, setting), advertised: settingValue(resolved, advertised) },
      problems,
    );
  const givenMap = settingValue(resolved, listenerSettings.securityProtocolMap);
  const general = protocolNamed(settingValue(resolved, tlsSettings.protocol));
  // PLAINTEXT is the usual name of a listener, and must not keep it open by mistake. An earlier entry takes precedence.
  const map = general === undefined ? givenMap : [...givenMap, `PLAINTEXT:${general}`];
  const kafka = withProtocols(
    read(kafkaSetting, advertisedListeners, unnamed.kafka),
    map,
    (isNamed) => general ?? (isNamed ? 'PLAINTEXT' : (securityProtocolOf(defaultName, map) ?? 'PLAINTEXT')),
  );
  // Kafka's files say nothing about gRPC, and must not leave its port open.
  const forGrpc = general ?? interBrokerListener(kafka).securityProtocol;
  const grpc = withProtocols(read(grpcListeners, grpcAdvertisedListeners, unnamed.grpc), map, () => forGrpc);
  const listeners = { kafka, grpc };
  const names = [...listeners.kafka, ...listeners.grpc].map(({ name }) => name?.name ?? defaultName);
  if (wanted !== '' && !names.includes(wanted))
    problems.push(
      `${listenerSettings.interBrokerListenerName.name} is ${wanted}, but the listeners are ${[...new Set(names)].join(', ')}.`,
    );
  problems.push(...mapProblems(givenMap));
  return { listeners, problems };
}

const protocols: readonly SecurityProtocol[] = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];
export const protocolsText = 'PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL';

/** The protocol with this name, in any case. */
export function protocolNamed(text: string): SecurityProtocol | undefined {
  return protocols.find((protocol) => protocol === text.trim().toUpperCase());
}

/** The protocol of a listener: its entry in the map, or its name if that is a protocol. */
export function securityProtocolOf(name: string, map: readonly string[]): SecurityProtocol | undefined {
  const entry = map.map((item) => item.split(':')).find(([listener = '']) => listener.trim().toUpperCase() === name);
  return protocolNamed(entry?.[1] ?? name);
}

function withProtocols(
  [first, ...rest]: readonly [ListenerEndpoint, ...ListenerEndpoint[]],
  map: readonly string[],
  otherwise: (isNamed: boolean) => SecurityProtocol,
): readonly [ClientListener, ...ClientListener[]] {
  const secured = (endpoint: ListenerEndpoint): ClientListener => ({
    ...endpoint,
    securityProtocol:
      (endpoint.name && securityProtocolOf(endpoint.name.name, map)) ?? otherwise(endpoint.name !== undefined),
  });
  return [secured(first), ...rest.map(secured)];
}

function mapProblems(map: readonly string[]): readonly string[] {
  const { name: setting } = listenerSettings.securityProtocolMap;
  const names = new Set<string>();
  return map.flatMap((item) => {
    const [, name = '', protocol = ''] = /^([\w.-]+)\s*:\s*(\w+)$/.exec(item.toUpperCase()) ?? [];
    if (protocolNamed(protocol) === undefined)
      return [`${setting} has "${item}"; each item is <name>:<protocol>, with the protocol ${protocolsText}.`];
    if (names.has(name)) return [`${setting} names ${name} twice.`];
    names.add(name);
    return [];
  });
}

/** The listener that the other nodes use. */
export function interBrokerListener(listeners: ClientListeners[ClientProtocol]): ClientListener {
  return listeners.find(({ name }) => name?.isInterBroker === true) ?? listeners[0];
}

/** The host under which other nodes reach the peer port of a node that is not in `metadata.nodes`. */
export function peerHost({ listeners, advertisedHost, host, peerHost: given }: PeerHostSettings): string {
  if (given !== undefined && !isWildcard(given)) return given;
  const advertised = [listeners.kafka, listeners.grpc].map((all) => interBrokerListener(all).advertised.host);
  return advertised.find((one) => one !== undefined) ?? advertisedHost ?? host;
}

interface PeerHostSettings {
  readonly peerHost?: string | undefined;
  readonly listeners: ClientListeners;
  readonly advertisedHost: string | undefined;
  readonly host: string;
}

/** Whether this is an address of all interfaces, to which nobody can connect. */
export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '::';
}

/** Kafka's name of a listener without the setting. */
const defaultName = 'PLAINTEXT';

interface ParsedListener {
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

function protocolListeners(
  context: {
    /** The settings for listeners and for advertised listeners. */
    readonly names: readonly [string, string];
    /** The name of the inter-broker listener in capitals, or empty. */
    readonly wanted: string;
    readonly only: ListenerEndpoint;
  },
  items: { readonly listeners: readonly string[]; readonly advertised: readonly string[] },
  problems: string[],
): readonly [ListenerEndpoint, ...ListenerEndpoint[]] {
  const { names, wanted, only } = context;
  const endpoints = parsed(names[0], items.listeners, problems);
  const advertised = parsed(names[1], items.advertised, problems);
  for (const { name, host } of advertised) {
    if (!(endpoints.length === 0 ? name === defaultName : endpoints.some((endpoint) => endpoint.name === name)))
      problems.push(`${names[1]} has ${name}, which is not in ${names[0]}.`);
    if (host === '' || isWildcard(host))
      problems.push(`${names[1]} has no host for ${name} that clients can connect to: write the name of this machine.`);
  }
  const addresses = new Map(advertised.map(({ name, host, port }) => [name, { host, port }]));
  const interBroker = endpoints.some(({ name }) => name === wanted) ? wanted : endpoints[0]?.name;
  const [first, ...rest] = endpoints.map(
    ({ name, host, port }): ListenerEndpoint => ({
      name: { name, isInterBroker: name === interBroker },
      host: host === '' ? only.host : host,
      port,
      advertised: addresses.get(name) ?? { host: only.advertised.host, port: undefined },
    }),
  );
  return first === undefined
    ? [{ ...only, advertised: addresses.get(defaultName) ?? only.advertised }]
    : [first, ...rest];
}

/** Parses items as `EXTERNAL://host:9192`. As in Kafka, names are in capitals, and an IPv6 address needs no brackets. */
function parsed(setting: string, items: readonly string[], problems: string[]): readonly ParsedListener[] {
  const endpoints: ParsedListener[] = [];
  for (const item of items) {
    const [, text = '', host = '', digits = ''] =
      /^([\w.-]+):\/\/(\[[\da-f:.%]+\]|[\w.%-]*|[\da-f]*:[\da-f]*:[\da-f:.]*):(\d{1,5})$/i.exec(item) ?? [];
    const name = text.toUpperCase();
    const port = Number(digits);
    if (name === '' || name.length > 100 || port < 1 || port > 65_535)
      problems.push(`${setting} has "${item}"; each item is <name>://<host>:<port>, as EXTERNAL://broker-1:9192.`);
    else if (endpoints.some((endpoint) => endpoint.name === name)) problems.push(`${setting} names ${name} twice.`);
    else endpoints.push({ name, host: host.replace(/^\[|\]$/g, ''), port });
  }
  if (endpoints.length > listenersPerProtocolMax)
    problems.push(`${setting} has ${endpoints.length} listeners, at most ${listenersPerProtocolMax} can be.`);
  return endpoints;
}
