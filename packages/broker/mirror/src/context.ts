import type { Platform } from '@ottla/base';
import { openSource, type SourceConfig, type SourceSecurity, type StoredSource } from '@ottla/kafka-source';
import type { MirrorDefinition, MirrorState } from '@ottla/metadata-core';
import type { MirroringParts } from '@ottla/services';
import type { MirrorRules } from './core/rules.ts';

/** The ports and the parts of the broker that all of mirroring shares. */
export interface MirrorContext extends MirroringParts, Omit<Platform, 'clock'> {
  readonly security: SourceSecurity;
  /** Default: `mirrorRules`. */
  readonly rules?: MirrorRules | undefined;
}

/** The prefix of those settings of a mirror that describe the connection to its source. */
const sourcePrefix = 'source.';

/** The connection as a mirror stores it. */
export function mirrorFieldsOf({ settings, sealed }: StoredSource): Pick<MirrorDefinition, 'settings' | 'secrets'> {
  return {
    settings: new Map(Object.entries(settings).map(([key, value]) => [sourcePrefix + key, value])),
    secrets: new TextEncoder().encode(sealed),
  };
}

/** The connection of a mirror, with its secrets. Throws a `SourceError` if this node cannot decrypt them. */
export function sourceConfigOf(context: MirrorContext, mirror: MirrorState): SourceConfig {
  const own = [...mirror.settings].filter(([key]) => key.startsWith(sourcePrefix));
  const settings = Object.fromEntries(own.map(([key, value]) => [key.slice(sourcePrefix.length), value]));
  return openSource(context, mirror.name, { settings, sealed: new TextDecoder().decode(mirror.secrets) });
}

/** The note of a mirror whose source is an Ottla. The sync stores it for the leaders of the partitions. */
export const ottlaSourceNote = 'ottla-source';
