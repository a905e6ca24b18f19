/** Completes the listeners as Kafka and its images do, and moves Ottla's other ports out of their way. Pure. */
import { hostAndPort, type SecurityProtocol } from '@ottla/base';
import { isWildcard, securityProtocolOf } from '../settings/client-listeners.ts';
import { itemsOf } from '../settings/kafka-settings.ts';
import { nodeSettings } from '../settings/node-settings.ts';
import { settingNames } from '../settings/resolve.ts';
import { isLoopback } from '../settings/security.ts';
import { type Translation, take, writtenName } from './kafka-variables.ts';

export interface KafkaListener {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly protocol: SecurityProtocol;
}

/** The value of a setting that the user has given under Ottla's own name. It overrides the translation. */
export type OwnSetting = (name: string) => string | undefined;

/** Returns the listeners for clients. */
export function translateListeners(
  translation: Translation,
  hostName: string,
  own: OwnSetting,
): readonly KafkaListener[] {
  const { texts } = translation;
  completeListeners(translation, hostName, own);
  const controllerNames = itemsOf(texts.get('controller.listener.names')?.toUpperCase());
  const all = listenersOf(translation, own('listeners') ?? texts.get('listeners'));
  const clients = all.filter(({ name }) => !controllerNames.includes(name));
  const controller = all.find(({ name }) => controllerNames.includes(name));
  const wanted = texts.get('inter.broker.listener.name') ?? texts.get('security.inter.broker.protocol') ?? 'PLAINTEXT';
  const interBroker = clients.find(({ name }) => name === wanted.toUpperCase()) ?? clients[0];
  if (interBroker === undefined || own('listeners') !== undefined) texts.delete('inter.broker.listener.name');
  else if (!texts.has('inter.broker.listener.name')) texts.set('inter.broker.listener.name', interBroker.name);
  const peerHost = fixedAddressOf(controller ?? interBroker);
  if (peerHost !== undefined) texts.set('peer.host', peerHost);

  const advertised = listenersOf(translation, texts.get('advertised.listeners'));
  const voters = itemsOf(own('metadata.nodes') ?? texts.get('controller.quorum.voters'));
  const hasPeers = voters.length > 1 || itemsOf(texts.get('process.roles')).length === 1;
  // A single node tells SDKs to keep the address that they have used, so they also work through a published port.
  if (hasPeers) {
    const id = texts.get('node.id') ?? texts.get('broker.id') ?? '';
    const asVoter = voters.find((voter) => voter.startsWith(`${id}@`))?.replace(/^\d+@\[?|\]?:\d+$/g, '');
    texts.set(
      'advertised.host',
      advertised.find(({ name }) => name === interBroker?.name)?.host ?? asVoter ?? hostName,
    );
  }
  // A single node does not wait for former peers, because tests start many such containers and each is empty.
  if (!hasPeers) texts.set(nodeSettings.bootstrapWaitMs.name, '0');
  if (voters.length === 0) mustBeAlone(translation, hostName, [...all, ...advertised]);
  if (!hasPeers && own('brokers') === undefined) checkSingleNode(translation, voters[0], controller, own);

  const grpcPort = movePorts(translation, [...all, ...advertised], controller, own);
  protectPeerPort(translation, interBroker, hasPeers, own);
  protectOtherPorts(translation, { clients, interBroker, grpcPort }, own);
  return clients;
}

function completeListeners({ texts }: Translation, hostName: string, own: OwnSetting): void {
  const advertised = texts.get('advertised.listeners');
  if (advertised !== undefined) texts.set('advertised.listeners', advertised.replaceAll('://:', `://${hostName}:`));
  if (!texts.has('controller.listener.names')) texts.set('controller.listener.names', 'CONTROLLER');
  const listeners = texts.get('listeners');
  if (listeners !== undefined) {
    // Java listens on IPv6 too for 0.0.0.0, as it does without a host. With OTTLA_HOST=127.0.0.1, no host would mean only loopback.
    if (own('host') === '::') texts.set('listeners', listeners.replaceAll('://0.0.0.0:', '://:'));
    return;
  }
  // Confluent's image derives the listeners from the advertised ones. Bitnami's has a controller on port 9093.
  const derived = advertised?.replace(/:\/\/[^,]*:/g, '://:') ?? 'PLAINTEXT://:9092';
  const needsController = texts.get('process.roles')?.includes('controller') === true && !/CONTROLLER:/.test(derived);
  texts.set('listeners', needsController ? `${derived},CONTROLLER://:9093` : derived);
}

/** Parses a list of listeners. It skips malformed items, which are reported when the settings are resolved. */
function listenersOf(translation: Translation, list: string | undefined): KafkaListener[] {
  return itemsOf(list).flatMap((item) => {
    const [, text, host = '', port] = /^(.+):\/\/\[?(.*?)\]?:(\d+)$/.exec(item) ?? [];
    if (text === undefined) return [];
    const name = text.toUpperCase();
    return [{ name, host, port: Number(port), protocol: protocolOf(translation, name) }];
  });
}

export function protocolOf({ texts }: Translation, name: string): SecurityProtocol {
  return securityProtocolOf(name, itemsOf(texts.get('listener.security.protocol.map'))) ?? 'PLAINTEXT';
}

/** Refuses a list of other nodes, such as `zookeeper.connect`, without voters. Three such brokers would start as three clusters. */
function mustBeAlone(translation: Translation, hostName: string, listeners: readonly KafkaListener[]): void {
  for (const name of ['zookeeper.connect', 'controller.quorum.bootstrap.servers']) {
    const [address, ...others] = itemsOf(take(translation, name));
    if (address === undefined) continue;
    const [, host = address, port] = /^(.*):(\d+)(\/.*)?$/.exec(address) ?? [];
    const isLocal = isLoopback(host) || host === hostName;
    // Several containers may advertise the same host, each with other ports.
    const isOwnListener =
      (isLocal || listeners.some((one) => one.host === host)) && listeners.some((one) => one.port === Number(port));
    if (others.length === 0 && (name === 'zookeeper.connect' ? isLocal : isOwnListener)) continue;
    translation.problems.push(
      `${writtenName(translation, name)} cannot tell Ottla which nodes vote. For a single broker, remove it. For several, set KAFKA_CONTROLLER_QUORUM_VOTERS on each, as 1@kafka-1:9094,2@kafka-2:9094,3@kafka-3:9094, with the ports of their CONTROLLER listeners if they have any.`,
    );
  }
}

/** Warns of leftovers in a compose file that was cut down to one node. With them, the node or its clients would wait for others. */
function checkSingleNode(
  translation: Translation,
  voter: string | undefined,
  controller: KafkaListener | undefined,
  own: OwnSetting,
): void {
  const { texts, warnings } = translation;
  const id = own('node.id') ?? texts.get('node.id');
  if (controller !== undefined && id !== undefined && voter?.startsWith(`${id}@`) === false)
    warnings.push(
      `${writtenName(translation, 'node.id')} is ${id}, so this node waits for the only voter, ${voter}; for a single node, give both the same id`,
    );
  for (const [name, text] of texts)
    if (name.endsWith('.replication.factor') && settingNames.has(name) && Number(own(name) ?? text) > 1)
      warnings.push(
        `${writtenName(translation, name)} is ${text}, so clients that need such a topic wait for more brokers; for a single node, set it to 1`,
      );
}

/** Moves the HTTP, peer and gRPC ports past those that listeners use or advertise. Returns the port of the gRPC API. */
function movePorts(
  { texts }: Translation,
  listeners: readonly KafkaListener[],
  controller: KafkaListener | undefined,
  own: OwnSetting,
): number {
  const { httpPort, grpcPort, peerPort } = nodeSettings;
  const ours = [httpPort, peerPort, grpcPort];
  const taken = new Set([...listeners.map(({ port }) => port), ...ours.map(({ name }) => Number(own(name)))]);
  for (const setting of ours) {
    let port = setting.default;
    while (taken.has(port)) port += 1;
    if (setting === peerPort && controller !== undefined) port = controller.port;
    taken.add(port);
    texts.set(setting.name, String(port));
  }
  return Number(own(grpcPort.name) ?? texts.get(grpcPort.name));
}

/** The peer port does the jobs of the controller listener and of the inter-broker listener. Its only login is a certificate. */
function protectPeerPort(
  translation: Translation,
  interBroker: KafkaListener | undefined,
  hasPeers: boolean,
  own: OwnSetting,
): void {
  const { texts, problems } = translation;
  const setting = 'security.inter.broker.protocol';
  const [controllerName = ''] = itemsOf(texts.get('controller.listener.names')?.toUpperCase());
  const between = [
    protocolOf(translation, controllerName),
    interBroker?.protocol,
    take(translation, setting)?.toUpperCase(),
  ];
  const hasTls = [...between, own('security.protocol')?.toUpperCase()].some(
    (protocol) => protocol?.endsWith('SSL') === true,
  );
  texts.set(setting, hasTls ? 'SSL' : 'PLAINTEXT');
  if (hasTls || !between.includes('SASL_PLAINTEXT') || own(setting) !== undefined) return;
  if (hasPeers || (own('brokers') ?? '1') !== '1')
    problems.push(
      `The listener between the nodes has SASL_PLAINTEXT, but Ottla's nodes log in to each other with certificates. Give ${controllerName} the protocol SSL in ${writtenName(translation, 'listener.security.protocol.map')}. Or, if only the nodes reach port ${texts.get('peer.port') ?? ''}, set OTTLA_SECURITY_INTER_BROKER_PROTOCOL=PLAINTEXT on each node: that port then gives all records without a login.`,
    );
  else texts.set('peer.host', '127.0.0.1');
}

interface ClientPorts {
  readonly clients: readonly KafkaListener[];
  readonly interBroker: KafkaListener | undefined;
  readonly grpcPort: number;
}

/** Gives gRPC the protocol and address of a Kafka listener, so that it is no way around the login that the compose file sets up. */
function protectOtherPorts(translation: Translation, ports: ClientPorts, own: OwnSetting): void {
  const { texts } = translation;
  const { clients, interBroker, grpcPort } = ports;
  if (own('security.protocol') !== undefined) return;
  const secured = clients.find(({ protocol }) => protocol !== 'PLAINTEXT');
  const isProtected = secured !== undefined && interBroker?.protocol === 'PLAINTEXT';
  // In the machine's network, listeners on 127.0.0.1 are closed to other machines.
  const isBound = clients.every((listener) => fixedAddressOf(listener) !== undefined);
  const model = isProtected ? secured : interBroker;
  if (model === undefined || !(isProtected || isBound)) return;
  const host = fixedAddressOf(model) ?? (isWildcard(model.host) ? '' : model.host);
  texts.set('grpc.listeners', `${model.name}://${hostAndPort(host, grpcPort)}`);
}

/** The IP address to which a listener is bound. Undefined for a wildcard, and for a host name, which means the container's address. */
function fixedAddressOf(listener: KafkaListener | undefined): string | undefined {
  const host = listener?.host === 'localhost' ? '127.0.0.1' : (listener?.host ?? '');
  return /^[\d.]+$|:/.test(host) && !isWildcard(host) ? host : undefined;
}
