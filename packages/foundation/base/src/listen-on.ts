import { systemCodeOf } from './errors/explain-file-error.ts';
import { isError } from './errors/ottla-error.ts';

/** The system's codes for an address that this machine does not have, such as `::1` without IPv6. */
export const missingAddressCodes: readonly string[] = ['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'EPROTONOSUPPORT'];

/**
 * Calls `listen` with the host. `::` means all addresses of both IPv4 and IPv6, so a machine whose kernel has no IPv6 gets a second call,
 * with `0.0.0.0`. `listen` rejects with an error whose `cause` is that of the system.
 */
export function listenOn<Listener>(host: string, listen: (host: string) => Promise<Listener>): Promise<Listener> {
  return listen(host).catch((error: unknown) => {
    const lacksIpv6 = isError(error) && missingAddressCodes.includes(systemCodeOf(error.cause));
    if (host !== '::' || !lacksIpv6) throw error;
    return listen('0.0.0.0');
  });
}
