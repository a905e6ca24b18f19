/** The part of the admin client about the balancer, which moves replicas by itself. */
import { type AbortOptions, type CallGuard, textArgument, wordArgument } from '@ottla/client-core';
import { balancerService } from '@ottla/rpc';
import type { Call } from './call.ts';
import type { ConfigAdmin } from './config-admin.ts';

/** `repair`: replaces lost replicas, relieves full disks, and spreads replicas over racks. `balance`: also evens out the brokers. */
export type BalancerMode = 'off' | 'repair' | 'balance';

/** A lost broker, a full disk, two replicas on one rack, an uneven topic, or uneven bytes. */
export type BalancerReason = 'repair' | 'disk' | 'rack' | 'topic' | 'bytes';

/** What the balancer does and plans. */
export interface BalancerStatus {
  readonly mode: BalancerMode;
  /** False if the mode is the default of this cluster. */
  readonly modeChosen: boolean;
  readonly paused: boolean;
  /**
   * `stopped`: an upgrade runs, or many brokers are out of service. `blocked`: only obstacles are left. `waiting`: for a broker to
   * return, or for the cluster to settle.
   */
  readonly state: 'off' | 'paused' | 'stopped' | 'moving' | 'blocked' | 'waiting' | 'idle';
  /** The state in a sentence. */
  readonly summary: string;
  /** The metadata leader, on which the balancer runs. */
  readonly leaderId: number;
  /** The running moves, and then the planned ones in their order. A balancer that is off, paused or stopped plans too. */
  readonly moves: readonly BalancerMove[];
  /** Whether the plan has more moves than the list. */
  readonly morePlanned: boolean;
  readonly obstacles: readonly BalancerObstacle[];
  readonly brokers: readonly BalancedBroker[];
  /** Replicas on lost brokers. */
  readonly lostReplicas: number;
  /** Those of them whose replacement cannot proceed. 0 in the mode `off`. */
  readonly blockedRepairs: number;
  /** Partitions that were placed by hand. Only their lost replicas are moved. */
  readonly manualPartitions: number;
  /** The first 100 of their topics. */
  readonly manualTopics: readonly string[];
}

/** One replica goes to another broker. */
export interface BalancerMove {
  readonly topic: string;
  readonly partition: number;
  readonly fromId: number;
  readonly toId: number;
  readonly reason: BalancerReason;
  /** The reason in a sentence. */
  readonly why: string;
  readonly state: 'copying' | 'stalled' | 'planned';
  /** From the last reports of the brokers, like `copiedBytes`. */
  readonly sizeBytes: number;
  readonly copiedBytes: number;
}

/** Moves that are needed and cannot be made. */
export interface BalancerObstacle {
  readonly reason: BalancerReason;
  readonly nodeId: number;
  /** Their number; 0 if the obstacle concerns the node as a whole. */
  readonly partitions: number;
  readonly found: string;
  readonly remedy: string;
}

/** A broker as the balancer sees it. */
export interface BalancedBroker {
  readonly id: number;
  /** `away`: out of service. `lost`: out of service for `balancer.broker.away.ms`. */
  readonly state: 'active' | 'cordoned' | 'away' | 'lost';
  readonly rack?: string | undefined;
  readonly replicas: number;
  readonly logBytes: number;
  /** Undefined without a recent report. */
  readonly diskPercent?: number | undefined;
  readonly awayMs?: number | undefined;
}

/** `admin.balancer`. */
export class BalancerAdmin {
  readonly #call: Call;
  readonly #configs: ConfigAdmin;
  readonly #guard: CallGuard;

  /** @internal */
  constructor(guard: CallGuard, call: Call, configs: ConfigAdmin) {
    this.#guard = guard;
    this.#call = call;
    this.#configs = configs;
  }

  /** Asks the metadata leader, which makes a plan for this. */
  status(options?: AbortOptions): Promise<BalancerStatus> {
    return this.#guard.run(
      'status',
      options,
      async () => (await this.#call(balancerService.describeBalancer, {}, 'describe the balancer')) as BalancerStatus,
    );
  }

  /** No move begins until `resume`, also after restarts. Moves that have begun continue; `admin.moves.cancel` ends them. */
  pause(options?: AbortOptions): Promise<void> {
    return this.#guard.run('pause', options, () => this.#set('balancer.paused', 'true'));
  }

  /** Ends a pause. The mode stays as it is. */
  resume(options?: AbortOptions): Promise<void> {
    return this.#guard.run('resume', options, () => this.#set('balancer.paused', 'false'));
  }

  /** Sets the mode of the whole cluster. It overrides `balancer.mode` in the settings of the nodes. */
  setMode(mode: BalancerMode, options?: AbortOptions): Promise<void> {
    return this.#guard.run('setMode', options, async () => {
      await this.#set('balancer.mode', wordArgument('mode', mode, ['off', 'repair', 'balance']));
    });
  }

  /** Lets the balancer move the partitions of a topic that were placed by hand. Resolves with their number. */
  adopt(topic: string, options?: AbortOptions): Promise<number> {
    return this.#guard.run('adopt', options, async () => {
      const request = { topic: textArgument('topic', topic) };
      return (await this.#call(balancerService.adoptTopic, request, `give topic ${topic} to the balancer`)).partitions;
    });
  }

  #set(name: string, value: string): Promise<void> {
    return this.#configs.alter({ type: 'broker', name: '' }, [{ name, operation: 'set', value }]);
  }
}
