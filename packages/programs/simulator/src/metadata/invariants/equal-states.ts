/** INV-META-SIM-1: at the same position every node has the same image, after every restart and also from a snapshot. */
import { imageHash } from '@ottla/metadata-core';
import type { Report } from '../../checkers/violation.ts';
import { hashEveryPositions } from '../../limits.ts';
import type { Published } from './invariant.ts';

export function equalStates(report: Report): (published: Published) => void {
  const firstByPosition = new Map<number, { readonly node: number; readonly words: string }>();
  return ({ node, position, image }) => {
    const hash = position % hashEveryPositions === 0 ? imageHash(image) : '';
    const { revision, sessions, keys, candidates } = image.coordination;
    const words = `${hash} ${revision} ${sessions.size} ${keys.size} ${candidates.size} ${image.topics.size} ${image.nextBrokerEpoch}`;
    const other = firstByPosition.getOrInsert(position, { node, words });
    if (other.words !== words)
      report('equal-states', `at position ${position} n${node} has [${words}], n${other.node} had [${other.words}]`);
  };
}
