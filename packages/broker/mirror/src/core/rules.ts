import { decideFetched, startToFollow } from './position.ts';
import { decideSealing } from './sealing.ts';

/** The decisions of a mirror partition. The simulator replaces single ones by known bugs. */
export interface MirrorRules {
  readonly decideFetched: typeof decideFetched;
  readonly decideSealing: typeof decideSealing;
  readonly startToFollow: typeof startToFollow;
}

export const mirrorRules: MirrorRules = Object.freeze({ decideFetched, decideSealing, startToFollow });
