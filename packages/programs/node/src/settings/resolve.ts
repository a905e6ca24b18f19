/**
 * Resolves all settings of a node once and freezes them. The order is flags, environment, file, default. All mistakes
 * are reported at once.
 */

import {
  type ResolvedSettings,
  resolveSettings,
  type SettingDeclaration,
  type SettingSource,
  settingValue,
} from '@ottla/base';
import { brokerSettingDeclarations, brokerSettings, loginSettingProblems } from '@ottla/broker';
import { brokerConfigsOfNodes } from '@ottla/metadata-core';
import { invalidSettings } from '../node-error.ts';
import {
  type ClientListeners,
  clientListeners,
  type ListenerEndpoint,
  type UnnamedListeners,
} from './client-listeners.ts';
import { clusterProblems } from './cluster-problems.ts';
import { brokerCountProblems } from './host-settings.ts';
import { httpSettingProblems } from './http-settings.ts';
import { type InitialVoters, parseInitialVoters } from './initial-voters.ts';
import { translateKafkaSettings } from './kafka-settings.ts';
import { mirrorSettingProblems, mirrorSettings } from './mirror-settings.ts';
import { type NodeSettings, nodeSettings } from './node-settings.ts';
import { declareListenerSettings, listenerTlsSetting } from './port-certificates.ts';
import { portSecurity, securityProblems } from './security.ts';
import { signInProblems } from './sign-in-settings.ts';
import { storageSettings } from './storage-settings.ts';
import { tlsSettingDeclarations } from './tls-settings.ts';

/** All settings of a node, in the order of the documents. */
export const allSettings: readonly SettingDeclaration[] = [
  ...(Object.values(nodeSettings) as SettingDeclaration[]),
  ...tlsSettingDeclarations,
  ...brokerSettingDeclarations,
  ...Object.values(storageSettings),
  ...Object.values(mirrorSettings),
  ...brokerConfigsOfNodes,
];

/** The names of all settings, with their aliases. */
export const settingNames: ReadonlySet<string> = new Set(
  allSettings.flatMap(({ name, aliases = [] }) => [name, ...aliases]),
);

/** Whether a node has this setting. Those of single listeners are not in `settingNames`. */
export function isSettingName(name: string): boolean {
  return settingNames.has(name) || listenerTlsSetting(name) !== undefined;
}

/**
 * Resolves the sources; the first has the highest priority. Throws a `NodeError` (`invalidSettings`) with all mistakes.
 */
export function resolveNodeSettings(
  sources: readonly SettingSource[],
  sourceProblems: readonly string[] = [],
): NodeSettings {
  const ofListeners = declareListenerSettings(sources);
  const known = new Set([...settingNames, ...ofListeners.declarations.map(({ name }) => name)]);
  const kafka = translateKafkaSettings(ofListeners.sources, known);
  const resolved = resolveSettings([...allSettings, ...ofListeners.declarations], kafka.sources);
  const sentences = [...sourceProblems, ...resolved.problems.map((problem) => problem.sentence)];
  const { name } = nodeSettings.metadataNodes;
  const { initialVoters, problems } = parseInitialVoters(name, settingValue(resolved, nodeSettings.metadataNodes));
  if (sentences.length === 0) sentences.push(...problems);
  const client = clientListeners(resolved, unnamedListeners(resolved));
  if (sentences.length === 0) sentences.push(...client.problems);
  if (sentences.length === 0) sentences.push(...loginSettingProblems(resolved), ...mirrorSettingProblems(resolved));
  if (sentences.length === 0) sentences.push(...httpSettingProblems(resolved));
  sentences.push(...kafka.problems);
  const settings = { ...named(resolved, initialVoters, client.listeners), warnings: kafka.warnings };
  if (sentences.length === 0) sentences.push(...clusterProblems(settings), ...securityProblems(settings));
  if (sentences.length === 0) sentences.push(...signInProblems(settings));
  sentences.push(...brokerCountProblems(resolved, settings.roles));
  if (sentences.length > 0) {
    const head = sentences.length === 1 ? 'A setting is wrong' : `${sentences.length} settings are wrong`;
    throw invalidSettings([`${head}:`, ...sentences.map((text) => `  ${text}`)].join('\n'));
  }
  return Object.freeze(settings);
}

/** The listeners of a node without `listeners` and `grpc.listeners`. */
function unnamedListeners(resolved: ResolvedSettings): UnnamedListeners {
  const host = settingValue(resolved, nodeSettings.host);
  const { advertisedHost, advertisedPort } = brokerSettings(resolved);
  const listener = (port: number, advertisedPortOf: number | undefined): ListenerEndpoint => ({
    name: undefined,
    host,
    port,
    advertised: { host: advertisedHost, port: advertisedPortOf },
  });
  return {
    kafka: listener(settingValue(resolved, nodeSettings.kafkaPort), advertisedPort),
    grpc: listener(settingValue(resolved, nodeSettings.grpcPort), undefined),
  };
}

function named(resolved: ResolvedSettings, initialVoters: InitialVoters, listeners: ClientListeners): NodeSettings {
  const optional = (text: string): string | undefined => (text === '' ? undefined : text);
  const nodeId = settingValue(resolved, nodeSettings.nodeId);
  return {
    dataDir: settingValue(resolved, nodeSettings.dataDir),
    nodeId: nodeId < 0 ? undefined : nodeId,
    clusterId: optional(settingValue(resolved, nodeSettings.clusterId)),
    clusterGeneration: settingValue(resolved, nodeSettings.clusterGeneration),
    roles: settingValue(resolved, nodeSettings.roles),
    initialVoters,
    host: settingValue(resolved, nodeSettings.host),
    kafkaPort: settingValue(resolved, nodeSettings.kafkaPort),
    grpcPort: settingValue(resolved, nodeSettings.grpcPort),
    peerHost: optional(settingValue(resolved, nodeSettings.peerHost)),
    peerPort: settingValue(resolved, nodeSettings.peerPort),
    httpPort: settingValue(resolved, nodeSettings.httpPort),
    logLevel: settingValue(resolved, nodeSettings.logLevel),
    advertisedHost: brokerSettings(resolved).advertisedHost,
    listeners,
    security: portSecurity(resolved, listeners),
    resolved,
  };
}
