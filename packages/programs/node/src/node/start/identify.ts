/**
 * The first phase of a start: lock the data directory, learn which node it belongs to, and check that the settings protect it as before.
 * The peer port is still closed, so a node that has lost its TLS settings never listens without them.
 */
import type { BrokerOptions } from '@ottla/broker';
import { takeDataDirectory } from '../data-directory.ts';
import { identityForStart } from '../identity/enrolment.ts';
import type { NodeIdentity } from '../identity/identity.ts';
import { ProtectionGuard } from '../protection-guard.ts';
import { remoteStorageOf } from '../remote-storage.ts';
import { checkRestoredSecurity } from '../restored-security.ts';
import type { Start } from './start.ts';

export interface IdentifiedNode {
  readonly identity: NodeIdentity;
  readonly protections: ProtectionGuard;
  /** Whether the directory was restored, and the settings have all protections of the old cluster. */
  readonly hasOldProtections: boolean;
  readonly remoteStorage: BrokerOptions['remoteStorage'];
}

export async function identify({ platform, options, watch, undo }: Start): Promise<IdentifiedNode> {
  const { settings, directory } = options;
  const lock = options.lock ?? (await takeDataDirectory(platform.files, directory));
  undo.add(() => lock.release());
  const remoteStorage = options.remoteStorage ?? (await remoteStorageOf(platform, settings));
  const identity = await identityForStart(platform, { settings, directory, watch });
  const hasOldProtections = checkRestoredSecurity(platform, settings, identity);
  const protections = await ProtectionGuard.open(platform, { settings, directory, identity });
  return { identity, protections, hasOldProtections, remoteStorage };
}
