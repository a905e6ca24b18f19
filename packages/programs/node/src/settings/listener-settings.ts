/** The settings of named listeners, as in Kafka: clients inside and outside of a network get different addresses. */
import type { ListSetting, StringSetting } from '@ottla/base';

const listeners: ListSetting = {
  name: 'listeners',
  documentation:
    'The listeners for Kafka clients, as `INTERNAL://:9092,EXTERNAL://0.0.0.0:9192`: names, and addresses to listen on. Without a host, `host` applies. A client gets the addresses of all brokers for the listener that it has connected to. Empty: one listener on `kafka.port`, with the name PLAINTEXT.',
  kind: 'list',
  default: [],
  applies: 'restart',
};

const advertisedListeners: ListSetting = {
  name: 'advertised.listeners',
  documentation:
    'The addresses that Kafka clients should connect to, as `EXTERNAL://broker-1.example:9192`. A listener that is not in the list has `advertised.host` and its own port.',
  kind: 'list',
  default: [],
  applies: 'restart',
};

const grpcListeners: ListSetting = {
  name: 'grpc.listeners',
  documentation: 'The same as `listeners`, for the public gRPC API. Empty: one listener on `grpc.port`.',
  kind: 'list',
  default: [],
  applies: 'restart',
};

const grpcAdvertisedListeners: ListSetting = {
  name: 'grpc.advertised.listeners',
  documentation: 'The same as `advertised.listeners`, for the public gRPC API.',
  kind: 'list',
  default: [],
  applies: 'restart',
};

const interBrokerListenerName: StringSetting = {
  name: 'inter.broker.listener.name',
  documentation:
    'The name of the listener that other nodes use. Its advertised host is also that of `peer.port`. Empty: the first of `listeners`, and the first of `grpc.listeners`.',
  kind: 'string',
  default: '',
  charsMax: 100,
  applies: 'restart',
};

const securityProtocolMap: ListSetting = {
  name: 'listener.security.protocol.map',
  documentation:
    'The security protocol of each named listener, as `INTERNAL:SSL,EXTERNAL:SASL_SSL`. A listener without an entry has the protocol that is its name, or else `security.protocol`. A listener named PLAINTEXT also uses that setting.',
  kind: 'list',
  default: [],
  applies: 'restart',
};

/** One declaration per setting. */
export interface ListenerSettingDeclarations {
  readonly listeners: ListSetting;
  readonly advertisedListeners: ListSetting;
  readonly grpcListeners: ListSetting;
  readonly grpcAdvertisedListeners: ListSetting;
  readonly interBrokerListenerName: StringSetting;
  readonly securityProtocolMap: ListSetting;
}

export const listenerSettings: ListenerSettingDeclarations = {
  listeners,
  advertisedListeners,
  grpcListeners,
  grpcAdvertisedListeners,
  interBrokerListenerName,
  securityProtocolMap,
};
