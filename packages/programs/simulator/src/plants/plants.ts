/** The planted bugs of the single-node simulation: deliberate mistakes that it must find, to show that its checks work. */

import type { Plant } from '../world/plant.ts';
import {
  cutTail,
  misplacedWrite,
  shortWrite,
  skipDirectorySync,
  skipFileSync,
  skipJournalSync,
  skipTruncate,
  unsyncedOffsets,
} from './file-plants.ts';
import { noDuplicateSuppression, noMemberCheck } from './listener-plants.ts';
import { reusedBuffers } from './memory-plants.ts';
import { unsyncedMetadata } from './store-plants.ts';

/** In the order in which documents list them. */
export const plants: readonly Plant[] = [
  skipFileSync,
  skipJournalSync,
  unsyncedOffsets,
  skipDirectorySync,
  shortWrite,
  skipTruncate,
  cutTail,
  misplacedWrite,
  unsyncedMetadata,
  noDuplicateSuppression,
  noMemberCheck,
  reusedBuffers,
];
