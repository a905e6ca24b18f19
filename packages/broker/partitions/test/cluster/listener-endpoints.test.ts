/** The address that a client gets for each broker, by the listener that it has connected to. */
import type { BrokerEndpoint } from '@ottla/metadata-core';
import { expect, test } from 'vitest';
import { endpointFor } from '../../src/cluster/listener-endpoints.ts';

function registered(names: readonly string[]): readonly BrokerEndpoint[] {
  return names.map((name) => ({ name, host: name, port: 1, securityProtocol: 'PLAINTEXT' }));
}

const unnamed = registered(['kafka', 'grpc', 'peer']);
const named = registered(['kafka', 'grpc', 'peer', 'kafka:INTERNAL', 'kafka:EXTERNAL']);
const internal = { name: 'INTERNAL', isInterBroker: true };
const external = { name: 'EXTERNAL', isInterBroker: false };

test.each([
  ['a listener without a name leads to the inter-broker listener', named, undefined, 'kafka'],
  ['a named listener leads to the one with the same name', named, external, 'kafka:EXTERNAL'],
  ['the inter-broker listener leads to the only listener of a broker without names', unnamed, internal, 'kafka'],
  ['another listener does not, because its clients may be outside of the network', unnamed, external, undefined],
  ['a name that a broker lacks leads nowhere', named, { name: 'VPN', isInterBroker: true }, undefined],
])('%s', (_, endpoints, through, expected) => {
  expect(endpointFor(endpoints, 'kafka', through)?.host).toBe(expected);
});
