/** Decides whether a container of the image stands in for one of Kafka, and with which settings. Pure. */

import type { SettingSource } from '@ottla/base';
import { dataEntries } from '../node/data-entries.ts';
import { translateListeners } from './kafka-listeners.ts';
import { translateLogins } from './kafka-logins.ts';
import { translateValues } from './kafka-values.ts';
import { type Container, describesKafkaBroker, ignoreUnknown, readKafkaVariables } from './kafka-variables.ts';
import { hasKafkaVolume, imageDirectory, translateVolume } from './kafka-volume.ts';

export interface StartPlan {
  readonly sources: readonly SettingSource[];
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
  /** `kept`: the container looks like one for Kafka, but its data was written with Ottla's own settings. */
  readonly mode: 'own' | 'kafka' | 'kept';
}

/** A data directory has this file if it was created by an image that reads the variables for Kafka. */
export const markerName: string = dataEntries.kafkaVariables;

/** The content of that file. Version 0.6.0 left it empty. */
export const markerText = '2\n';

/** `given` has Ottla's own flags, variables and file, which override what is meant for Kafka. */
export function planStart(container: Container, given: readonly SettingSource[]): StartPlan {
  const unchanged = { sources: given, problems: [], warnings: [] };
  if (!describesKafkaBroker(container) && !hasKafkaVolume(container)) return { ...unchanged, mode: 'own' };
  const own = (name: string): string | undefined => given.find(({ texts }) => texts.has(name))?.texts.get(name);
  const ownDirectory = own('data.dir') ?? imageDirectory;
  const has = (name: string): boolean => container.read(`${ownDirectory}/${name}`) !== undefined;
  // Version 0.5.0 ignored the variables. They would give its node another id, other ports and an empty directory.
  if (has('node.json') && !has(markerName)) {
    const warning = `all KAFKA_ variables and volumes for Kafka are ignored, also those for TLS and logins, because the node in ${ownDirectory} was created without them; they apply to a container with an empty ${ownDirectory}`;
    return { ...unchanged, warnings: [warning], mode: 'kept' };
  }

  const chosen = ownDirectory === imageDirectory ? undefined : ownDirectory;
  const translation = readKafkaVariables(container, !predatesAliases(container, chosen));
  const { texts, problems, warnings, ignored } = translation;
  translateValues(translation);
  const directory = translateVolume(translation, container, chosen);
  const sources = [{ name: 'volumes of the container', texts: new Map([['data.dir', directory]]) }, ...given];
  // A file that keeps its volume after it has changed to Ottla's variables needs nothing else.
  if (!describesKafkaBroker(container)) return { sources, problems, warnings, mode: 'own' };
  translateLogins(translation, translateListeners(translation, container.hostName, own), container, own);
  ignoreUnknown(translation);
  if (container.mounts.some((mount) => mount.startsWith('/docker-entrypoint-initdb.d')))
    warnings.push('the scripts in /docker-entrypoint-initdb.d do not run; start them in an init container');
  if (ignored.length > 0)
    warnings.push(`these variables have no meaning in Ottla and are ignored: ${ignored.join(', ')}`);
  return { sources: [...sources, { name: 'variables for Kafka', texts }], problems, warnings, mode: 'kafka' };
}

/**
 * In version 0.6.0, `KAFKA_CFG_X` always won. Its nodes keep that order: a leftover `KAFKA_LOG_RETENTION_HOURS=1` would delete their records,
 * and a leftover `KAFKA_LOG_DIRS` could give them an empty directory.
 */
function predatesAliases(container: Container, chosen: string | undefined): boolean {
  const directory = translateVolume(readKafkaVariables(container, false), container, chosen);
  return container.read(`${directory}/${markerName}`) === '';
}
