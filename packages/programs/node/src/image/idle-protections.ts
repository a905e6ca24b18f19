/** Finds the variables that look like protections, and with which Kafka would protect nothing. They must not stop the start. Pure. */
import { nearestName, usesSasl, usesTls } from '@ottla/base';
import { securityProtocolOf } from '../settings/client-listeners.ts';
import { itemsOf } from '../settings/kafka-settings.ts';
import { settingNames } from '../settings/resolve.ts';
import { type KafkaListener, type OwnSetting, protocolOf } from './kafka-listeners.ts';
import { ignore, type Translation, take, writtenName } from './kafka-variables.ts';

/** What a broker or one of the images reads for its listeners. Other names, such as `sasl.username` or `ssl.enabled`, are for clients. */
const brokerSettingPatterns = [
  /^ssl\.(allow|cipher|engine|keymanager|keystore|principal|secure|trustmanager|truststore)\./,
  /^ssl\.(key\.(password|credentials)|protocol|provider)$/,
  /^sasl\.(enabled\.mechanisms$|(kerberos|login|oauthbearer|server)\.)/,
  /^tls\.(type$|truststore\.|(.+\.)?client\.auth$)/,
];

/** With these, a user can give a port TLS or logins that the variables for Kafka do not show. */
const ownProtocols = [
  'security.protocol',
  'http.security.protocol',
  'security.inter.broker.protocol',
  'listener.security.protocol.map',
  'grpc.listeners',
];

export function ignoreIdleProtections(
  translation: Translation,
  listeners: readonly KafkaListener[],
  own: OwnSetting,
): void {
  const { texts } = translation;
  for (const name of texts.keys()) if (isForClients(name)) ignore(translation, name);
  if (mayLackProtocol(translation, listeners, own)) return;
  for (const name of texts.keys())
    if (isForUnprotectedListener(translation, name, listeners, own)) ignore(translation, name);

  // A gRPC listener takes its protocol from the map for Kafka too.
  const grpcNames = itemsOf(own('grpc.listeners')?.toUpperCase()).map((item) => item.replace(/:.*/, ''));
  const protocols = [
    ...listeners.map(({ protocol }) => protocol),
    ...grpcNames.map((name) => protocolOf(translation, name)),
    ...ownProtocols.map((name) => own(name)?.toUpperCase() ?? ''),
    texts.get('http.security.protocol')?.toUpperCase(),
  ].join();
  if (!/SSL/.test(protocols) && texts.get('security.inter.broker.protocol') !== 'SSL')
    dropWithWarning(translation, /^(ssl|tls)\.|^listener\.name\..+\.ssl\./, 'TLS');
  else if (!/\bSSL\b/.test(protocols) && texts.get('ssl.client.auth') !== 'none')
    dropWithWarning(translation, /^ssl\.client\.auth$/, 'the protocol SSL for clients');
  // The users are created anyway, which prepares a change to logins.
  if (!/SASL/.test(protocols)) dropWithWarning(translation, /^sasl\.(?!users$)|^listener\.name\..+\.sasl\./, 'SASL');
}

/**
 * Kafka does not start if the map leaves out a listener, as after the slip `EXTERNL:SSL`. Ottla makes that listener PLAINTEXT,
 * so the settings that were meant to protect it must stay, and stop the start.
 */
function mayLackProtocol(translation: Translation, listeners: readonly KafkaListener[], own: OwnSetting): boolean {
  const mapName = 'listener.security.protocol.map';
  const map = itemsOf(own(mapName) ?? translation.texts.get(mapName));
  const unmapped = listeners.map(({ name }) => name).filter((name) => securityProtocolOf(name, map) === undefined);
  const hasProtections = [...translation.texts.keys()].some((name) => /(^|\.)(ssl|tls|sasl)\./.test(name));
  if (unmapped.length === 0 || !hasProtections || own('security.protocol') !== undefined) return false;
  translation.warnings.push(
    `${unmapped.join(' and ')} would have neither TLS nor logins; give each listener its protocol in ${writtenName(translation, mapName)}`,
  );
  return true;
}

function isForClients(name: string): boolean {
  if (!/^(ssl|sasl|tls)\./.test(name) || settingNames.has(name)) return false;
  // A user who has misspelled one of these believes that it applies.
  const isMisspelled = nearestName(name, ['ssl.client.auth', 'sasl.enabled.mechanisms']) !== undefined;
  return !isMisspelled && !brokerSettingPatterns.some((pattern) => pattern.test(name));
}

/** The login of a controller listener counts too: the peer port has its own rule, which stops the start if need be. */
function isForUnprotectedListener(
  translation: Translation,
  name: string,
  listeners: readonly KafkaListener[],
  own: OwnSetting,
): boolean {
  const [, rest] = /^listener\.name\.(.+)/.exec(name.replaceAll('_', '.')) ?? [];
  if (rest === undefined) return false;
  const controllers = itemsOf(translation.texts.get('controller.listener.names')?.toUpperCase());
  const prefixOf = (listener: string): string => `${listener.toLowerCase().replaceAll('_', '.')}.`;
  // The prefix of EXTERNAL is also the start of that of EXTERNAL_SSL.
  const [owner] = [...listeners.map((listener) => listener.name), ...controllers]
    .filter((listener) => rest.startsWith(prefixOf(listener)))
    .sort((one, other) => other.length - one.length);
  if (owner === undefined) return false;
  const setting = rest.slice(prefixOf(owner).length);
  const protocol = protocolOf(translation, owner);
  if (setting === 'sasl.mechanism') return true;
  if (controllers.includes(owner)) return /(^|\.)sasl\./.test(setting);
  if (ownProtocols.some((one) => own(one) !== undefined)) return false;
  return setting.startsWith('ssl.') ? !usesTls(protocol) : /(^|\.)sasl\./.test(setting) && !usesSasl(protocol);
}

/** Removes the matching variables with a warning of their own, because their author may believe that the node is protected. */
function dropWithWarning(translation: Translation, names: RegExp, missing: string): void {
  const idle = [...translation.texts.keys()].filter((name) => names.test(name));
  if (idle.length === 0) return;
  for (const name of idle) take(translation, name);
  const written = idle.map((name) => writtenName(translation, name)).join(', ');
  translation.warnings.push(`no listener has ${missing}, so as in Kafka, these have no effect: ${written}`);
}
