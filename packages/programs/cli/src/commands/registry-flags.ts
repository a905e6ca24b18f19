/** The flags that name a schema registry. `produce` and `consume` add them without loading its client. */
import type { SchemaRegistry } from '@ottla/schemas';
import { type Command, Option } from 'commander';
import { UsageError } from '../usage-error.ts';
import { type ClientFlags, clientCommand, clientOptionsOf } from './client-options.ts';

export interface RegistryFlags extends ClientFlags {
  readonly registryUrl?: string;
}

const requestTimeoutMs = 10_000;

/** Adds a client command that also has `--registry-url`. */
export function registryCommand(parent: Command, usage: string): Command {
  const description = 'HTTP address of the schema registry (default: port 9095 on the --bootstrap-server host)';
  return clientCommand(parent, usage).addOption(
    new Option('--registry-url <url>', description).env('OTTLA_REGISTRY_URL'),
  );
}

export async function registryOf(flags: RegistryFlags): Promise<SchemaRegistry> {
  const { SchemaRegistry } = await import('@ottla/schemas');
  const { tls, sasl } = clientOptionsOf(flags);
  const url = flags.registryUrl ?? flags.bootstrapServer.split(',').map(registryBeside);
  // The TLS flags are also those of the gRPC port.
  return new SchemaRegistry({
    url,
    tls: flags.registryUrl?.startsWith('http://') ? false : tls,
    sasl,
    requestTimeoutMs,
  });
}

/** Port 9095 on the server's host. Throws unless gRPC uses 9093, because 9095 may then belong to another cluster with other schema ids. */
function registryBeside(server: string): string {
  const address = server.trim();
  if (/:\d+$/.test(address) && !address.endsWith(':9093'))
    throw new UsageError(
      `the HTTP port of the node at ${address} is not known; give --registry-url http://HOST:PORT, or set OTTLA_REGISTRY_URL`,
    );
  return `${address.replace(/:9093$/, '')}:9095`;
}
