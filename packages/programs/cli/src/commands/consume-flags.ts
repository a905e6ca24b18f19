import type { RegistryFlags } from './registry-flags.ts';

/** The options of `ottla consume`. */
export interface ConsumeFlags extends RegistryFlags {
  readonly group?: string;
  readonly partition: readonly number[];
  readonly fromBeginning?: boolean;
  readonly offset?: number | 'earliest' | 'latest';
  readonly time?: string;
  readonly isolationLevel: 'read_committed' | 'read_uncommitted';
  readonly exitAtEnd?: boolean;
  readonly maxMessages?: number;
  readonly decode?: boolean;
  readonly format?: string;
  readonly keySeparator?: string;
}
