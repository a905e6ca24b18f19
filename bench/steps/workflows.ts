/** The same two workflows in each system. Steps and children do no work, and return about 100 bytes. */
import { connect } from '@ottla/client';
import { loadBullMq } from '../../test-e2e/support/programs/bullmq.ts';
import { type Installed, installed } from '../../test-e2e/support/programs/npm-packages.ts';

export const dbosVersion = '5.3.0';
/** The runs that are in flight at a time, and the concurrency of each worker. */
export const concurrency = 100;

/** Each call starts a run, and resolves with its result. */
export interface Workflows {
  /** Each step adds 1 to the result of the previous one. */
  chain(steps: number): Promise<Value | undefined>;
  /** Each child returns 1, and the parent their sum. */
  fanOut(children: number): Promise<Value>;
}

interface Value {
  readonly count: number;
  readonly text: string;
}

const text = 'x'.repeat(80);
const next = (value?: Value): Value => ({ count: (value?.count ?? 0) + 1, text });
const sumOf = (values: readonly Value[]): Value => ({ count: values.reduce((sum, { count }) => sum + count, 0), text });

export const installDbos = (): Promise<Installed> => installed('bench-dbos', { '@dbos-inc/dbos-sdk': dbosVersion });

/** Each takes the port of its server. */
export const workflowsOf: Readonly<Record<'Ottla' | 'DBOS' | 'BullMQ', (port: number) => Promise<Workflows>>> = {
  Ottla: onOttla,
  DBOS: onDbos,
  BullMQ: onBullMq,
};

async function onOttla(port: number): Promise<Workflows> {
  const client = await connect({ bootstrapServers: `127.0.0.1:${port}` });
  const options = { steps: true, keep: { completed: '1h' } } as const;
  const chains = (await client.queue<number>('chains', options)).withResult<Value | undefined>();
  const parents = (await client.queue<number>('parents', options)).withResult<Value>();
  const children = (await client.queue<number>('children', { keep: options.keep })).withResult<Value>();
  chains.work(
    async (job) => {
      let value: Value | undefined;
      for (let index = 0; index < job.data; index += 1) value = await job.step(`step ${index}`, () => next(value));
      return value;
    },
    { concurrency },
  );
  parents.work(
    async (job) => {
      const jobs = Array.from({ length: job.data }, (_, data) => ({ data }));
      return sumOf(await job.children('all', children, jobs));
    },
    { concurrency },
  );
  children.work(() => next(), { concurrency });
  return {
    chain: async (steps) => chains.result(await chains.add(steps)),
    fanOut: async (count) => parents.result(await parents.add(count)),
  };
}

/** The process that starts a workflow also runs it. That is faster than a queue of DBOS, which its workers poll. */
async function onDbos(port: number): Promise<Workflows> {
  const { DBOS } = (await installDbos()).load('@dbos-inc/dbos-sdk');
  DBOS.setConfig({
    name: 'bench',
    systemDatabaseUrl: `postgresql://postgres@127.0.0.1:${port}/postgres`,
    systemDatabasePoolSize: 30,
    runAdminServer: false,
    logLevel: 'error',
  });
  const chain = DBOS.registerWorkflow(
    async (steps: number) => {
      let value: Value | undefined;
      for (let index = 0; index < steps; index += 1)
        value = await DBOS.runStep(() => Promise.resolve(next(value)), { name: `step ${index}` });
      return value;
    },
    { name: 'chain' },
  );
  const child = DBOS.registerWorkflow(() => Promise.resolve(next()), { name: 'child' });
  const fanOut = DBOS.registerWorkflow(
    async (length: number) => {
      const handles = await Promise.all(Array.from({ length }, () => DBOS.startWorkflow(child)()));
      return sumOf(await Promise.all(handles.map((handle) => handle.getResult())));
    },
    { name: 'fanOut' },
  );
  await DBOS.launch();
  return { chain, fanOut };
}

interface FlowJob {
  readonly name: string;
  readonly queueName: string;
  readonly children?: readonly FlowJob[];
}

/** A step is a job whose child is the previous step. Only the last jobs are in the queue whose events the caller reads. */
async function onBullMq(port: number): Promise<Workflows> {
  const { FlowProducer, QueueEvents, Worker } = await loadBullMq();
  const connection = { host: '127.0.0.1', port };
  const flows = new FlowProducer({ connection });
  const events = new QueueEvents('roots', { connection });
  const handle = async (job: { name: string; getChildrenValues(): Promise<Record<string, Value>> }): Promise<Value> => {
    if (job.name === 'leaf') return next();
    const values = Object.values(await job.getChildrenValues());
    return job.name === 'parent' ? sumOf(values) : next(values[0]);
  };
  for (const name of ['roots', 'others']) await new Worker(name, handle, { connection, concurrency }).waitUntilReady();
  // Each awaited run adds a listener.
  flows.setMaxListeners(0);
  await events.waitUntilReady();
  const leaf = { name: 'leaf', queueName: 'others' };
  const chainOf = (steps: number): FlowJob =>
    steps === 1 ? leaf : { ...leaf, name: 'step', children: [chainOf(steps - 1)] };
  const run = async (root: FlowJob): Promise<Value> =>
    (await flows.add({ ...root, queueName: 'roots' })).job.waitUntilFinished(events);
  return {
    chain: (steps) => run(chainOf(steps)),
    fanOut: (length) => run({ ...leaf, name: 'parent', children: Array.from({ length }, () => leaf) }),
  };
}
