/**
 * One run in which an operator copies data directories and starts nodes from older copies, by the procedures of the runbook. Voters and
 * learners that were not restored return at any moment. After each procedure, all nodes must serve the same metadata.
 *
 * All nodes are brokers. The learners are those without the role `metadata`.
 */
import { messageOf } from '@ottla/base';
import type { ReplicatedLog } from '@ottla/metadata-service';
import { createSeededRandomness, type DiskImage, type SeededRandomness } from '@ottla/testing';
import { metadataRecoverWithinMs } from '../limits.ts';
import { callService, flipStoredBit, MetadataCluster } from '../metadata/cluster.ts';
import type { MetadataPlant } from '../metadata/plant.ts';
import { drawMetadataSwarm } from '../metadata/swarm.ts';
import { RunControl, type RunOptions, type RunOutcome } from '../run-control.ts';
import { History } from './history.ts';
import { ManagedNode } from './managed-node.ts';

interface Options extends RunOptions {
  readonly plant?: MetadataPlant | undefined;
}

interface RestoresResult extends RunOutcome {
  readonly nodes: number;
  readonly generation: number;
  readonly resets: number;
}

/** A copy of the data directory of every node. */
type Backup = ReadonlyMap<ManagedNode, DiskImage>;

const pollMs = 50;
const proceduresPerRun = 4;
/** How long the operator waits for a cluster without a leader, before following the advice of its nodes. */
const patienceMs = metadataRecoverWithinMs / 2;

export function simulateRestores(options: Options): Promise<RestoresResult> {
  return new RestoresSimulation(options).run();
}

class RestoresSimulation {
  readonly #control: RunControl;
  readonly #chance: SeededRandomness;
  readonly #cluster: MetadataCluster;
  readonly #nodes: readonly ManagedNode[];
  readonly #voters: readonly ManagedNode[];
  readonly #learners: readonly ManagedNode[];
  readonly #backups: Backup[] = [];
  /** Of the last start of each node, by its id. */
  readonly #logs = new Map<number, ReplicatedLog>();
  #history: History;
  #generation = 0;
  #keyCount = 0;

  constructor(options: Options) {
    const control = new RunControl(options);
    const chance = createSeededRandomness(options.seed).stream('restores');
    this.#control = control;
    this.#chance = chance;
    this.#history = new History(control.violate);
    const voters = chance.pick([1, 3, 3, 5]);
    const swarm = { ...drawMetadataSwarm(chance.stream('swarm')), initialVoters: voters };
    const layout = { spares: { running: chance.between(1, 2), later: 0 } };
    this.#cluster = new MetadataCluster({
      control,
      chance: chance.stream('cluster'),
      swarm,
      layout,
      plant: options.plant,
      onService: (id, _, log) => void this.#logs.set(id, log),
    });
    this.#nodes = this.#cluster.all.map(({ id, machine }) => {
      const node: ManagedNode = new ManagedNode(machine, control, (service) => {
        service.subscribe((_, image, position) => {
          if (node.serving === service) this.#history.served(id, position, image);
        });
      });
      return node;
    });
    this.#voters = this.#nodes.slice(0, voters);
    this.#learners = this.#nodes.slice(voters);
  }

  async run(): Promise<RestoresResult> {
    try {
      await this.#control.within(100 * metadataRecoverWithinMs, 'the run', this.#play());
    } catch (error) {
      this.#control.violate('liveness', messageOf(error));
    }
    return { ...this.#control.outcome, nodes: this.#nodes.length, generation: this.#generation, resets: this.#resets };
  }

  get #resets(): number {
    return this.#nodes.reduce((sum, { resets }) => sum + resets, 0);
  }

  async #play(): Promise<void> {
    for (const node of this.#nodes) node.start();
    await this.#converge();
    const procedures = [
      () => this.#restoreCluster(),
      () => this.#restoreCluster(),
      () => this.#restoreOne(),
      () => this.#damageLearner(),
    ];
    for (let count = 0; count < proceduresPerRun; count += 1) {
      await this.#backUpDuringWork();
      await this.#chance.pick(procedures)();
      await this.#converge();
    }
    await this.#backUpDuringWork();
    await this.#restoreWithoutGeneration();
    await this.#converge();
    await this.#stopAll('the end');
  }

  /** Follows the runbook's "Copy a node" for each node, between changes and crashes. No node may mistake that for a fork. */
  async #backUpDuringWork(): Promise<void> {
    const resets = this.#resets;
    const backup = new Map<ManagedNode, DiskImage>();
    for (const node of this.#nodes) {
      await node.end('stop');
      backup.set(node, node.machine.snapshot());
      node.start();
      await this.#write(this.#chance.below(3));
    }
    this.#backups.push(backup);
    await this.#writeWithCrashes(this.#nodes);
    await this.#converge();
    if (this.#resets > resets)
      this.#control.violate('false-alarm', 'a store was set aside, although none was restored');
  }

  /** Follows the runbook's "Start the nodes from their copies", or with one voter "A damaged metadata store". */
  async #restoreCluster(): Promise<void> {
    const chance = this.#chance;
    this.#generation += chance.pick([1, 20_261_225]);
    await this.#stopAll(`a restored copy, with generation ${this.#generation}`);
    const majority = this.#drawMajority();
    for (const node of this.#nodes) {
      node.machine.changedSettings = { 'cluster.generation': String(this.#generation) };
      if (majority.includes(node) || chance.chance(0.2)) this.#restore(node, chance.pick(this.#backups));
    }
    const running = this.#nodes.filter((node) => majority.includes(node) || chance.chance(0.3));
    for (const node of running) node.start();
    for (const node of this.#nodes.filter((one) => !running.includes(one))) {
      await this.#writeWithCrashes(running);
      node.start();
      running.push(node);
    }
    await this.#writeWithCrashes(running);
  }

  /** The operator forgets `--cluster-generation`, so both histories have the same terms. */
  async #restoreWithoutGeneration(): Promise<void> {
    await this.#stopAll('a restored copy, without a generation');
    const majority = this.#drawMajority();
    for (const node of majority) this.#restore(node, this.#backups.at(-1));
    for (const node of majority) node.start();
    await this.#writeWithCrashes(majority);
    await this.#converge(majority);
    for (const node of this.#nodes) if (!majority.includes(node)) node.start();
  }

  /** Follows the runbook's "Restore one node". The copy may be of a history that a later restore has abandoned. */
  async #restoreOne(): Promise<void> {
    const node = this.#chance.pick(this.#voters.length > 1 ? this.#nodes : this.#learners);
    this.#control.timeline.note('operator', `restores ${node.machine.host}`);
    await node.end('stop');
    await this.#converge(this.#nodes.filter((other) => other !== node));
    this.#restore(node, this.#chance.pick(this.#backups));
    node.start();
  }

  async #damageLearner(): Promise<void> {
    const node = this.#chance.pick(this.#learners);
    await node.end('powerLoss');
    await flipStoredBit(node.machine, this.#chance);
    node.start();
  }

  #restore(node: ManagedNode, backup: Backup | undefined): void {
    const copy = backup?.get(node);
    if (copy !== undefined) node.machine.revertTo(copy);
  }

  #drawMajority(): readonly ManagedNode[] {
    const first = this.#chance.below(this.#voters.length);
    return [...this.#voters, ...this.#voters].slice(first, first + (this.#voters.length + 1) / 2);
  }

  async #stopAll(reason: string): Promise<void> {
    this.#control.timeline.note('operator', `stops all nodes for ${reason}`);
    await Promise.all(this.#nodes.map((node) => node.end('stop')));
    this.#history = new History(this.#control.violate);
  }

  /** Causes a random number of writes, snapshots and power losses, so that the old or the restored history may be ahead. */
  async #writeWithCrashes(running: readonly ManagedNode[]): Promise<void> {
    const chance = this.#chance;
    for (let rounds = chance.between(1, 4); rounds > 0; rounds -= 1) {
      await this.#write(chance.pick([0, 1, 3, 12]));
      if (chance.chance(0.3)) await callService(chance.pick(running).machine, ({ quorum }) => quorum.takeSnapshot());
      if (chance.chance(0.5)) continue;
      const leader = running.find(({ machine }) => machine === this.#cluster.leader?.machine && chance.chance(0.5));
      const victim = leader ?? chance.pick(running);
      await victim.end('powerLoss');
      await this.#control.pause(chance.below(2_000));
      victim.start();
    }
  }

  async #write(count: number): Promise<void> {
    for (let left = count; left > 0; left -= 1) {
      this.#keyCount += 1;
      const path = `/k/${this.#keyCount}`;
      const put = { kind: 'put', path, sequential: false, value: Uint8Array.of(1), session: undefined } as const;
      await this.#until(`the write of ${path}`, async () => {
        const { serving, machine } = this.#chance.pick(this.#nodes);
        const command = { kind: 'transact', conditions: [], operations: [put], otherwise: [] } as const;
        const result = serving && (await callService(machine, (service) => service.submit(command)));
        return result?.kind === 'committed';
      });
      this.#history.acknowledged.push(path);
    }
  }

  /** Writes a key, waits until these nodes serve the same log position, and checks that they have all acknowledged keys. */
  async #converge(nodes: readonly ManagedNode[] = this.#nodes): Promise<void> {
    await this.#write(1);
    await this.#until('serving at one position', () => {
      const positions = new Set(nodes.map(({ serving }) => serving?.position()));
      return positions.size === 1 && !positions.has(undefined);
    });
    for (const { serving } of nodes) if (serving !== undefined) this.#history.checkAcknowledged(serving.image());
  }

  /**
   * A voter that found newer metadata at its start votes only for a node that has it. If that node has since set its store aside, as after
   * a restore from copies of two generations, the voter tells the operator: "If no such node can return, restart this one".
   */
  async #restartWaitingVoters(): Promise<void> {
    const voters = this.#cluster.all.slice(0, this.#voters.length);
    const statuses = voters.map(({ id }) => this.#logs.get(id)?.member?.status());
    if (statuses.some((status) => status?.role === 'leader')) return;
    if (!statuses.some((status) => status?.abstains === true && status.lastIndex === 0)) return;
    for (const [index, node] of this.#voters.entries()) {
      const status = statuses[index];
      if (status?.abstains !== true || status.lastIndex === 0) continue;
      this.#control.timeline.note('operator', `restarts ${node.machine.host}, which waits for metadata that is gone`);
      await node.end('stop');
      node.start();
    }
  }

  async #until(what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
    const control = this.#control;
    const endMs = control.time.elapsedMs + metadataRecoverWithinMs;
    let adviceMs = control.time.elapsedMs + patienceMs;
    while (!(await isDone())) {
      if (control.time.elapsedMs > adviceMs) {
        adviceMs = Infinity;
        await this.#restartWaitingVoters();
      }
      if (control.time.elapsedMs > endMs) {
        for (const { machine, serving } of this.#nodes)
          control.timeline.note(machine.host, serving ? JSON.stringify(serving.quorum.local()) : 'does not serve');
        throw new Error(`${what} takes longer than ${metadataRecoverWithinMs} ms`);
      }
      await control.pause(pollMs);
    }
  }
}
