/** The error of `admin.resetOffsets`. It is here so that `ottla` can export it without loading the admin client. */
import { InvalidStateError } from './errors.ts';

/** A reset is not possible, and nothing was changed. */
export class OffsetResetError extends InvalidStateError {
  static override readonly ottlaName: string = 'OffsetResetError';
  /** `noGroup`, `noOffsets`: the topics must be named. `notCommitted`: a distance needs a committed offset. */
  readonly reason: 'noGroup' | 'noOffsets' | 'hasMembers' | 'noPartition' | 'notCommitted';
  /** The partition of `notCommitted`. */
  readonly partition: { readonly topic: string; readonly partition: number } | undefined;

  constructor(reason: OffsetResetError['reason'], message: string, partition?: OffsetResetError['partition']) {
    super(message);
    this.reason = reason;
    this.partition = partition;
  }
}
