/** The installed package in Nest projects with the compiler options of `nest new`: the guide's sample, a shutdown during a job, and Jest. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Queue } from '@ottla/queue';
import { expect } from 'vitest';
import { run } from '../../deploy/install/tools.ts';
import { root, runToEnd } from '../../support/processes.ts';
import { withConnectOptions } from '../../support/sample-options.ts';
import { testWithNode } from '../../support/test.ts';

/** The tests with Jest are CommonJS, and NestJS 12 consists of ES modules. */
const projects = [
  { nest: 11, typescript: '5.9', types: ['commonjs'], hasJest: true },
  { nest: 12, typescript: '6', types: ['commonjs', 'module'], hasJest: false },
] as const;

const compilerOptions = {
  module: 'nodenext',
  target: 'ES2023',
  types: ['node'],
  strict: true,
  declaration: true,
  isolatedModules: true,
  experimentalDecorators: true,
  emitDecoratorMetadata: true,
  skipLibCheck: true,
  outDir: 'dist',
};

const jestTest = `
const { Test } = require('@nestjs/testing');
const { startNode } = require('ottla');
const { getQueueToken, Processor, QueueModule, WorkerHost } = require('ottla/nestjs');

test('one queue is real, and one is replaced', async () => {
  const node = await startNode({ memory: true });
  const providers = ['real', 'replaced'].map((name) => {
    class Doubler extends WorkerHost { process(job) { return 2 * job.data; } }
    Processor(name)(Doubler);
    return Doubler;
  });
  const imports = [
    QueueModule.forRoot({ bootstrapServers: node.grpcBootstrap, keepResults: '1h' }),
    QueueModule.registerQueue({ name: 'real' }, { name: 'replaced' }),
  ];
  const app = await Test.createTestingModule({ imports, providers }).overrideProvider(getQueueToken('replaced')).useValue({}).compile();
  await app.init();
  const queue = app.get(getQueueToken('real'));
  expect(await queue.result(await queue.add(21))).toBe(42);
  await app.close();
  await node.stop();
}, 120_000);`;

const test = testWithNode().extend<{ tarball: string }>({
  tarball: [
    async ({ node }, use) => {
      const packed = await run(root, [
        'npm',
        'pack',
        '--ignore-scripts',
        '--silent',
        '--pack-destination',
        node.folder,
      ]);
      await use(join(node.folder, packed.trim().split('\n').at(-1) ?? ''));
    },
    { scope: 'file' },
  ],
});

for (const { nest, typescript, types, hasJest } of projects)
  test(`a project of NestJS ${nest} runs the sample, and finishes a job at its shutdown`, async ({
    node,
    tarball,
    folder,
  }) => {
    writeProject(folder, node.bootstrap());
    const framework = ['common', 'core', 'platform-express', 'testing'].map((name) => `@nestjs/${name}@${nest}`);
    const tools = [`typescript@${typescript}`, '@types/node@26', ...(hasJest ? ['jest@30'] : [])];
    await run(folder, [
      'npm',
      'install',
      '--no-audit',
      '--no-fund',
      '--prefer-offline',
      tarball,
      ...framework,
      ...tools,
    ]);

    if (hasJest) await run(folder, ['npx', 'jest']);
    for (const type of types) {
      console.log(`  NestJS ${nest}, ${type}`);
      await run(folder, ['npm', 'pkg', 'set', `type=${type}`]);
      await runPrograms(folder, node.bootstrap(), `mails-${nest}-${type}`);
    }
  });

function writeProject(project: string, bootstrapServers: string): void {
  const sample = readFileSync(`${root}examples/guides/nestjs.ts`, 'utf8');
  writeFileSync(join(project, 'package.json'), JSON.stringify({ name: 'user', private: true }));
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
  writeFileSync(join(project, 'sample.ts'), withConnectOptions(sample, { bootstrapServers }));
  writeFileSync(join(project, 'module.test.js'), jestTest);
  copyFileSync(`${root}test-e2e/applications/nestjs/nest-app.ts`, join(project, 'main.ts'));
}

async function runPrograms(project: string, bootstrapServers: string, topic: string): Promise<void> {
  await run(project, ['npx', 'tsc']);
  // This program ends only if nothing stays open after `app.close()`.
  expect(await run(project, [process.execPath, 'dist/sample.js'])).toBe('welcomed ada@example.com\n');
  const { stdout, stderr } = await runToEnd([process.execPath, 'dist/main.js', bootstrapServers, topic], {
    cwd: project,
  });
  expect(stderr).toMatch(/ended by SIGTERM$/);
  expect(stdout).toBe('bad: RejectJobError: no address\nlong: database open\ndatabase closed\n');
  await using queue = new Queue(topic, { bootstrapServers });
  const { ready, active, dying, dead } = await queue.describe();
  expect({ ready, active, dead: dying + dead }).toEqual({ ready: 1, active: 0, dead: 1 });
}
