/** Users whose old password may still be valid. */
import { findingUsersMax } from '../limits.ts';
import { type Finding, warning } from './finding.ts';

/** `unpaired` are the users with two credentials that are not known to come from one password. */
export function checkUsers(unpaired: readonly string[]): readonly Finding[] {
  if (unpaired.length === 0) return [];
  const more = unpaired.length > findingUsersMax ? ` and ${unpaired.length - findingUsersMax} more` : '';
  const found = `the passwords for SCRAM-SHA-256 and SCRAM-SHA-512 may differ, and both are valid, for ${unpaired.slice(0, findingUsersMax).join(', ')}${more}`;
  const remedy = 'set one password for both with "ottla user password NAME"; it may be the present one';
  return [warning('passwords', found, remedy)];
}
