/** The listeners for clients, from `listeners` and the settings that belong to it. Pure. */
import { type NamedListener, type ResolvedSettings, settingValue } from '@ottla/base';
import type { ClientProtocol } from '@ottla/broker';
import { listenersPerProtocolMax } from '../limits.ts';
import { listenerSettings } from './listener-settings.ts';

/** A listener for clients. */
export interface ClientListener {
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
export type UnnamedListeners = Readonly<Record<ClientProtocol, ClientListener>>;

/** Returns the listeners, and one sentence for each mistake. */
export function clientListeners(
  resolved: ResolvedSettings,
  unnamed: UnnamedListeners,
): { readonly listeners: ClientListeners; readonly problems: readonly string[] } {
  const problems: string[] = [];
  const wanted = settingValue(resolved, listenerSettings.interBrokerListenerName).toUpperCase();
  const { listeners: kafkaSetting, advertisedListeners, grpcListeners, grpcAdvertisedListeners } = listenerSettings;
  const read = (setting: typeof kafkaSetting, advertised: typeof kafkaSetting, only: ClientListener) =>
    protocolListeners(
      { names: [setting.name, advertised.name], wanted, only },
      { listeners: settingValue(resolved, setting), advertised: settingValue(resolved, advertised) },
      problems,
    );
  const listeners = {
    kafka: read(kafkaSetting, advertisedListeners, unnamed.kafka),
    grpc: read(grpcListeners, grpcAdvertisedListeners, unnamed.grpc),
  };
  const names = [...listeners.kafka, ...listeners.grpc].map(({ name }) => name?.name ?? defaultName);
  if (wanted !== '' && !names.includes(wanted))
    problems.push(
      `${listenerSettings.interBrokerListenerName.name} is ${wanted}, but the listeners are ${[...new Set(names)].join(', ')}.`,
    );
  problems.push(...securityProblems(new Set(names), settingValue(resolved, listenerSettings.securityProtocolMap)));
  return { listeners, problems };
}

/** The protocol that clients expect of a listener: its name if that is one of Kafka's protocols, or its entry in the map. */
export function securityProtocolOf(name: string, map: readonly string[]): string {
  if (['SSL', 'SASL_SSL', 'SASL_PLAINTEXT'].includes(name)) return name;
  const entries = map.map((item) => item.split(':').map((part) => part.trim().toUpperCase()));
  return entries.find(([listener, protocol]) => listener === name && protocol !== 'PLAINTEXT')?.[1] ?? 'PLAINTEXT';
}

/** Kafka's default map has entries for TLS and SASL, so only the entries of existing listeners count. */
function securityProblems(names: ReadonlySet<string>, map: readonly string[]): readonly string[] {
  const malformed = map
    .filter((item) => !/^[\w.-]+\s*:\s*\w+$/.test(item))
    .map(
      (item) =>
        `${listenerSettings.securityProtocolMap.name} has "${item}"; each item is <name>:<protocol>, as EXTERNAL:PLAINTEXT.`,
    );
  const unprotected = [...names].flatMap((name) => {
    const protocol = securityProtocolOf(name, map);
    if (protocol === 'PLAINTEXT') return [];
    const remedy =
      protocol === name
        ? 'give it another name'
        : `map it to PLAINTEXT in ${listenerSettings.securityProtocolMap.name}`;
    return [
      `The listener ${name} needs the protocol ${protocol}, but Ottla has no TLS or SASL: it would serve plain text to anyone. Remove the listener, or ${remedy} if plain text is what you want.`,
    ];
  });
  return [...malformed, ...unprotected];
}

/** The listener that the other nodes use. */
export function interBrokerListener(listeners: ClientListeners[ClientProtocol]): ClientListener {
  return listeners.find(({ name }) => name?.isInterBroker === true) ?? listeners[0];
}

/** The host under which other nodes reach the peer port of a node that is not in `metadata.nodes`. */
export function peerHost({ listeners, advertisedHost, host }: PeerHostSettings): string {
  const advertised = [listeners.kafka, listeners.grpc].map((all) => interBrokerListener(all).advertised.host);
  return advertised.find((one) => one !== undefined) ?? advertisedHost ?? host;
}

interface PeerHostSettings {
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

interface Place {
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
    readonly only: ClientListener;
  },
  items: { readonly listeners: readonly string[]; readonly advertised: readonly string[] },
  problems: string[],
): readonly [ClientListener, ...ClientListener[]] {
  const { names, wanted, only } = context;
  const places = parsed(names[0], items.listeners, problems);
  const advertised = parsed(names[1], items.advertised, problems);
  for (const { name, host } of advertised) {
    if (!(places.length === 0 ? name === defaultName : places.some((place) => place.name === name)))
      problems.push(`${names[1]} has ${name}, which is not in ${names[0]}.`);
    if (host === '' || isWildcard(host))
      problems.push(`${names[1]} has no host for ${name} that clients can connect to: write the name of this machine.`);
  }
  const addresses = new Map(advertised.map(({ name, host, port }) => [name, { host, port }]));
  const interBroker = places.some(({ name }) => name === wanted) ? wanted : places[0]?.name;
  const [first, ...rest] = places.map(
    ({ name, host, port }): ClientListener => ({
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
function parsed(setting: string, items: readonly string[], problems: string[]): readonly Place[] {
  const places: Place[] = [];
  for (const item of items) {
    const [, text = '', host = '', digits = ''] =
      /^([\w.-]+):\/\/(\[[\da-f:.%]+\]|[\w.%-]*|[\da-f]*:[\da-f]*:[\da-f:.]*):(\d{1,5})$/i.exec(item) ?? [];
    const name = text.toUpperCase();
    const port = Number(digits);
    if (name === '' || name.length > 100 || port < 1 || port > 65_535)
      problems.push(`${setting} has "${item}"; each item is <name>://<host>:<port>, as EXTERNAL://broker-1:9192.`);
    else if (places.some((place) => place.name === name)) problems.push(`${setting} names ${name} twice.`);
    else places.push({ name, host: host.replace(/^\[|\]$/g, ''), port });
  }
  if (places.length > listenersPerProtocolMax)
    problems.push(`${setting} has ${places.length} listeners, at most ${listenersPerProtocolMax} can be.`);
  return places;
}
