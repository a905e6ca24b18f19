/** The schema registry of each running node. The service is the real one; only the parser of schemas is simple. */
import { type Timers, wait } from '@ottla/base';
import { nodeCaller, RegistryError, type SchemaJobs, SchemasService, type SchemaWorkers } from '@ottla/broker';
import { RegistryCode } from '@ottla/metadata-core';
import type { AssembledNode } from '@ottla/node';
import type { Member } from '../cluster/cluster.ts';
import { schemaCheckMs, schemaRequestMsMax } from '../limits.ts';
import { follows, type Registration, type Responses } from './history.ts';
import type { SchemaPlant } from './plants.ts';

export class Registries {
  readonly #services = new WeakMap<AssembledNode, SchemasService>();
  readonly #timers: Timers;
  readonly #plant: SchemaPlant | undefined;

  constructor(timers: Timers, plant: SchemaPlant | undefined) {
    this.#timers = timers;
    this.#plant = plant;
  }

  /** Rejects if the node is down or gives no response in time. */
  call<Result>({ machine, host }: Member, request: (service: SchemasService) => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      const { node } = machine;
      if (node === undefined) throw new Error(`${host} is down`);
      const timer = this.#timers.after(schemaRequestMsMax, () => reject(new Error(`${host} does not answer`)));
      void request(this.#serviceOf(node, machine.starts))
        .then(resolve, reject)
        .finally(() => timer.cancel());
    });
  }

  responses(member: Member, { id, subject, version }: Registration): Promise<Responses> {
    return this.call(member, async (service) => ({
      byId: await service.schema(nodeCaller, id).catch(notFound),
      byVersion: await service
        .view(nodeCaller)
        .then((view) => view.version(subject, version, 'with'))
        .catch(notFound),
    }));
  }

  #serviceOf(node: AssembledNode, starts: number): SchemasService {
    const { metadata, broker } = node;
    const service =
      this.#services.get(node) ??
      new SchemasService({
        metadata: {
          image: () => metadata.image(),
          caughtUp: () => metadata.caughtUp(),
          submit: (command) => metadata.submit(command),
          ...this.#plant?.replace(metadata, starts),
        },
        admission: broker.admission,
        timers: this.#timers,
        schemaWorkers: { run: this.#run as SchemaWorkers['run'] },
      });
    this.#services.set(node, service);
    return service;
  }

  /** Stands in for the schema workers: after a delay, it checks compatibility with `follows`, or uses the text as the fingerprint. */
  readonly #run = async (_kind: string, job: SchemaJobs['identify' | 'compare']['input']): Promise<unknown> => {
    await wait(this.#timers, schemaCheckMs);
    const { type, text } = job.schema;
    if ('earlier' in job)
      return job.earlier.flatMap((old, earlier) => (follows(text, old.text) ? [] : [{ earlier, message: text }]));
    return { type, text, references: [], metadata: '', fingerprint: text, normalFingerprint: text, guid: text };
  };
}

function notFound(error: unknown): undefined {
  const codes: number[] = [RegistryCode.subjectNotFound, RegistryCode.versionNotFound, RegistryCode.schemaNotFound];
  if (error instanceof RegistryError && codes.includes(error.code)) return undefined;
  throw error;
}
