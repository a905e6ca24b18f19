/** Deletes records, changes configs, creates topics and deletes them again. */
import { ErrorCode } from '@ottla/base';
import { indexOf, partitionKey, topicOf } from '../history/history.ts';
import { BaseActor } from './actor.ts';
import { createTopicCall, deleteRecordsCall, deleteTopicCall, metadataCall, setConfigCall } from './kafka-calls.ts';
import { replicationConfigs } from './topic-configs.ts';

const configs: readonly (readonly [name: string, values: readonly string[]])[] = [
  ['segment.bytes', ['16384', '65536']],
  ['index.interval.bytes', ['256', '4096']],
  ['message.timestamp.type', ['CreateTime', 'LogAppendTime']],
  ['file.delete.delay.ms', ['0', '1000']],
  ['cleanup.policy', ['compact,delete', 'delete']],
];

export class Administrator extends BaseActor {
  #serial = 0;
  readonly #createdTopics: string[] = [];

  override async step(): Promise<void> {
    if (!this.isWorking()) return;
    await this.pause(this.random.between(50, 800));
    if (!this.isWorking()) return;
    const action = this.random.pick(['records', 'config', 'create', 'auto', 'delete'] as const);
    if (action === 'records') await this.#deleteRecords();
    else if (action === 'config') await this.#configure();
    else if (action === 'create') await this.#create();
    else if (action === 'auto') await this.#autoCreate();
    else await this.#delete();
  }

  async #deleteRecords(): Promise<void> {
    const { catalog, history } = this.context;
    if (catalog.keys.length === 0) return;
    const key = this.random.pick(catalog.keys);
    const read = history.polls.findLast((poll) => poll.key === key);
    if (read === undefined) return;
    const offset = this.random.between(read.logStart, Math.floor((read.logStart + read.highWatermark) / 2));
    const { topics } = await this.client.call(deleteRecordsCall(topicOf(key), indexOf(key), offset));
    const result = topics[0]?.partitions[0];
    if (result?.errorCode === ErrorCode.NONE)
      history.recordDeletions.push({ key, logStart: result.lowWatermark, polls: history.polls.length });
    this.noteResponse('records deleted', `${key} before ${offset}: low ${result?.lowWatermark}`, result?.errorCode);
  }

  async #configure(): Promise<void> {
    const { topics } = this.context.catalog;
    if (topics.length === 0) return;
    const [name, values] = this.random.pick(configs);
    const topic = this.random.pick(topics);
    const value = this.random.pick(values);
    const { responses } = await this.client.call(setConfigCall(topic, name, value));
    this.noteResponse('config set', `${topic}: ${name}=${value}`, responses[0]?.errorCode);
  }

  async #create(): Promise<void> {
    const topic = this.#newName('made');
    const partitions = this.random.between(1, 2);
    const { brokers } = this.context;
    const { topics } = await this.client.call(
      createTopicCall(topic, partitions, replicationConfigs(brokers), brokers.replicationFactor),
    );
    const code = topics[0]?.errorCode;
    this.noteResponse('topic created', topic, code);
    if (code === ErrorCode.NONE) this.#use(topic, partitions);
  }

  async #autoCreate(): Promise<void> {
    const topic = this.#newName('auto');
    const { topics } = await this.client.call(metadataCall([topic], true));
    const code = topics[0]?.errorCode;
    this.noteResponse('topic created automatically', topic, code);
    if (code === ErrorCode.NONE) this.#use(topic, topics[0]?.partitions.length ?? 0);
  }

  async #delete(): Promise<void> {
    if (this.#createdTopics.length < 2) return;
    const topic = this.random.pick(this.#createdTopics);
    this.#createdTopics.splice(this.#createdTopics.indexOf(topic), 1);
    this.context.catalog.remove(topic);
    this.context.history.deletedTopics.add(topic);
    this.note(`deletes ${topic}`);
    const { responses } = await this.client.call(deleteTopicCall(topic));
    this.noteResponse('topic deleted', topic, responses[0]?.errorCode);
  }

  #use(topic: string, partitions: number): void {
    this.#createdTopics.push(topic);
    this.context.catalog.add(topic, partitions);
    this.note(`uses ${partitionKey(topic, partitions)}`);
  }

  #newName(kind: string): string {
    this.#serial += 1;
    return `${kind}-${this.name}-${this.#serial}`;
  }
}
