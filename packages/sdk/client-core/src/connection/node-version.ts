/** Refuses a node that is too old for this SDK. It would skip the fields that it does not know, and could return a wrong result. */
import { oldestPeer, ottlaVersion } from '@ottla/base';
import { RequestFailedError } from '../errors/errors.ts';

/** Throws unless a node of this version is supported. */
export function checkNodeVersion(version: string): void {
  if (version.localeCompare(oldestPeer.version, 'en', { numeric: true }) >= 0) return;
  throw new RequestFailedError(
    `the node runs Ottla ${version}, and this client (${ottlaVersion}) needs ${oldestPeer.version} or newer; upgrade the cluster first`,
    { kafkaError: 'UNSUPPORTED_VERSION', outcome: 'definitelyFailed' },
  );
}
