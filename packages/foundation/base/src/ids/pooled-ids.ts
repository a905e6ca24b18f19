/**
 * The transactional ids that a pool of the SDK generates. Only one producer ever has such an id, and the pool replaces one that is lost,
 * so a coordinator may forget it early. The form of the id shows that, because Kafka's record of an id has no field for that.
 */

/** `random` has 32 hexadecimal digits. */
export function pooledId(prefix: string, random: string): string {
  return `${prefix}${random}.pooled`;
}

export function isPooledId(transactionalId: string): boolean {
  return transactionalId.endsWith('.pooled') && /[0-9a-f]{32}\.pooled$/.test(transactionalId);
}
