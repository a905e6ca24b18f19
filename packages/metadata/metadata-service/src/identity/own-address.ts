/**
 * Finds the address at which other nodes reach this process. After a move, `metadata.nodes` and the membership still have the old
 * machine. But an address that differs from the local one may also be a proxy or another name, so it is given up only if it fails.
 */
import { type Platform, succeeded, type Timer } from '@ottla/base';
import type { QuorumAccess } from '@ottla/metadata-core';
import { type Membership, membersOf } from '@ottla/raft-core';
import { identityRecheckMs, voterResponseMsMax } from '../limits.ts';
import type { NodeFacts } from './facts.ts';
import { probe } from './peer-calls.ts';

interface OwnAddressOptions {
  readonly platform: Pick<Platform, 'rpc' | 'logger' | 'timers'>;
  readonly node: () => NodeFacts;
  /** The address in `metadata.nodes`, or else the local one. */
  readonly configured: string;
  /** The address from the host and the port of this node. Undefined if other machines cannot use it. */
  readonly local: string | undefined;
}

export class OwnAddress {
  readonly #options: OwnAddressOptions;
  #current: string;
  /** Set from the first failure to publish the address. */
  #retry: Timer | undefined;
  #isStopped = false;

  constructor(options: OwnAddressOptions) {
    this.#options = options;
    this.#current = options.configured;
  }

  get current(): string {
    return this.#current;
  }

  /** Call it before the node takes part in Raft, because its hellos announce the address. */
  async choose(membership: Membership): Promise<void> {
    const { configured, local, node } = this.#options;
    const label = membership.labels.get(node().nodeId);
    const candidates = new Set([configured, label ?? configured, local ?? configured]);
    this.#current = configured;
    if (candidates.size === 1 || membersOf(membership).length < 2) return;
    for (const address of candidates) {
      if (!(await this.#reachesThisProcess(address))) continue;
      this.#current = address;
      return;
    }
  }

  /** For a node that has caught up: replaces the address of a moved voter in the membership. A learner does that when it asks to join. */
  async publish(members: () => Membership, quorum: QuorumAccess): Promise<void> {
    const membership = members();
    const { platform, node, configured } = this.#options;
    const { nodeId: id } = node();
    const label = membership.labels.get(id);
    if (label === undefined || label === this.#current || membersOf(membership).length < 2) return;
    if (this.#retry === undefined) await this.choose(membership);
    if (!membership.voters.includes(id) || (await this.#reachesThisProcess(label))) return;
    // Behind some routers, a node cannot reach its own public address.
    if (await this.#isReachedByVoters(membership, label)) {
      if (label === configured) this.#current = label;
      return;
    }
    const address = this.#current;
    const result = await quorum.changeMembers({ add: [{ id, address }], remove: [] });
    if (succeeded(result)) platform.logger.info('metadata.moved', { from: label, to: address });
    else if (!this.#isStopped) {
      // Another member may still have the address, until the operator removes it.
      if (this.#retry === undefined)
        platform.logger.warn('metadata.move_failed', { from: label, reason: result.message });
      this.#retry = platform.timers.after(identityRecheckMs, () => void this.publish(members, quorum));
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#retry?.cancel();
  }

  async #reachesThisProcess(address: string): Promise<boolean> {
    const { platform, node } = this.#options;
    const { found } = await probe(platform.rpc, node(), address, { deadlineMs: voterResponseMsMax });
    return found?.processId === node().processId;
  }

  async #isReachedByVoters({ voters, labels }: Membership, address: string): Promise<boolean> {
    const node = this.#options.node();
    const others = voters.filter((id) => id !== node.nodeId).flatMap((id) => labels.get(id) ?? []);
    const { rpc } = this.#options.platform;
    const probes = await Promise.all(others.map((other) => probe(rpc, node, other, { probesBack: true })));
    return probes.some(({ reached }) => reached?.address === address && reached.processId === node.processId);
  }
}
