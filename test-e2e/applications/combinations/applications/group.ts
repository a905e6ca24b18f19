import { Consumer, serdes } from '@ottla/consumer';
import { Producer } from '@ottla/producer';
import type { Application, Installation } from '../application.ts';
import type { Ledger } from '../ledger.ts';

const topic = 'parcels';

export const group: Application = {
  name: 'group',
  description: 'Two members of a consumer group. Together, their handlers must receive each record exactly once.',
  topic,
  setUp: [`topic create ${topic} --partitions 2`],
  install: ({ ledger }) => {
    const handled: number[] = [];
    return {
      remedies: groupRemedies(ledger),
      open: ({ client, own, background }) => {
        const producer = own(new Producer(client));
        const runMember = (): Promise<void> => {
          const consumer = own(
            new Consumer({
              ...client,
              groupId: 'shipping',
              autoOffsetReset: 'earliest',
              valueDeserializer: serdes.string,
            }),
          );
          consumer.subscribe([topic]);
          return consumer.run({ eachRecord: ({ value }) => void handled.push(Number(value)) });
        };
        return {
          write: ({ id, key }) => producer.send({ topic, key, value: String(id) }),
          start: () => background(Promise.all([runMember(), runMember()])),
          check: () => ledger.expectOnce('handled', handled, 'outside'),
        };
      },
    };
  },
};

/** These losses and repetitions cannot be undone. The check then allows them, and no others. */
export function groupRemedies(ledger: Ledger): Installation['remedies'] {
  return {
    'missed records': () => ledger.acceptLoss(),
    compacted: () => ledger.acceptLoss(),
    'no positions': () => ledger.acceptRepetition(),
    'expired offsets': () => {
      ledger.acceptLoss();
      ledger.acceptRepetition();
    },
  };
}
