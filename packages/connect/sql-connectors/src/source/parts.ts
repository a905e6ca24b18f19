/** What the parts of a running change source share. */
import type { SourcePosition } from '@ottla/connect';
import type { ChangeConfig } from '../settings.ts';
import type { RecopyParts } from './recopy.ts';
import type { TableOffsets } from './table-offsets.ts';
import type { Watch } from './watch.ts';

export interface Parts extends RecopyParts {
  readonly config: ChangeConfig;
  readonly watch: Watch;
  readonly offsets: TableOffsets;
  /** Adds a position to the current batch. */
  readonly store: (position: SourcePosition) => void;
  /** Asks for a review of the catalog. The result tells whether one that began after this call has been applied. */
  readonly awaitReview: () => () => boolean;
}
