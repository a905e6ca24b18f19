/**
 * Makes sources with settings of Apache Kafka usable: translates those that have another name here, leaves out those
 * without a meaning, and refuses those that a user would rely on. Pure.
 */
import { nearestName, type SettingSource } from '@ottla/base';
import { isKafkaSetting } from '@ottla/metadata-core';
import { securityProtocolOf } from './client-listeners.ts';
import { environmentNameOf, nodeSettings } from './node-settings.ts';
import { tlsSettings } from './tls-settings.ts';

/** Sources that have only settings of Ottla and misspelled names, and one sentence for each thing to tell. */
export interface TranslatedSources {
  readonly sources: readonly SettingSource[];
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
}

/** The value of a name in the strongest source that has it. */
type Lookup = (name: string) => string | undefined;

/** Settings that are translated without a warning, with their counterparts. */
export const translatedNames: ReadonlyMap<string, string> = new Map([
  ['broker.id', 'node.id'],
  ['process.roles', 'roles'],
  ['controller.listener.names', 'peer.port'],
]);

/** Settings whose job another one does, but with other values or other files. */
const counterparts: ReadonlyMap<string, string> = new Map([
  ['log.dirs', 'data.dir'],
  ['log.dir', 'data.dir'],
  ['metadata.log.dir', 'data.dir'],
  ['controller.quorum.bootstrap.servers', 'metadata.nodes'],
  ['zookeeper.connect', 'metadata.nodes'],
  ['host.name', 'host'],
  ['advertised.host.name', 'advertised.host'],
]);

/** Settings that protect a cluster. A node that ignored them would be open to everyone. */
const protecting =
  /^(ssl|sasl|listener\.name|delegation\.token)\.|^(authorizer|.*\.policy)\.class\.name$|^principal\.builder\.class$/;

/** Values of such settings that Ottla fulfils anyway. */
const alwaysTrue =
  /=plaintext$|^ssl\.endpoint\.identification\.algorithm=https$|^ssl\.protocol=tls(v1\.[23])?$|^sasl\.mechanism\.(inter\.broker|controller)\.protocol=|\.DefaultKafkaPrincipalBuilder$/i;

/** `known`: the names of all settings, with their aliases. The first source is the strongest. */
export function translateKafkaSettings(given: readonly SettingSource[], known: ReadonlySet<string>): TranslatedSources {
  const lookup: Lookup = (name) => given.find(({ texts }) => texts.has(name))?.texts.get(name);
  const problems: string[] = [];
  const warnings: string[] = [];
  const sources = given.map((source) => {
    const foreign = [...source.texts].filter(([name]) => !known.has(name) && isKafkaSetting(name));
    const ignored: string[] = [];
    for (const [name, text] of foreign) {
      const reason = reasonAgainst(name, text.trim(), lookup);
      if (reason !== undefined) problems.push(refusalOf(name, source, reason, known));
      else if (!translatedNames.has(name)) ignored.push(name + counterpartHint(name));
    }
    if (ignored.length > 0)
      warnings.push(
        `these settings of Apache Kafka in the ${source.name} have no meaning in Ottla and are ignored: ${ignored.join(', ')}`,
      );
    const texts = translated(source.texts, lookup);
    for (const [name] of foreign) texts.delete(name);
    return { name: source.name, texts };
  });
  return { sources: [...sources, controllerPorts(lookup, warnings)], problems, warnings };
}

/** Whether this setting of Kafka has another name here, or is a protection. */
export function needsTranslation(name: string): boolean {
  return isKafkaSetting(name) && (translatedNames.has(name) || protecting.test(name));
}

/** Whether a setting that Ottla lacks would protect the cluster with this value. */
export function isUnhonouredProtection(name: string, text: string): boolean {
  return text !== '' && protecting.test(name) && !alwaysTrue.test(`${name}=${text}`);
}

/**
 * Why a variable of Kafka's images, such as `KAFKA_NUM_PARTITIONS`, has no effect. Undefined for other variables:
 * applications have their own, such as `KAFKA_BROKERS`.
 */
export function kafkaVariableWarning(variable: string, known: ReadonlySet<string>): string | undefined {
  const head = `the environment variable ${variable} is for Apache Kafka and is ignored`;
  if (variable === 'KAFKA_HEAP_OPTS') return `${head}; set NODE_OPTIONS=--max-old-space-size=<MiB>`;
  const [, rest = ''] = /^KAFKA_(?:CFG_)?(\w+_\w+|LISTENERS)$/.exec(variable) ?? [];
  const name = rest.toLowerCase().replaceAll('_', '.');
  const own = known.has(name) || translatedNames.has(name) ? name : counterparts.get(name);
  if (own !== undefined) return `${head}; Ottla reads ${environmentNameOf(own)}`;
  return isKafkaSetting(name) ? `${head}; ${name} has no meaning in Ottla` : undefined;
}

function reasonAgainst(name: string, text: string, lookup: Lookup): string | undefined {
  if (text === '') return undefined;
  if (isUnhonouredProtection(name, text))
    return 'Ottla does not have it, and does not start as if it applied. Remove it; "ottla manual security" has the settings for TLS, logins and ACLs.';
  if ((name === 'log.dirs' || name === 'log.dir') && lookup('data.dir') === undefined)
    return "Ottla has one data directory, and cannot read Kafka's files. Set data.dir to a directory of its own, for example with --data-dir.";
  if (name === 'controller.quorum.bootstrap.servers' && text.includes(',') && votersOf(lookup) === undefined)
    return 'Ottla needs the ids of the voters too. Set metadata.nodes, for example to 1@host-1:9094,2@host-2:9094,3@host-3:9094.';
  return undefined;
}

/** A user who only removed `ssl.client.auht` or `listener.name.external.ssl.client.auth` would have no protection. */
function refusalOf(name: string, source: SettingSource, reason: string, known: ReadonlySet<string>): string {
  const written = (one: string): string => (source.name === 'environment' ? environmentNameOf(one) : one);
  const general = name.replace(/^listener\.name\..+?\.(?=(ssl|sasl)\.)/, '');
  const meant = protecting.test(name) ? nearestName(general, known) : undefined;
  const hint = meant === undefined ? '' : ` Did you mean ${written(meant)}, which applies to all listeners?`;
  return `${written(name)} in the ${source.name} is a setting of Apache Kafka. ${reason}${hint}`;
}

function counterpartHint(name: string): string {
  return counterparts.has(name) ? ` (see ${counterparts.get(name)})` : '';
}

function translated(given: ReadonlyMap<string, string>, lookup: Lookup): Map<string, string> {
  const texts = new Map(given);
  const [brokerId, roles] = [given.get('broker.id'), given.get('process.roles')];
  if (brokerId !== undefined && !given.has('node.id')) texts.set('node.id', brokerId);
  if (roles !== undefined && roles.trim() !== '' && !given.has('roles'))
    texts.set('roles', roles.replace('controller', 'metadata'));
  for (const name of ['listeners', 'advertised.listeners']) {
    const items = itemsOf(given.get(name));
    if (items.some((item) => isControllerListener(item, lookup)))
      texts.set(name, items.filter((item) => !isControllerListener(item, lookup)).join());
  }
  return texts;
}

/** The peer port does the job of a controller listener. */
function isControllerListener(item: string, lookup: Lookup): boolean {
  return controllerNames(lookup).includes((item.split(':')[0] ?? '').toUpperCase());
}

function controllerNames(lookup: Lookup): readonly string[] {
  return itemsOf(lookup('controller.listener.names')?.toUpperCase());
}

/**
 * The weakest source: the voters are listed with the ports of their controller listeners, so the peer port must be that
 * one. Kafka's samples use 9093 for it, which is the default of the gRPC API.
 */
function controllerPorts(lookup: Lookup, warnings: string[]): SettingSource {
  const { peerPort, grpcPort } = nodeSettings;
  const texts = new Map<string, string>();
  const port = itemsOf(lookup('listeners'))
    .find((item) => isControllerListener(item, lookup))
    ?.split(':')
    .at(-1);
  const source = { name: 'controller listener', texts };
  const map = itemsOf(lookup(nodeSettings.securityProtocolMap.name));
  const protocol = securityProtocolOf(controllerNames(lookup)[0] ?? '', map) ?? 'PLAINTEXT';
  if (protocol !== 'PLAINTEXT') texts.set(tlsSettings.peerProtocol.name, protocol);
  if (port === undefined || votersOf(lookup) === undefined || lookup(peerPort.name) !== undefined) return source;
  texts.set(peerPort.name, port);
  if (Number(port) === grpcPort.default && (lookup(grpcPort.name) ?? lookup('grpc.listeners')) === undefined) {
    texts.set(grpcPort.name, String(peerPort.default));
    warnings.push(
      `the controller listener has port ${port}, so the gRPC API for SDKs and the ottla command is on port ${peerPort.default}; set grpc.port to choose another one`,
    );
  }
  return source;
}

function votersOf(lookup: Lookup): string | undefined {
  return itemsOf(lookup('metadata.nodes') ?? lookup('controller.quorum.voters'))[0];
}

export function itemsOf(list: string | undefined): readonly string[] {
  return (list ?? '')
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}
