/** Finds the volume that a compose file has for Kafka's data. Pure. */
import { itemsOf } from '../settings/kafka-settings.ts';
import { type Container, type Translation, take, writtenName } from './kafka-variables.ts';

/** The image's own volume. */
export const imageDirectory = '/var/lib/ottla';

/** The usual data directories of Kafka's images. The Dockerfile creates them, so that any user can write to a new volume there. */
const usualDirectories = ['/var/lib/kafka/data', '/bitnami/kafka/data', '/tmp/kraft-combined-logs', '/tmp/kafka-logs'];

/** Kafka's images have their data in the container unless the file says otherwise, so their users expect a changed service to start empty. */
export const keptVolumeAdvice: string = `Compose keeps the volume at ${imageDirectory} when a service changes, also if the file names none. To delete the data of the earlier start, run \`docker compose down\` before \`up\`; a named volume needs \`down --volumes\`, which deletes those of all services`;

/** Apache's image has a fixed id too, because nodes that start together must agree on it. */
const defaultClusterId = 'b3R0bGEtaW4tY29tcG9zZQ';

export function hasKafkaVolume(container: Container): boolean {
  // A mount of all /tmp is the usual companion of a read-only root.
  const mounts = container.mounts.filter((mount) => mount !== '/tmp');
  return usualDirectories.some((directory) => isOnVolume(directory, mounts));
}

/** Returns the data directory. `given` is one that the user has chosen under Ottla's own name. */
export function translateVolume(translation: Translation, container: Container, given: string | undefined): string {
  const { texts, problems, warnings } = translation;
  const named = ['log.dirs', 'log.dir', 'metadata.log.dir'].flatMap((name) => itemsOf(take(translation, name)));
  // Many files mount /var/lib/kafka/data, and name a directory in /tmp that is no volume.
  const onVolumes = [...new Set([...named, ...usualDirectories])].filter((directory) =>
    isOnVolume(
      directory,
      container.mounts.filter((mount) => mount !== '/tmp' || named.includes(directory)),
    ),
  );
  const inUse = onVolumes.find((one) => storedClusterId(container, one) !== undefined);
  const directory = given ?? inUse ?? onVolumes[0] ?? imageDirectory;
  for (const one of given === undefined ? onVolumes : [given])
    if (container.read(`${one}/meta.properties`) !== undefined)
      problems.push(
        `The volume at ${one} has data of Apache Kafka, which Ottla cannot read. Nothing was changed. Mount a new volume there. To keep the topics, copy them from the running Kafka with \`ottla mirror\`.`,
      );
  const unused = named.filter((one) => one !== directory && onVolumes.includes(one));
  if (unused.length > 0) warnings.push(`Ottla keeps all data in ${directory}, and does not use ${unused.join(', ')}`);
  if (directory !== imageDirectory && storedClusterId(container, imageDirectory) !== undefined) {
    const sentence = `${imageDirectory} has the data of an earlier start, but this one uses ${directory}`;
    if ((given ?? inUse) !== undefined) warnings.push(sentence);
    else
      problems.push(
        `${sentence}, which is empty. To keep the topics, move the files: \`docker run --rm --volumes-from CONTAINER IMAGE sh -c 'mkdir -p ${directory} && mv ${imageDirectory}/* ${directory}'\`. To start without them, set OTTLA_DATA_DIR=${directory}.`,
      );
  }
  if (directory === imageDirectory && container.mounts.includes('/tmp'))
    warnings.push(
      `the data is in ${directory}, and not in the mount at /tmp; to keep it there, set KAFKA_LOG_DIRS=/tmp/kafka-logs`,
    );

  if (directory === imageDirectory && hadOtherVoters(translation, container))
    warnings.push(
      `the cluster in ${directory} was created with other voters than the variables name now, and that does not change its members. ${keptVolumeAdvice}`,
    );

  const wanted = texts.get('cluster.id');
  const stored = storedClusterId(container, directory);
  // Some files draw an id for each start. That works in Kafka, because its directory is lost with the container.
  const wasKept = directory !== imageDirectory && (named.length === 0 || named.includes(directory));
  const clusterId = wasKept ? (wanted ?? stored) : (stored ?? wanted);
  if (wanted !== undefined && clusterId !== wanted)
    warnings.push(
      `the cluster id ${wanted} is ignored, because ${directory} belongs to the cluster ${clusterId ?? ''}`,
    );
  if (stored !== undefined && clusterId !== stored)
    warnings.push(
      `${directory} has another cluster; set ${writtenName(translation, 'cluster.id')}=${stored}, or mount a new volume`,
    );
  if (clusterId !== undefined || texts.has('controller.quorum.voters'))
    texts.set('cluster.id', clusterId ?? defaultClusterId);
  return directory;
}

/** Whether the stored cluster was created with other voters than the variables name now, as after an edit from one node to three. */
function hadOtherVoters({ texts }: Translation, container: Container): boolean {
  const identity = container.read(`${imageDirectory}/node.json`) ?? '';
  const [, ownId] = /"nodeId": (\d+)/.exec(identity) ?? [];
  const voters = itemsOf(texts.get('controller.quorum.voters')).map((voter) => voter.split('@')[0]);
  if (!identity.includes('"initialised": true') || identity.includes('"joinedAt"') || !voters.includes(ownId))
    return false;
  const others = [...(container.read(`${imageDirectory}/founders.json`) ?? '').matchAll(/"(\d+)": "/g)];
  return others.length === 0 ? voters.length > 1 : others.some(([, id]) => !voters.includes(id));
}

/** The cluster id in a directory's `node.json`; undefined if that is missing or damaged. The node itself reports damage. */
function storedClusterId(container: Container, directory: string): string | undefined {
  return /"clusterId": "(.*)"/.exec(container.read(`${directory}/node.json`) ?? '')?.[1];
}

function isOnVolume(directory: string, mounts: readonly string[]): boolean {
  return mounts.some((mount) => `${directory}/`.startsWith(`${mount}/`));
}
