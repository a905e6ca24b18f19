import type { Platform } from '@ottla/base';
import { openSource, type SourceConfig, type SourceSecurity, type StoredSource } from '@ottla/kafka-source';
import type { LinkDefinition, MirrorLink } from '@ottla/metadata-core';
import type { MirroringParts } from '@ottla/services';
import type { MirrorRules } from './core/rules.ts';

/** The ports and the parts of the broker that all of mirroring shares. */
export interface MirrorContext extends MirroringParts, Omit<Platform, 'clock'> {
  readonly security: SourceSecurity;
  /** Default: `mirrorRules`. */
  readonly rules?: MirrorRules | undefined;
}

/** Begins the keys of a link's settings that belong to the connection. */
const sourcePrefix = 'source.';

/** The connection as a link stores it. */
export function linkFieldsOf({ settings, sealed }: StoredSource): Pick<LinkDefinition, 'settings' | 'secrets'> {
  return {
    settings: new Map(Object.entries(settings).map(([key, value]) => [sourcePrefix + key, value])),
    secrets: new TextEncoder().encode(sealed),
  };
}

/** The connection of a link, with its secrets. Throws a `SourceError` if this node cannot decrypt them. */
export function sourceConfigOf(context: MirrorContext, link: MirrorLink): SourceConfig {
  const own = [...link.settings].filter(([key]) => key.startsWith(sourcePrefix));
  const settings = Object.fromEntries(own.map(([key, value]) => [key.slice(sourcePrefix.length), value]));
  return openSource(context, link.name, { settings, sealed: new TextDecoder().decode(link.secrets) });
}

/** The note of a link whose source is an Ottla. The sync stores it for the leaders of the partitions. */
export const ottlaSourceNote = 'ottla-source';
