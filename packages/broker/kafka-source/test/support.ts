import { pbkdf2Sync } from 'node:crypto';
import { type ByteNetwork, type Hashing, resolveSettings } from '@ottla/base';
import { sourceSecurity } from '../../../programs/node/src/security/source-security.ts';
import { mirrorSettings } from '../../../programs/node/src/settings/mirror-settings.ts';
import type { SourceSecurity } from '../src/index.ts';

/** Virtual time does not wait for other threads, so passwords are hashed in this one. */
const derive: Hashing['derive'] = async (algorithm, password, salt, iterations) =>
  pbkdf2Sync(password, salt, iterations, algorithm === 'sha256' ? 32 : 64, algorithm);

/** That of a node with these settings. */
export function securityOf(settings: Readonly<Record<string, string>> = {}): SourceSecurity {
  const texts = new Map(Object.entries(settings));
  const security = sourceSecurity({
    resolved: resolveSettings(Object.values(mirrorSettings), [{ name: 'test', texts }]),
  });
  return { ...security, hashing: { ...security.hashing, derive } };
}

/** By API key. */
export type VersionsMax = Readonly<Record<number, number>>;

/** A network on which brokers seem older. The first response of a connection is ApiVersions 0, with six bytes for each API from byte 14 on. */
export function withVersions(network: ByteNetwork, versionsMax: VersionsMax): ByteNetwork {
  return {
    listen: (options, accept) => network.listen(options, accept),
    connect: (options, handlerOf) =>
      network.connect(options, (connection) => {
        const handler = handlerOf(connection);
        if (Object.keys(versionsMax).length === 0) return handler;
        let first: Buffer | undefined = Buffer.alloc(0);
        const data = (chunk: Uint8Array): void => {
          if (first === undefined) {
            handler.data(chunk);
            return;
          }
          first = Buffer.concat([first, chunk]);
          if (first.length < 4 || first.length < 4 + first.readInt32BE(0)) return;
          for (let at = 14; at < first.length; at += 6)
            first.writeInt16BE(versionsMax[first.readInt16BE(at)] ?? first.readInt16BE(at + 4), at + 4);
          handler.data(first);
          first = undefined;
        };
        return { ...handler, data };
      }),
  };
}
