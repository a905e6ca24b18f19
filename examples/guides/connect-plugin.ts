import { defineSource } from 'ottla/connect';

export const plugins = [
  defineSource({
    name: 'ticks',
    doc: 'Counts for ever.',
    settings: { topic: { type: 'string', required: true, doc: 'Where to write.' } },
    start({ topic }, context) {
      let next = Number(context.position({ counter: 1 })?.['next'] ?? 0);
      return {
        async poll() {
          await context.sleep(1000);
          const records = [{ topic, value: next++ }];
          return { records, positions: [{ partition: { counter: 1 }, offset: { next } }] };
        },
      };
    },
  }),
];
