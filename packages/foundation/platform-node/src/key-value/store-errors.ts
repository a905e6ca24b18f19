/** Converts errors of LevelDB. */
import { isError, type KeyValueStoreError } from '@ottla/base';

const codes = new Map<string, KeyValueStoreError['code']>([
  ['LEVEL_LOCKED', 'locked'],
  ['LEVEL_CORRUPTION', 'corrupt'],
  ['LEVEL_DATABASE_NOT_OPEN', 'closed'],
  ['LEVEL_ITERATOR_NOT_OPEN', 'closed'],
]);

/**
 * The code is `io` for all errors without a code of their own. A missing part of a store counts as damage, whatever
 * LevelDB calls it.
 */
export function storeErrorCode(thrown: unknown): KeyValueStoreError['code'] {
  if (!isError(thrown)) return 'io';
  const code = 'code' in thrown ? codes.get(String(thrown.code)) : undefined;
  return code ?? (thrown.message.includes('Corruption') ? 'corrupt' : 'io');
}
