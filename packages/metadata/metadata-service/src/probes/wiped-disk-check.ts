/**
 * Detects a wiped disk. A node without a log that is no initial voter asks the members before it starts one. If a member knows it as
 * a voter, the node was here before, and has lost its votes and confirmed entries with its log (FAULT-27). It is then refused.
 * Only the answers of members that know a leader count. A member that does not know yet that the node is a voter permits the start.
 * Its commit index protects against an earlier node with the same id (`RaftOptions.joinedAt`).
 *
 *     created --permitted()--> asking --a member does not know it as a voter--> permitted
 *                              `--a member does, contacts go on, or close()--> refused
 *
 * A node that is only a broker never votes. It may come back with an empty disk, and joins again before it starts its log.
 * So does a standby. Any other learner, such as a replaced voter, is refused: nobody has checked that its replicas exist elsewhere.
 */
import { backoffMs, chanceOf, type Platform, wait } from '@ottla/base';
import type { LogIndex, Place, Term } from '@ottla/raft-core';
import { BootstrapError, leavingMs, reconnectMsMax, wipedVoterError } from '@ottla/raft-node';
import { wipedDiskRetryMsMax, wipedDiskRetryMsMin } from '../limits.ts';
import { type FoundMember, queryMembers } from './query-members.ts';

export interface WipedDiskCheckOptions {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly platform: Pick<Platform, 'timers' | 'randomness' | 'rpc'>;
  /** Possible peer addresses of members, as `host:port`. */
  readonly addresses: readonly string[];
  /**
   * For a node that is only a broker: asks these members to add it. Returns the reason if it is not added, as part of a
   * sentence.
   */
  readonly join?: (members: readonly FoundMember[]) => Promise<string | undefined>;
}

export class WipedDiskCheck {
  readonly #options: WipedDiskCheckOptions;
  /** Rejects when the node is refused, even during a request. */
  readonly #refused: Promise<never>;
  #refuse: (error: BootstrapError) => void = () => undefined;
  readonly #ended = new AbortController();
  #isAsking = false;
  #faults: readonly string[] = [];
  #joinsAt: Place | undefined;
  #failures = 0;
  /** Resolves when a member that has made contact would have repeated it. */
  #contacts: Promise<void> | undefined;
  #wasContacted = false;
  #doesContactRefuse = false;

  constructor(options: WipedDiskCheckOptions) {
    this.#options = options;
    this.#refused = new Promise((_, reject) => {
      this.#refuse = reject;
    });
    // Only `permitted` reports the refusal.
    this.#refused.catch(() => undefined);
  }

  /** The problems so far, as part of a sentence. Undefined if the check is not running. */
  get waitingFor(): string | undefined {
    return this.#isAsking ? this.#faults.join('; ') || 'no response yet' : undefined;
  }

  /**
   * Resolves when the node may start its log, with the entry at which it joins; members of an earlier version report none.
   * Rejects with a `BootstrapError` if it may not.
   */
  async permitted(): Promise<Place | undefined> {
    this.#isAsking = true;
    if (this.#wasContacted) this.#contacts ??= this.#watchContacts();
    try {
      await Promise.race([this.#refused, this.#untilPermitted()]);
      return this.#joinsAt;
    } finally {
      this.#isAsking = false;
    }
  }

  /** For an initial voter that the others refuse: asks once. Resolves with the entry at which it joins, if its id is no member now. */
  async removedAt(): Promise<Place | undefined> {
    const { addresses, nodeId, clusterId, platform } = this.#options;
    const { members } = await queryMembers(platform.rpc, clusterId, addresses);
    return members.some((found) => found.members.includes(nodeId)) ? undefined : latestCommit(members);
  }

  /**
   * Called when a member opens a Raft stream. It also does that for a short while after the removal of a node, which `readmit` starts
   * again at once. So only lasting contacts show that this node is a member. A learner may have lost its disk.
   */
  noteMemberContact(from: number): void {
    if (this.#options.join !== undefined) return;
    this.#wasContacted = true;
    if (this.#doesContactRefuse) this.#end(wipedVoterError(this.#options.nodeId, from));
    else if (this.#isAsking) this.#contacts ??= this.#watchContacts();
  }

  /** Stops the check. */
  close(): void {
    this.#end(new BootstrapError('stopped', 'the node was stopped while it queried the members'));
  }

  #end(error: BootstrapError): void {
    this.#ended.abort();
    this.#refuse(error);
  }

  async #untilPermitted(): Promise<void> {
    while (!this.#ended.signal.aborted && !(await this.#look())) await this.#pause();
    await this.#contacts;
  }

  async #watchContacts(): Promise<void> {
    const { timers } = this.#options.platform;
    await wait(timers, leavingMs + reconnectMsMax, this.#ended.signal);
    this.#doesContactRefuse = true;
    await wait(timers, 2 * reconnectMsMax, this.#ended.signal);
  }

  async #look(): Promise<boolean> {
    const { addresses, nodeId, clusterId, platform, join } = this.#options;
    const { members, faults } = await queryMembers(platform.rpc, clusterId, addresses);
    const knowing = members.find((found) => (join === undefined ? found.members : found.voters).includes(nodeId));
    if (knowing !== undefined) throw wipedVoterError(nodeId, knowing.nodeId);
    this.#faults = faults;
    if (!members.some(isSettled)) return false;
    this.#joinsAt = latestCommit(members);
    if (join === undefined || this.#ended.signal.aborted) return true;
    this.#faults = ['the metadata leader is being asked to add it'];
    const refusal = await join(members);
    if (refusal !== undefined) this.#faults = [refusal];
    return refusal === undefined;
  }

  #pause(): Promise<void> {
    this.#failures += 1;
    const pauseMs = backoffMs(
      { firstMs: wipedDiskRetryMsMin, maxMs: wipedDiskRetryMsMax },
      this.#failures,
      chanceOf(this.#options.platform.randomness),
    );
    return wait(this.#options.platform.timers, pauseMs, this.#ended.signal);
  }
}

/** Whether the membership of this member is committed, at or before an entry that was committed in its own term. */
function isSettled({ settled, commitTerm }: FoundMember): boolean {
  return settled && commitTerm >= 0;
}

function latestCommit(members: readonly FoundMember[]): Place | undefined {
  const [latest] = members
    .filter((member) => isSettled(member) && member.commitTerm > 0)
    .sort((one, other) => other.commit - one.commit);
  return latest && { index: latest.commit as LogIndex, term: latest.commitTerm as Term };
}
