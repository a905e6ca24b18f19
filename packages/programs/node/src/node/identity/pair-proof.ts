/**
 * Lets a primary recognize its standby after it has lost its volume, and with it the secret of the pair. The primary signs that secret
 * with each key that its settings provide, and the standby stores the signatures with its point. They are useless without the secret.
 *
 * `admin.password.file` is no such key: it often holds a first password that many people know, and that has been changed since.
 */
import { type RpcCallInfo, settingValue } from '@ottla/base';
import { nodeHashing } from '@ottla/platform-node';
import { lostPrimaryKeys, pairSecretKey } from '@ottla/rpc';
import type { NodeTls } from '../../security/node-tls.ts';
import { mirrorSettings } from '../../settings/mirror-settings.ts';
import type { NodeSettings } from '../../settings/node-settings.ts';

export interface KeyedNode {
  readonly settings: NodeSettings;
  readonly tls?: NodeTls | undefined;
}

export const canVerifyStandby = (node: KeyedNode): boolean => keysOf(node).length > 0;

/** The signatures that the standby stores; empty if the node has no key. The call must have the secret of the pair. */
export const pairProofFor = (node: KeyedNode, call: RpcCallInfo): string => signaturesOf(node, call).join('.');

/** One matching key is enough, because the certificate may have been renewed while the node was down. */
export function hasPairProof(node: KeyedNode, call: RpcCallInfo): boolean {
  const shown = call.metadata.get(lostPrimaryKeys.proof)?.split('.', 2) ?? [];
  return signaturesOf(node, call).some((own) =>
    shown.some((one) => nodeHashing.isEqual(Buffer.from(one), Buffer.from(own))),
  );
}

function signaturesOf(node: KeyedNode, { metadata }: RpcCallInfo): string[] {
  // mirror.secret.key also derives a key from the name of each mirror, and no name has this prefix.
  const signed = Buffer.from(`(pair proof) ${metadata.get(pairSecretKey) ?? ''}`);
  return keysOf(node).map((key) => Buffer.from(nodeHashing.hmac('sha256', Buffer.from(key), signed)).toString('hex'));
}

function keysOf({ settings, tls }: KeyedNode): string[] {
  const keys = [settingValue(settings.resolved, mirrorSettings.secretKey).trim(), tls?.privateKey() ?? ''];
  return keys.filter((key) => key !== '');
}
