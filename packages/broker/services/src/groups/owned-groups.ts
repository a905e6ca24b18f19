/** The consumer groups in which stream applications and sink connectors keep their positions. Their offsets do not expire. */
import { type KeyState, listKeys, type MetadataImage } from '@ottla/metadata-core';
import { declaredGroups } from '../declared-uses.ts';

const connectorConfigPath = /^\/connect\/([^/]+)\/configs\/([^/]+)$/;

/** Caches the result until a coordination key changes, because the search for expired offsets asks once for each group. */
const groupsByKeys = new WeakMap<object, ReadonlySet<string>>();

export function ownedGroups(image: MetadataImage): ReadonlySet<string> {
  const { keys } = image.coordination;
  return groupsByKeys.getOrInsertComputed(
    keys,
    () => new Set([...declaredGroups(image), ...groupsOfStoredSinks(image)]),
  );
}

/** The groups of sink connectors, from their stored configs. A sink that has never run has not declared its topics and group. */
function groupsOfStoredSinks(image: MetadataImage): string[] {
  const includes = (path: string): boolean => connectorConfigPath.test(path);
  return listKeys(image, { prefix: '/connect/', after: undefined, limit: Infinity, includes }).keys.flatMap(
    groupOfSink,
  );
}

function groupOfSink({ path, value }: KeyState): string | [] {
  const [, workers = '', name = ''] = connectorConfigPath.exec(path) ?? [];
  try {
    const { kind, config } = JSON.parse(new TextDecoder().decode(value)) as {
      readonly kind: string;
      readonly config: Readonly<Record<string, string | undefined>>;
    };
    if (kind !== 'sink') return [];
    return (config['consumer.override.group.id'] ?? '') || `${workers}-${decodeURIComponent(name)}`;
  } catch {
    // Another program has put the key there.
    return [];
  }
}
