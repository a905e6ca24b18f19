/**
 * Keeps the metadata quorum at its full strength. While this node leads, it periodically gives the vote of a lost voter to a learner, and
 * promotes learners if the quorum has too few voters. `voter-replacement.ts` decides; this class probes and proposes.
 */
import { type Logger, type Repeater, type RpcNetwork, repeat, type Timers } from '@ottla/base';
import { hasCapability, type MetadataImage, type NodeDefaults, voterAwayMs } from '@ottla/metadata-core';
import type { IntroduceResponse } from '@ottla/rpc';
import { voterCheckMs, voterSearchMsMax } from '../limits.ts';
import type { LogMember } from '../log/replicated-log.ts';
import { queryMembers } from '../probes/query-members.ts';
import {
  keepsUp,
  lostVoter,
  mayChange,
  missingVoters,
  nextStalls,
  planPromotion,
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
  /** Undefined if this node does not lead. */
  #checks: Repeater | undefined;
  /** The lost voter for which the lack of a successor was logged. */
  #loggedLostVoter: number | undefined;
  /** Empty if this node does not lead. */
  #stalls: Stalls = new Map();
  /**
   * The last search that found too few learners with the role `metadata`: their joined addresses, and the time since then. The same
   * learners are probed again only after `voterSearchMsMax`, or a cluster with one voter would probe its 100 brokers every second.
   */
  #lastFailedSearch = { learners: '', agoMs: 0 };

  constructor(options: VoterReplacerOptions) {
    this.#options = options;
  }

  begin(): void {
    let pauseMs: number = voterCheckMs;
    this.#checks?.stop();
    this.#checks = repeat(this.#options.platform.timers, pauseMs, async () => (pauseMs = await this.#check(pauseMs)));
  }

  end(): void {
    this.#checks?.stop();
    this.#checks = undefined;
    this.#stalls = new Map();
  }

  /** Replaces a lost voter if a learner can succeed it. If none is lost, adds missing voters. Returns the time until the next check. */
  async #check(elapsedMs: number): Promise<number> {
    const { platform, idleLeader } = this.#options;
    const before = this.#observe(elapsedMs);
    const lost = before && lostVoter(before);
    if (before === undefined || lost === undefined) {
      this.#loggedLostVoter = undefined;
      if (before !== undefined) await this.#completeVoters(before, elapsedMs);
      return voterCheckMs;
    }
    const members = await this.#probe(learnerAddresses(before));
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

  /** Stores the ids of the voters' data directories if the membership lacks some. Otherwise promotes learners if voters are missing. */
  async #completeVoters(before: ReplacementInput, elapsedMs: number): Promise<void> {
    const { platform, idleLeader } = this.#options;
    if (!hasCapability(before.image, 'bootstrapIds') || !mayChange(before)) return;
    if (idleLeader()?.hasUnrecordedVoters) {
      // Each membership change stores the known directory ids, so proposing the same members again is enough.
      await idleLeader()?.changeMembership(before.status.membership);
      return;
    }
    const addresses = learnerAddresses(before);
    const missing = missingVoters(before.status);
    this.#lastFailedSearch.agoMs += elapsedMs;
    if (missing === 0 || addresses.length < missing) return;
    if (this.#lastFailedSearch.learners === addresses.join() && this.#lastFailedSearch.agoMs < voterSearchMsMax) return;
    const learners = await this.#probe(addresses);
    if (learners.filter(({ onlyBroker }) => onlyBroker).length > addresses.length - missing)
      this.#lastFailedSearch = { learners: addresses.join(), agoMs: 0 };
    const input = this.#observe(0);
    const target = input && planPromotion(input, learners);
    if (target !== undefined && (await idleLeader()?.changeMembership(target))?.kind === 'committed')
      platform.logger.info('metadata.voters_added', { voters: target.voters });
  }

  #probe(addresses: readonly string[]): Promise<readonly IntroduceResponse[]> {
    const { rpc, clusterId } = this.#options.peers;
    return queryMembers(rpc, clusterId, addresses);
  }

  /** The current input for the decisions, after adding `elapsedMs` to the stalls. Undefined unless this node is an idle leader. */
  #observe(elapsedMs: number): ReplacementInput | undefined {
    const image = this.#options.image();
    const member = this.#options.idleLeader();
    const awayMs = voterAwayMs(image, this.#options.node) ?? Infinity;
    if (this.#checks === undefined || member === undefined) return undefined;
    const status = member.status();
    this.#stalls = nextStalls(this.#stalls, status, elapsedMs);
    return { status, tickMs: member.tickMs, awayMs, image, stalls: this.#stalls };
  }

  #logNoSuccessor(lost: number): void {
    if (this.#loggedLostVoter === lost) return;
    this.#loggedLostVoter = lost;
    this.#options.platform.logger.warn('metadata.voter_lost', {
      lost,
      reason: 'no learner with the role metadata has caught up, so none can take its vote',
      hint: `start node ${lost} or check its disk, or start a new node with --metadata-standby true`,
    });
  }
}

function learnerAddresses(input: ReplacementInput): readonly string[] {
  const { learners, labels } = input.status.membership;
  return learners.filter((id) => keepsUp(input, id)).flatMap((id) => labels.get(id) ?? []);
}
