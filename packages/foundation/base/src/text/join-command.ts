/** The command that adds a node to a cluster, for advice. `configs` are the effective configs of a running broker. */

/** Complete for a cluster without a bucket and without TLS. */
export const plainJoinCommand = 'ottla start --join HOST';

export function joinCommand(configs: ReadonlyMap<string, string>): string {
  // A certificate is valid for one node id and one host.
  const hasCertificate = (configs.get('ssl.keystore.location') ?? '') !== '';
  const security = hasCertificate ? ['--config SECURITY_SETTINGS --node-id NEW_ID --host NEW_HOST'] : [];
  return [plainJoinCommand, ...security, ...bucketFlags(configs)].join(' ');
}

/** None if the broker has no bucket. */
export function bucketFlags(configs: ReadonlyMap<string, string>): readonly string[] {
  const url = configs.get('remote.storage.url') ?? '';
  if (url === '') return [];
  const backup = configs.get('backup.enable') === 'true' ? ['--backup-enable true'] : [];
  return [`--remote-storage-url '${url.replaceAll("'", '%27')}'`, ...backup];
}
