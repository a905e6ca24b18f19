/** Operations on the quorum, which its leader performs. */
import { ErrorCode, type ProtocolOutcome } from '@ottla/base';
import type {
  JoiningNode,
  LocalQuorum,
  MemberChange,
  QuorumAccess,
  QuorumCommand,
  QuorumDescription,
  SnapshotTaken,
} from '@ottla/metadata-core';
import type { Forwarder } from '../peers/forwarder.ts';
import type { Result } from '../result.ts';
import type { OwnQuorum } from './own-quorum.ts';

export class ForwardedQuorum implements QuorumAccess {
  readonly #own: QuorumAccess;
  readonly #forwarder: Forwarder;

  constructor(own: QuorumAccess, forwarder: Forwarder) {
    this.#own = own;
    this.#forwarder = forwarder;
  }

  local(): LocalQuorum {
    return this.#own.local();
  }

  async describe(): Promise<QuorumDescription | ProtocolOutcome> {
    return (await this.#ask({ kind: 'describeQuorum' })) as QuorumDescription | ProtocolOutcome;
  }

  async changeMembers(change: MemberChange): Promise<ProtocolOutcome> {
    return (await this.#ask({ kind: 'changeMembers', change })) as ProtocolOutcome;
  }

  async transferLeadership(to: number): Promise<ProtocolOutcome> {
    return (await this.#ask({ kind: 'transferLeadership', to })) as ProtocolOutcome;
  }

  /** Handles the request of a node that is only a broker to join as a learner. */
  async admit(node: JoiningNode): Promise<ProtocolOutcome> {
    return (await this.#ask({ kind: 'admitLearner', node })) as ProtocolOutcome;
  }

  metadataLevels(): Promise<ReadonlyMap<number, number>> {
    return this.#own.metadataLevels();
  }

  takeSnapshot(): Promise<SnapshotTaken> {
    return this.#own.takeSnapshot();
  }

  async #ask(command: QuorumCommand): Promise<unknown> {
    const result = await this.#forwarder.run(command, undefined);
    return result.kind === 'committed' ? result.reply : result.outcome;
  }
}

/**
 * Performs the operation on the leader. NOT_CONTROLLER is a refusal without an effect, after which another leader is
 * tried.
 */
export async function runQuorumCommand(own: OwnQuorum, command: QuorumCommand): Promise<Result> {
  const reply = await resultOf(own, command);
  if ('code' in reply && reply.code === ErrorCode.NOT_CONTROLLER) return { kind: 'refused', outcome: reply };
  // Position -1: the caller need not wait until its image has reached an entry.
  return { kind: 'committed', reply: reply as never, position: -1 as never };
}

function resultOf(own: OwnQuorum, command: QuorumCommand): Promise<QuorumDescription | ProtocolOutcome> {
  switch (command.kind) {
    case 'describeQuorum':
      return own.describe();
    case 'changeMembers':
      return own.changeMembers(command.change);
    case 'transferLeadership':
      return own.transferLeadership(command.to);
    case 'admitLearner':
      return own.admit(command.node);
  }
}
