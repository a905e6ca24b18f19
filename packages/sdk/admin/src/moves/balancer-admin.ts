/** The part of the admin client about the balancer, which moves replicas by itself. */
import { type AbortOptions, type CallGuard, textArgument, wordArgument } from '@ottla/client-core';
import { balancerService } from '@ottla/rpc';
import { alterConfigs } from '../configs.ts';
import type { AdminContext } from '../context.ts';

/** `repair`: replaces lost replicas, relieves full disks, and spreads replicas over racks. `balance`: also evens out the brokers. */
export type BalancerMode = 'off' | 'repair' | 'balance';

/**
 * Why a replica is moved: a lost broker, a full disk, two replicas on one rack, an unevenly spread topic, or uneven
 * disk usage.
 */
export type BalancerReason = 'repair' | 'disk' | 'rack' | 'topic' | 'bytes';

/** What the balancer is doing, and what it plans to do. */
export interface BalancerStatus {
  readonly mode: BalancerMode;
  /** False if the mode is the default of this cluster. */
  readonly modeChosen: boolean;
  readonly paused: boolean;
  /**
   * `stopped`: an upgrade is in progress, or many brokers are out of service. `blocked`: all remaining moves have an
   * obstacle. `waiting`: the balancer is waiting for a broker to return, or for the cluster to settle.
   */
  readonly state: 'off' | 'paused' | 'stopped' | 'moving' | 'blocked' | 'waiting' | 'idle';
  /** The state in a sentence. */
  readonly summary: string;
  /** The metadata leader, on which the balancer runs. */
  readonly leaderId: number;
  /**
   * The running moves, followed by the planned ones in order. The balancer makes a plan even while it is off, paused or
   * stopped.
   */
  readonly moves: readonly BalancerMove[];
  /** Whether more moves are planned than `moves` lists. */
  readonly morePlanned: boolean;
  readonly obstacles: readonly BalancerObstacle[];
  readonly brokers: readonly BalancedBroker[];
  /** Replicas on lost brokers. */
  readonly lostReplicas: number;
  /** The number of lost replicas that cannot be replaced at the moment. Always 0 in `off` mode. */
  readonly blockedRepairs: number;
  /** The number of manually placed partitions. Only their lost replicas are moved. */
  readonly manualPartitions: number;
  /** The first 100 topics that have manually placed partitions. */
  readonly manualTopics: readonly string[];
}

/** A move of one replica to another broker. */
export interface BalancerMove {
  readonly topic: string;
  readonly partition: number;
  readonly fromId: number;
  readonly toId: number;
  readonly reason: BalancerReason;
  /** The reason in a sentence. */
  readonly why: string;
  readonly state: 'copying' | 'stalled' | 'planned';
  /** The replica's size. Like `copiedBytes`, it comes from the brokers' latest reports. */
  readonly sizeBytes: number;
  readonly copiedBytes: number;
}

/** Moves that are needed and cannot be made. */
export interface BalancerObstacle {
  readonly reason: BalancerReason;
  readonly nodeId: number;
  /** The number of affected partitions, or 0 if the obstacle concerns the whole node. */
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

/** Controls the automatic balancer. Available as `admin.balancer`. */
export class BalancerAdmin {
  readonly #guard: CallGuard;
  readonly #context: AdminContext;

  /** @internal */
  constructor(context: AdminContext) {
    this.#guard = context.guard;
    this.#context = context;
  }

  /** Gets the balancer's status from the metadata leader, which computes a plan for this request. */
  status(options?: AbortOptions): Promise<BalancerStatus> {
    return this.#guard.read(
      'status',
      options,
      async () =>
        (await this.#context.call(balancerService.describeBalancer, {}, 'describe the balancer')) as BalancerStatus,
    );
  }

  /**
   * Stops the balancer from starting moves until `resume`, even across restarts. Running moves continue; use
   * `admin.moves.cancel` to cancel them.
   */
  pause(options?: AbortOptions): Promise<void> {
    return this.#guard.run('pause', options, () => this.#set('balancer.paused', 'true'));
  }

  /** Resumes a paused balancer. The mode does not change. */
  resume(options?: AbortOptions): Promise<void> {
    return this.#guard.run('resume', options, () => this.#set('balancer.paused', 'false'));
  }

  /** Sets the mode of the whole cluster. It overrides `balancer.mode` in the settings of the nodes. */
  setMode(mode: BalancerMode, options?: AbortOptions): Promise<void> {
    return this.#guard.run('setMode', options, async () => {
      await this.#set('balancer.mode', wordArgument('mode', mode, ['off', 'repair', 'balance']));
    });
  }

  /** Lets the balancer move a topic's manually placed partitions. Resolves with the number of those partitions. */
  adopt(topic: string, options?: AbortOptions): Promise<number> {
    return this.#guard.run('adopt', options, async () => {
      const request = { topic: textArgument('topic', topic) };
      return (await this.#context.call(balancerService.adoptTopic, request, `give topic ${topic} to the balancer`))
        .partitions;
    });
  }

  #set(name: string, value: string): Promise<void> {
    return alterConfigs(this.#context, { type: 'broker', name: '' }, [{ name, operation: 'set', value }]);
  }
}
