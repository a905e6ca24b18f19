/** The recipes of the guide to embedding in frameworks, with the package from its tarball. `-t Nuxt` runs one framework. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { connect } from '@ottla/client';
import { socketNameAt } from '@ottla/rpc';
import { SchemaRegistry } from '@ottla/schemas';
import { expect } from 'vitest';
import { run } from '../../deploy/install/tools.ts';
import { root } from '../../support/processes.ts';
import { findProgram } from '../../support/requirements.ts';
import { test as base } from '../../support/test.ts';
import { frameworks } from './frameworks.ts';
import { redriveInConsole } from './mounted-console.ts';
import { Project } from './project.ts';
import { classInJobs, editAndRebuild, editAndReload, firstStart, killAndStart } from './restarts.ts';
import { Server } from './server.ts';

const test = base.extend<{ tarball: string }>({
  tarball: [
    async ({}, use) => {
      const folder = mkdtempSync(join(tmpdir(), 'ottla-tarball-'));
      const packed = await run(root, ['npm', 'pack', '--ignore-scripts', '--silent', '--pack-destination', folder]);
      await use(join(folder, packed.trim().split('\n').at(-1) ?? ''));
      rmSync(folder, { recursive: true });
    },
    { scope: 'file' },
  ],
});

for (const framework of frameworks) {
  test(`${framework.name} in development goes on after an edit and a kill`, async ({ folder, tarball }) => {
    await withServer(await Project.create(framework, folder, tarball), 'development', async (server) => {
      await firstStart(server);
      await editAndReload(server);
      await killAndStart(server);

      // A watcher that saw the data directory would reload the application again and again.
      expect(server.events.filter(({ kind }) => kind === 'loaded')).toHaveLength(3);
    });
  });

  test(`${framework.name} in production goes on after a kill and a rebuild`, async ({ need, folder, tarball }) => {
    const hasConsole = framework.folder === 'nextjs';
    if (hasConsole) need(await findProgram('chromium', 'chromium'));
    const project = await Project.create(framework, folder, tarball);
    await build(project);
    expect(existsSync(project.dataDir), 'the build has started a node').toBe(false);
    await withServer(project, 'production', async (server) => {
      await firstStart(server);
      await expectComplete(server);
      await killAndStart(server);
      await editAndRebuild(server, () => build(project));
      if (hasConsole) await redriveInConsole(server);
      if (framework.traced !== undefined) await expectMissingFilesListed(server, join(project.path, framework.traced));
    });
  });
}

/** A failure includes the output of the server. */
async function withServer(
  project: Project,
  mode: Server['mode'],
  use: (server: Server) => Promise<void>,
): Promise<void> {
  await using server = new Server(project, mode);
  try {
    await use(server);
  } catch (error) {
    console.log(
      server.lines
        .filter((line) => !line.includes('"tick"'))
        .slice(-80)
        .join('\n'),
    );
    throw error;
  }
}

/** A traced build must not find the files that it has left out in the project, so it runs without the project's packages. */
async function build(project: Project): Promise<void> {
  const { traced, styles } = project.framework;
  const packages = join(project.path, 'node_modules');
  const hidden = join(project.path, '../hidden');
  if (existsSync(hidden)) renameSync(hidden, packages);
  expect(await project.build()).not.toMatch(/node_modules\/ottla/);
  if (traced !== undefined) {
    renameSync(packages, hidden);
    // A node runs without this optional module, and only gets slower.
    await run(join(project.path, traced), [process.execPath, '--input-type=commonjs', '-e', "require('koffi')"]);
    expect(existsSync(join(project.path, traced, '../../ottla-data')), 'the build has copied the data').toBe(false);
  }
  if (styles === undefined) return;
  const css = readdirSync(join(project.path, styles), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.css'))
    .map((name) => readFileSync(join(project.path, styles, name), 'utf8'))
    .join('');
  expect(css).toContain('.underline');
  expect(css).not.toContain(classInJobs);
}

/** Uses each file that a node loads late. A worker thread parses a schema. */
async function expectComplete(server: Server): Promise<void> {
  const { dataDir } = server.project;
  expect(await server.probe('codecs')).toBe('sent');
  const socketPath = socketNameAt(join(dataDir, 'lock/sockets/http'));
  const page = await new Promise<IncomingMessage>((resolve) =>
    get({ socketPath, headers: { accept: 'text/html' } }, resolve),
  );
  expect(await text(page)).toContain('console/app-');
  await using client = await connect({ dataDir, env: {} });
  expect(
    await new SchemaRegistry({ client }).register('names-value', { type: 'AVRO', schema: '"string"' }),
  ).toMatchObject({ id: 1 });
  expect(server.lines.join('\n')).not.toContain('OTTLA_FILES_MISSING');
}

async function expectMissingFilesListed(server: Server, ottla: string): Promise<void> {
  await server.kill();
  for (const name of ['dist/worker-main.js', 'dist/http-main.js', 'dist/console', '../snappy'])
    rmSync(join(ottla, name), { recursive: true });
  await server.start();
  const warning = await server.until('the node warns', () =>
    server.lines.find((line) => line.includes('OTTLA_FILES_MISSING')),
  );
  expect(warning).toMatch(/worker-main\.js.*http-main\.js.*console.*modules snappy \(.*serverExternalPackages/);
}
