/** The settings of named listeners, as in Kafka: clients inside and outside of a network get different addresses. */
import type { ListSetting, StringSetting } from '@ottla/base';

export interface ListenerSettingDeclarations {
  readonly listeners: ListSetting;
  readonly advertisedListeners: ListSetting;
  readonly grpcListeners: ListSetting;
  readonly grpcAdvertisedListeners: ListSetting;
  readonly interBrokerListenerName: StringSetting;
  readonly securityProtocolMap: ListSetting;
}

export const listenerSettings: ListenerSettingDeclarations = {
  listeners: {
    name: 'listeners',
    documentation:
      'The listeners for Kafka clients, each with a name and an address to listen on, such as `INTERNAL://:9092,EXTERNAL://0.0.0.0:9192`. An entry without a host uses the `host` setting. A client that connects to a listener receives the addresses of that same listener on all brokers. If empty, the node has one listener, named PLAINTEXT, on `kafka.port`.',
    kind: 'list',
    default: [],
    applies: 'restart',
  },
  advertisedListeners: {
    name: 'advertised.listeners',
    documentation:
      'The addresses that Kafka clients should connect to, such as `EXTERNAL://broker-1.example:9192`. A listener that is not in this list advertises `advertised.host` and its own port.',
    kind: 'list',
    default: [],
    applies: 'restart',
  },
  grpcListeners: {
    name: 'grpc.listeners',
    documentation: 'Like `listeners`, but for the public gRPC API. If empty, the node has one listener on `grpc.port`.',
    kind: 'list',
    default: [],
    applies: 'restart',
  },
  grpcAdvertisedListeners: {
    name: 'grpc.advertised.listeners',
    documentation: 'Like `advertised.listeners`, but for the public gRPC API.',
    kind: 'list',
    default: [],
    applies: 'restart',
  },
  interBrokerListenerName: {
    name: 'inter.broker.listener.name',
    documentation:
      "The name of the listener that other nodes use. They also reach `peer.port` at this listener's advertised host. If empty, they use the first entry of `listeners` and the first entry of `grpc.listeners`.",
    kind: 'string',
    default: '',
    charsMax: 100,
    applies: 'restart',
  },
  securityProtocolMap: {
    name: 'listener.security.protocol.map',
    documentation:
      'The security protocol of each named listener, such as `INTERNAL:SSL,EXTERNAL:SASL_SSL`. If a listener has no entry here but is named after a protocol, it uses that protocol. Other listeners without an entry use `security.protocol`, and so does a listener named PLAINTEXT.',
    kind: 'list',
    default: [],
    applies: 'restart',
    recorded: true,
  },
};
