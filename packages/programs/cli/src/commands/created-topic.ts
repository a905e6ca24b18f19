/** Tells the user of `ottla produce` that the topic did not exist, because its name may be misspelled. */

import { counted, type Logger, nearestName, silentLogger } from '@ottla/base';
import { notice } from '../output/print.ts';
import { type ClientFlags, withAdmin } from './client-options.ts';

export class CreatedTopic {
  /** The logger of the producer. */
  readonly logger: Logger;
  readonly #flags: ClientFlags;
  #notice: Promise<void> | undefined;

  constructor(flags: ClientFlags) {
    this.#flags = flags;
    this.logger = {
      ...silentLogger,
      info: (event, fields = {}) => {
        if (event === 'producer.topic.created')
          this.#notice ??= this.#notify(String(fields['topic']), Number(fields['partitions']));
      },
    };
  }

  /** Whether the topic did not exist. Waits until the user has been told. */
  async wasMissing(): Promise<boolean> {
    await this.#notice;
    return this.#notice !== undefined;
  }

  async #notify(topic: string, partitions: number): Promise<void> {
    if (this.#flags.json === true) return;
    const topics = await withAdmin(this.#flags, (admin) => admin.listTopics()).catch(() => []);
    const others = topics.map(({ name }) => name).filter((name) => name !== topic);
    const similar = nearestName(topic, others);
    const question = similar === undefined ? '' : `. Did you mean ${similar}?`;
    notice(`topic ${topic} did not exist and was created with ${counted(partitions, 'partition')}${question}`);
  }
}
