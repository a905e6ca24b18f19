/** The shell of `planReplacement`. It runs while this node leads the metadata. */
import type { Logger, RpcNetwork, Timer, Timers } from '@ottla/base';
import { type MetadataImage, type NodeDefaults, voterAwayMs } from '@ottla/metadata-core';
import { voterCheckMs, voterSearchMsMax } from '../limits.ts';
import type { LogMember } from '../log/replicated-log.ts';
import { queryMembers } from '../probes/query-members.ts';
import {
  keepsUp,
  lostVoter,
  nextStalls,
  planReplacement,
  type ReplacementInput,
  type Stalls,
} from './voter-replacement.ts';

interface VoterReplacerOptions {
  readonly platform: { readonly timers: Timers; readonly logger: Logger };
  readonly peers: { readonly clusterId: string; readonly rpc: RpcNetwork };
  readonly node: NodeDefaults;
  readonly image: () => MetadataImage;
  /** This node as a member, if it leads and no other change of the members is in progress. */
  readonly idleLeader: () => LogMember | undefined;
}

export class VoterReplacer {
  readonly #options: VoterReplacerOptions;
  /** Of the next or the running check; undefined if this node does not lead. */
  #timer: Timer | undefined;
  /** The lost voter for which the lack of a successor was logged. */
  #logged: number | undefined;
  /** Empty if this node does not lead. */
  #stalls: Stalls = new Map();

  constructor(options: VoterReplacerOptions) {
    this.#options = options;
  }

  begin(delayMs: number = voterCheckMs): void {
    const timer = this.#options.platform.timers.after(delayMs, () => {
      void this.#check(delayMs).then((nextMs) => {
        if (this.#timer === timer) this.begin(nextMs);
      });
    });
    this.#timer = timer;
  }

  end(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#stalls = new Map();
  }

  /** Returns the time until the next check. */
  async #check(elapsedMs: number): Promise<number> {
    const { peers, platform, idleLeader } = this.#options;
    const before = this.#observe(elapsedMs);
    const lost = before && lostVoter(before);
    if (before === undefined || lost === undefined) {
      this.#logged = undefined;
      return voterCheckMs;
    }
    const { learners, labels } = before.status.membership;
    const addresses = learners.filter((id) => keepsUp(before, id)).flatMap((id) => labels.get(id) ?? []);
    const { members } = await queryMembers(peers.rpc, peers.clusterId, addresses);
    // The voter may have returned meanwhile. No `await` lies between this state and the proposal.
    const input = this.#observe(0);
    if (input === undefined || lostVoter(input) !== lost) return voterCheckMs;
    const planned = planReplacement(input, members);
    if (planned === undefined) {
      this.#logNoSuccessor(lost);
      return Math.min(input.awayMs, voterSearchMsMax);
    }
    if ((await idleLeader()?.changeMembership(planned.target))?.kind === 'committed')
      platform.logger.warn('metadata.voter_replaced', {
        lost: planned.lost,
        successor: planned.successor,
        reason: `no contact or no stored entry for ${input.awayMs} ms; node ${lost} is a learner now, and can return`,
      });
    return voterCheckMs;
  }

  #observe(elapsedMs: number): ReplacementInput | undefined {
    const image = this.#options.image();
    const member = this.#options.idleLeader();
    const awayMs = voterAwayMs(image, this.#options.node);
    if (this.#timer === undefined || member === undefined || awayMs === undefined) return undefined;
    const status = member.status();
    this.#stalls = nextStalls(this.#stalls, status, elapsedMs);
    return { status, tickMs: member.tickMs, awayMs, image, stalls: this.#stalls };
  }

  #logNoSuccessor(lost: number): void {
    if (this.#logged === lost) return;
    this.#logged = lost;
    this.#options.platform.logger.warn('metadata.voter_lost', {
      lost,
      reason: 'no learner with the role metadata has caught up, so none can take its vote',
      hint: `start node ${lost} or check its disk, or start a new node with --metadata-standby true`,
    });
  }
}
