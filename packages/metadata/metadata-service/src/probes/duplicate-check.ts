/**
 * Detects that another process runs as this node, on a copy of its data directory. The members send their messages to only one of the two,
 * so the other one hears no leader. That one asks the voters which process they reach under its id, and must stop if it is not itself
 * (INV-COPY-2).
 */
import { type Platform, RpcError, type Timer } from '@ottla/base';
import { peerPlaceOf } from '@ottla/raft-node';
import { introductionService, type ProbeBackResponse } from '@ottla/rpc';
import { introductionBytesMax, peerProbeMsMax, removalCheckPollMs, removalCheckRetryMs } from '../limits.ts';
import type { LogMember } from '../log/replicated-log.ts';
import { hasNoLeaderContact, voterAddresses } from './query-members.ts';

interface DuplicateCheckOptions {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly processId: string;
  readonly platform: Pick<Platform, 'timers' | 'rpc'>;
  /** This node as a member of the quorum. Undefined before the start. */
  readonly member: () => LogMember | undefined;
  /** Possible addresses of voters, in addition to those in the membership. */
  readonly hints: readonly string[];
}

export class DuplicateCheck {
  readonly #options: DuplicateCheckOptions;
  #timer: Timer | undefined;
  #isStopped = false;

  constructor(options: DuplicateCheckOptions) {
    this.#options = options;
  }

  /** Starts the periodic check. `found` is called at most once, with the peer address of the other process. */
  begin(found: (address: string) => void): void {
    this.#checkAfter(removalCheckPollMs, found);
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  #checkAfter(delayMs: number, found: (address: string) => void): void {
    if (this.#isStopped) return;
    this.#timer = this.#options.platform.timers.after(delayMs, () => void this.#check(found));
  }

  async #check(found: (address: string) => void): Promise<void> {
    const { processId, hints } = this.#options;
    const member = this.#options.member();
    // A node without members in its log is new, and the leader decides whether its id is free.
    if (member === undefined || member.status().membership.voters.length === 0 || !hasNoLeaderContact(member)) {
      this.#checkAfter(removalCheckPollMs, found);
      return;
    }
    const responses = await Promise.all(voterAddresses(member.status(), hints).map((address) => this.#ask(address)));
    const address = otherProcessAt(responses, processId);
    if (address === undefined) this.#checkAfter(removalCheckRetryMs, found);
    else if (!this.#isStopped) found(address);
  }

  async #ask(address: string): Promise<ProbeBackResponse | undefined> {
    const { clusterId, nodeId, platform } = this.#options;
    const place = peerPlaceOf(address);
    if (place === undefined) return undefined;
    const channel = platform.rpc.channel({ ...place, messageBytesMax: introductionBytesMax });
    try {
      return await channel.unary(
        introductionService.probeBack,
        { clusterId, nodeId },
        { deadlineMs: 2 * peerProbeMsMax },
      );
    } catch (error) {
      if (error instanceof RpcError) return undefined;
      throw error;
    } finally {
      channel.close();
    }
  }
}

/** Undefined if any voter reaches this process, so that two copies never both stop. Version 0.6.0 reports no address, and does not count. */
function otherProcessAt(responses: readonly (ProbeBackResponse | undefined)[], own: string): string | undefined {
  const reached = responses.flatMap((response) =>
    response?.fault === '' && response.address !== '' ? [response] : [],
  );
  return reached.some(({ processId }) => processId === own) ? undefined : reached[0]?.address;
}
