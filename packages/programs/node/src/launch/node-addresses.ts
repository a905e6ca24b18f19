/** The addresses in the handle of a node. Reading that of a closed port throws, so that no program connects to port 0 or to `undefined`. */
import { hostAndPort, socketsIn, usesTls } from '@ottla/base';
import type { NodePorts } from '../node/ports-file.ts';
import { invalidSettings } from '../node-error.ts';
import { interBrokerListener } from '../settings/client-listeners.ts';
import { isPortClosed, type PortName } from '../settings/closed-ports.ts';
import type { NodeSettings } from '../settings/node-settings.ts';
import { httpAddressOf } from './own-clients.ts';
import type { Node } from './running-node.ts';

type Addresses = Pick<Node, 'ports' | 'host' | 'kafkaBootstrap' | 'grpcBootstrap'>;

const advice: Readonly<Record<PortName, string>> = {
  kafka: 'For Kafka clients, pass ports: { kafka: 9092 } to startNode',
  grpc: 'Other processes of this user can call connect({ dataDir }). To open the port, pass ports: { grpc: 9093 } to startNode',
  peer: 'To let other nodes join, pass ports: { peer: 9094 } to startNode',
  http: 'Mount the console with consoleHandler, or pass ports: { http: 9095 } to startNode',
};

/** Adds the addresses to `handle`. `ports` has 0 for a closed port. */
export function withAddresses<Handle extends object>(
  handle: Handle,
  settings: NodeSettings,
  { ports, directory }: { readonly ports: NodePorts; readonly directory: string },
): Handle & Addresses {
  const bootstrapOf = (protocol: 'kafka' | 'grpc'): string =>
    hostAndPort(interBrokerListener(settings.listeners[protocol]).host, ports[protocol]);
  const all = Object.assign(handle, {
    ports: { ...ports },
    host: settings.host,
    kafkaBootstrap: ports.kafka === 0 ? '' : bootstrapOf('kafka'),
    grpcBootstrap: isPortClosed(settings, 'grpc') ? socketsIn(directory).grpcBootstrap : bootstrapOf('grpc'),
  });
  for (const name of settings.closedPorts ?? []) Object.defineProperty(all.ports, name, closed(name));
  if (isPortClosed(settings, 'kafka')) Object.defineProperty(all, 'kafkaBootstrap', closed('kafka'));
  return all;
}

/** Where the SDKs on this machine reach the schema registry and the REST API. */
export function httpUrlOf(settings: NodeSettings, directory: string, ports: NodePorts): string {
  if (isPortClosed(settings, 'http')) return socketsIn(directory).httpUrl;
  return `${usesTls(settings.security.http) ? 'https' : 'http'}://${httpAddressOf({ host: settings.host, ports })}`;
}

/** The property is not enumerable, so the node can still be logged or copied. */
function closed(name: PortName): PropertyDescriptor {
  return {
    enumerable: false,
    get: (): never => {
      throw invalidSettings(
        `the ${name} port of this node is closed, because a node with dataDir opens only the ports that you ask for. ${advice[name]}; every user of this machine can then reach your data`,
      );
    },
  };
}
