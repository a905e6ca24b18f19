/** A check that runs out of time says nothing about the records, because the machine may be busy. */
import { expect, test } from 'vitest';
import { createSchemaThreads } from '../../src/schemas/schema-workers.ts';

test('a job that exceeds its time may be repeated, and is no verdict', async () => {
  const threads = createSchemaThreads(1);
  const properties = Object.fromEntries(Array.from({ length: 10_000 }, (_, index) => [`p${index}`, { $ref: '#' }]));
  const schema = { type: 'JSON', text: JSON.stringify({ properties }), references: [] };
  const job = {
    schema,
    earlier: new Array<typeof schema>(30).fill(schema),
    level: 'FULL_TRANSITIVE',
    policy: undefined,
  };

  // With a batch, the job runs on the threads for records.
  const failures = [undefined, new Uint8Array(0)].map((batch) =>
    threads.run('compare', job, batch).catch((error: unknown) => error),
  );
  const errors = await Promise.all(failures).finally(() => threads.close());

  expect(errors).toMatchObject([0, 1].map(() => ({ name: 'WorkerError', code: 'overloaded' })));
});
