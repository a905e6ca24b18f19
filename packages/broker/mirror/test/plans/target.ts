/** The metadata of a cluster with three brokers and the mirror `old`. */
import { noTopicId } from '@ottla/base';
import type { MetadataCommand, MetadataImage, MirrorChange, MirrorState } from '@ottla/metadata-core';
import { clusterOf, createTopics, newTopic, run } from '../../../../metadata/metadata-core/test/cluster-of-tests.ts';
import { type Choice, choiceSetting, Note } from '../../src/plans/choice.ts';

export class Target {
  image: MetadataImage = clusterOf([undefined, undefined, undefined]);

  constructor(choice: Partial<Choice> = {}) {
    const settings = new Map([[choiceSetting, JSON.stringify(choice)]]);
    const definition = {
      sourceClusterId: 'kafka',
      isPaused: false,
      bytesPerSecond: 0,
      settings,
      secrets: new Uint8Array(),
    };
    this.#change({ kind: 'create', definition });
  }

  get mirror(): MirrorState {
    return this.image.links.get('old')!;
  }

  run(command: MetadataCommand): void {
    this.image = run(this.image, command).image;
  }

  note(keys: readonly string[], value: string | null = 'true'): void {
    this.#change({ kind: 'note', notes: new Map(keys.map((key) => [key, value])) });
  }

  createOwn(name: string): void {
    this.run(createTopics(newTopic(name)));
  }

  promote(name: string): void {
    this.run(createTopics(newTopic(name, { mirror: { link: 'old', sourceTopicId: noTopicId } })));
    this.note([Note.promoted + name]);
    this.#change({ kind: 'promote', topicIds: [this.image.topicIds.get(name)!] });
  }

  #change(change: MirrorChange): void {
    this.run({ kind: 'changeMirror', link: 'old', change });
  }
}
