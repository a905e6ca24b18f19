/** Lists sessions and counts their keys and candidacies. */

import type { MetadataImage } from '../image.ts';
import { sortable } from '../state/revision.ts';
import type { SessionId, SessionState } from '../state/session.ts';

/** The first sessions with ids above `after`, in the order of their ids. */
export function sessionsBehind(
  image: MetadataImage,
  after: number,
  limit: number,
  includes: (session: SessionState) => boolean = () => true,
): readonly SessionState[] {
  const found: SessionState[] = [];
  for (const session of image.coordination.sessions.after(after)) {
    if (found.length >= limit) break;
    if (includes(session)) found.push(session);
  }
  return found;
}

/** The number of keys and the number of candidates that belong to a session. */
export function countHoldings(
  image: MetadataImage,
  session: SessionId,
): { readonly keys: number; readonly candidacies: number } {
  const { holdings } = image.coordination;
  const [begin, end] = [holdings.countBelow(sortable(session)), holdings.countBelow(sortable(session + 1))];
  // In `holdings` the candidates of a session ("c") sort before its keys ("k").
  const keysBegin = holdings.countBelow(`${sortable(session)}k`);
  return { keys: end - keysBegin, candidacies: keysBegin - begin };
}
