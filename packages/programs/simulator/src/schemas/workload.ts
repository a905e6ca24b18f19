/** Clients that register, read and delete schemas at all nodes of a cluster, and make the nodes write snapshots. */

import { wait } from '@ottla/base';
import { nodeCaller } from '@ottla/broker';
import type { Violation } from '../checkers/violation.ts';
import type { Member } from '../cluster/cluster.ts';
import type { ClusterExtension } from '../cluster/extension.ts';
import { type ClusterSwarm, fewClients } from '../cluster/swarm.ts';
import { recoveryCheckMs } from '../limits.ts';
import { BaseActor } from '../workload/actor.ts';
import type { Clients } from '../workload/clients.ts';
import type { Context } from '../workload/surroundings.ts';
import { nameOf, type Registration, SchemaHistory } from './history.ts';
import type { SchemaPlant } from './plants.ts';
import { Registries } from './registries.ts';

/** All clients add versions to this subject, each of which is compatible only with the one before it. */
const chain = 'chain';
const clientCount = 4;

interface Shared {
  readonly history: SchemaHistory;
  readonly registries: Registries;
  readonly members: () => readonly Member[];
}

export class SchemaWorkload implements ClusterExtension {
  readonly #history = new SchemaHistory();
  readonly #plant: SchemaPlant | undefined;
  #shared: Shared | undefined;

  constructor(plant: SchemaPlant | undefined) {
    this.#plant = plant;
  }

  /** Overrides the drawn configuration: only one default producer and consumer and, for a planted bug, no fault but slow links. */
  swarm(): Partial<ClusterSwarm> {
    return {
      ...(this.#plant === undefined ? {} : { faults: ['slow-link'], safetyMs: 8000, wireMs: [1, 30], thinkMs: 60 }),
      ...fewClients,
    };
  }

  start(clients: Clients, context: Context, members: () => readonly Member[]): void {
    const shared = { history: this.#history, registries: new Registries(context.timers, this.#plant), members };
    this.#shared = shared;
    clients.add(clientCount, 'schemas', (name) => new SchemaClient(name, context, shared));
  }

  /** Checks every registration, and the order of the `chain` subject, on every node. Retries a node until it responds. */
  async readAll({ timers }: Context): Promise<void> {
    if (this.#shared === undefined) return;
    const { history, registries, members } = this.#shared;
    const read = async (member: Member): Promise<void> => {
      const check = async (one: Registration): Promise<void> =>
        history.responded(member.host, one, await registries.responses(member, one));
      try {
        await Promise.all(history.registrations.map(check));
        history.chainRead(
          (await registries.call(member, (service) => service.view(nodeCaller))).history(chain, 'with'),
        );
      } catch {
        await wait(timers, recoveryCheckMs);
        await read(member);
      }
    };
    await Promise.all(members().map(read));
  }

  /** Returns the first ten violations. A simulation in which no schema was registered fails too. */
  check(): readonly Violation[] {
    const idle = { invariant: 'schema-traffic', message: 'no schema was registered' };
    return this.#history.registrations.length === 0 ? [idle] : this.#history.violations.slice(0, 10);
  }
}

class SchemaClient extends BaseActor {
  readonly #shared: Shared;
  /** Only this client deletes these, so their state cannot change while it reads them. */
  readonly #own: Registration[] = [];
  #serial = 0;

  constructor(name: string, context: Context, shared: Shared) {
    super(name, context);
    this.#shared = shared;
  }

  /** Registers or deletes a schema at a random node, and checks that all nodes show the change. Sometimes it takes a snapshot. */
  async step(): Promise<void> {
    const { history, registries, members } = this.#shared;
    const member = this.random.pick(members());
    if (!this.isWorking() && history.registrations.length > 0) return;
    if (this.random.chance(0.1)) {
      this.context.history.tally.add('snapshot');
      await registries.call(member, async () => member.machine.node?.metadata.quorum.takeSnapshot());
      return;
    }
    const old = this.#own.length > 0 && this.random.chance(0.3) ? this.random.pick(this.#own) : undefined;
    const changed = old === undefined ? await this.#register(member) : await this.#delete(member, old);
    const check = async (other: Member): Promise<void> =>
      history.responded(other.host, changed, await registries.responses(other, changed));
    await Promise.allSettled(members().map(check));
  }

  async #register(member: Member): Promise<Registration> {
    this.#serial += 1;
    const name = `${this.name}.${this.#serial}`;
    const subject = this.random.pick([chain, 'shared', name]);
    const registered = await this.#shared.registries.call(member, async (service) => {
      const before = subject === chain ? (await service.view(nodeCaller)).history(chain, 'with').at(-1) : undefined;
      const text = subject === chain ? `${name} after ${nameOf(before?.text ?? '')}` : name;
      return service.register(nodeCaller, { subject, type: 'AVRO', text, references: [], normalize: false });
    });
    this.note(`registered ${name} in ${subject} as id ${registered.id}, version ${registered.version}`);
    this.context.history.tally.add('schema registered');
    const registration = this.#shared.history.acknowledged(registered);
    if (subject !== chain) this.#own.push(registration);
    return registration;
  }

  /** Soft-deletes a version, or deletes it for good the second time. Not so in `shared`, where its number would be reused. */
  async #delete(member: Member, registration: Registration): Promise<Registration> {
    const { subject, version, state } = registration;
    if (state !== 'live' && (state !== 'deleted' || subject === 'shared')) return registration;
    const permanent = state === 'deleted';
    registration.state = 'unknown';
    await this.#shared.registries.call(member, (service) =>
      service.change(nodeCaller, subject, { kind: 'deleteVersion', version, permanent }),
    );
    registration.state = permanent ? 'removed' : 'deleted';
    this.note(`${registration.state} version ${version} of ${subject}`);
    this.context.history.tally.add(`schema ${registration.state}`);
    return registration;
  }
}
