/** Connectors for the tests of the runtime, written against the built package as a user's plug-ins are. */
import { appendFileSync, existsSync } from 'node:fs';
import { DataError, defineSink, defineSource, defineTransform, RetriableError } from 'ottla/connect';

const server = {
  password: { type: 'password', doc: 'The errors of this connector quote it.' },
  url: { type: 'string', doc: 'They quote this too.' },
  outage: { type: 'path', doc: 'The other system is down while this file exists.' },
};

function connect({ outage, password, url }, { logger }, Failure = Error) {
  if (outage === undefined || !existsSync(outage)) return;
  logger.warn('server.down', { login: { password } });
  throw new Failure(`the server is down (${url} ${password})`);
}

const numbers = defineSource({
  name: 'numbers',
  doc: 'Counts in several sequences, which the tasks share.',
  settings: {
    ...server,
    topic: { type: 'string', required: true, doc: 'The topic.' },
    sequences: { type: 'int', default: 1, doc: 'The number of counters.' },
    count: { type: 'int', doc: 'Where each sequence ends.' },
    step: { type: 'int', default: 10, doc: 'Records of a sequence in one batch.' },
    pause: { type: 'duration', default: 0, doc: 'The time between two batches.' },
    padding: { type: 'size', default: 0, doc: 'Spaces behind each value.' },
  },
  taskCount: (config) => config.sequences,
  check: async (config, context) => [connect(config, context) ?? { level: 'ok', message: 'The server is up.' }],
  start(config, context) {
    connect(config, context);
    const sequences = Array.from({ length: config.sequences }, (_, sequence) => sequence)
      .filter((sequence) => sequence % context.taskCount === context.task)
      .map((sequence) => ({ sequence, next: context.position({ sequence })?.next ?? 0 }));
    const { topic, step, count = Infinity } = config;
    const padding = ' '.repeat(config.padding);
    return {
      async poll() {
        if (config.pause > 0) await context.sleep(config.pause);
        connect(config, context);
        const records = [];
        for (const one of sequences)
          for (const end = Math.min(count, one.next + step); one.next < end; one.next += 1)
            records.push({ topic, key: one.sequence, value: `${one.sequence}:${one.next}${padding}` });
        const positions = sequences.map(({ sequence, next }) => ({ partition: { sequence }, offset: { next } }));
        return { records, positions, done: sequences.every(({ next }) => next >= count) };
      },
    };
  },
});

const append = defineSink({
  name: 'append',
  doc: 'Buffers values, and appends them to a file at each flush.',
  settings: { ...server, file: { type: 'path', required: true, doc: 'The file.' } },
  start(config, context) {
    let buffered = [];
    return {
      async put(records) {
        connect(config, context, RetriableError);
        for (const record of records)
          if (record.value === 'refused') await context.reject(record, new DataError('the server refuses it'));
          else buffered.push(record);
      },
      flush: () =>
        appendFileSync(
          config.file,
          buffered
            .splice(0)
            .map(({ value }) => `${value}\n`)
            .join(''),
        ),
      close(partitions) {
        buffered = buffered.filter(({ origin }) => !partitions.some(({ partition }) => partition === origin.partition));
      },
    };
  },
});

const shout = defineTransform({
  name: 'shout',
  doc: 'Writes text in capitals, and drops "quiet".',
  settings: {},
  create: () => (record) => (record.value === 'quiet' ? null : { ...record, value: record.value.replace('a', 'A') }),
});

export const plugins = [numbers, append, shout];
