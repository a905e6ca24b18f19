/**
 * The listeners of a broker in its registration. `kafka` and `grpc` are the addresses of the inter-broker listeners. A
 * named listener has a further entry, as `kafka:EXTERNAL`. Versions without named listeners read only the first kind.
 */
import type { NamedListener } from '@ottla/base';
import type { BrokerEndpoint } from '@ottla/metadata-core';

/** The protocols with listeners for clients. */
export type ClientProtocol = 'kafka' | 'grpc';

/** The name of a registered endpoint. Without a listener name it is that of the inter-broker listener. */
export function endpointName(protocol: ClientProtocol, listenerName?: string): string {
  return listenerName === undefined ? protocol : `${protocol}:${listenerName}`;
}

/**
 * The address of a broker for a client of another broker's listener `through`. As in Kafka, it is the listener with the
 * same name. If one of the two brokers has no named listeners, its only listener corresponds to the inter-broker
 * listener of the other one. So clients find all brokers while the names are introduced with a rolling restart.
 */
export function endpointFor(
  endpoints: readonly BrokerEndpoint[],
  protocol: ClientProtocol,
  through: NamedListener | undefined,
): BrokerEndpoint | undefined {
  const find = (wanted: string): BrokerEndpoint | undefined => endpoints.find(({ name }) => name === wanted);
  if (through === undefined) return find(endpointName(protocol));
  const hasNames = endpoints.some(({ name }) => name.startsWith(endpointName(protocol, '')));
  if (hasNames) return find(endpointName(protocol, through.name));
  return through.isInterBroker ? find(endpointName(protocol)) : undefined;
}
