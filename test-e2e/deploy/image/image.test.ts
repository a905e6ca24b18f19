/** The image as users meet it: in `docker run`, in compose files for Kafka, and in the Kafka modules of Testcontainers. */

import { ottlaVersion } from '@ottla/base';
import { expect } from 'vitest';
import { type Finished, hasProgram, root, runToEnd } from '../../support/processes.ts';
import { releases } from '../../support/programs/earlier-version.ts';
import { docker, findImage } from '../../support/programs/images.ts';
import { findPostgres } from '../../support/programs/postgres.ts';
import { type Found, findKcat } from '../../support/requirements.ts';
import { test as base } from '../../support/test.ts';
import { expectOutput } from '../secured-deployment.ts';
import { modules } from './modules.ts';
import {
  checkLaterVolume,
  checkPublishedPort,
  checkReleasedVolume,
  checkRun,
  checkVerify,
} from './single-containers.ts';

const roundTrip = 'echo first | kcat -b "$0" -P -t orders; kcat -b "$0" -G readers -o beginning -c 1 orders';

/** If `/.dockerenv` exists, Testcontainers looks for published ports at the default gateway. That is another host if the engine runs here. */
const onLoopback = ['env', 'TESTCONTAINERS_HOST_OVERRIDE=localhost', 'TESTCONTAINERS_CONNECTION_MODE=docker_host'];

const test = base.extend<{ tagged: Found<string>; image: string }>({
  tagged: [
    async ({}, use) => {
      const built = await findImage();
      if ('missing' in built) return use(built);
      // The module for Node needs a version as the tag.
      const image = `ottla-e2e-${process.pid}:${ottlaVersion}`;
      await docker('tag', built.found, image);
      await use({ found: image });
      await docker('rmi', image);
    },
    { scope: 'file' },
  ],
  image: ({ need, tagged }, use) => use(need(tagged)),
});

test('the image runs as any user with a read-only root', ({ image }) => checkRun(image));

test('connect verify works with a read-only root', ({ image, need }) => checkVerify(image, need(findPostgres())));

for (const [name, commit] of [
  ['0.5.0', 'd50174db'],
  ['the last release', releases.at(-1)!.commit],
] as const)
  test(`a node of ${name} keeps its volume, and can go back`, ({ image }) => checkReleasedVolume(image, commit));

test('a volume that is added later stops the start, with advice that keeps the records', ({ image }) =>
  checkLaterVolume(image));

test('a client reaches a published port after the advice of doctor', ({ image }) => checkPublishedPort(image));

test('the cluster of deploy/compose.yaml serves the Schema Registry to its network', ({ image }) =>
  checkRegistry(image));

for (const style of ['confluent', 'bitnami', 'apache'])
  test(`a Compose file for the ${style} image keeps its records`, ({ image }) => checkCompose(image, style));

for (const [language, find] of Object.entries(modules))
  test(`the Kafka module of Testcontainers for ${language} starts the image`, async ({ image, need }) => {
    need(await findKcat());
    const command = need(await find());

    expectOutput('kcat', await runToEnd([...onLoopback, ...command, image, roundTrip]), 0, /^first$/m);
  });

/** The record of the init container must survive `down` and `up`. */
async function checkCompose(image: string, style: string): Promise<void> {
  const compose = composeWith(image, style);
  try {
    for (const line of ['up --detach', 'run --rm -T init', 'down', 'up --wait']) {
      const { code, stdout, stderr } = await compose(line);
      if (code !== 0)
        expect.fail(`${line} ended with ${code}: ${stdout}${stderr}${(await compose('logs --tail=20')).stdout}`);
    }
    const read = await compose('exec -T kafka ottla consume orders --from-beginning --exit-at-end');
    expectOutput('ottla consume', read, 0, /^first$/m);
  } finally {
    await compose('down --volumes --timeout=0');
  }
}

async function checkRegistry(image: string): Promise<void> {
  const compose = composeWith(image, 'own', `--file=${root}deploy/compose.yaml`);
  const register = `fetch('http://ottla-1:9095/subjects/orders-value/versions', {
    method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ schema: '"string"' }),
  }).then((response) => response.text()).then(console.log)`;
  try {
    expectOutput('up', await compose('up --no-build --wait ottla-1 ottla-2 ottla-3'), 0);
    expectOutput('the registry', await compose('exec -T ottla-2 node -e', register), 0, /"id":1/);
  } finally {
    await compose('down --volumes --timeout=0');
  }
}

function composeWith(
  image: string,
  style: string,
  ...flags: readonly string[]
): (line: string, ...more: readonly string[]) => Promise<Finished> {
  const program = hasProgram('docker-compose') ? ['docker-compose'] : ['docker', 'compose'];
  const project = [
    `--project-name=ottla-${style}-${process.pid}`,
    ...flags,
    `--file=${root}test-e2e/deploy/image/${style}.yaml`,
  ];
  return (line, ...more) => runToEnd([...program, ...project, ...line.split(' '), ...more], { env: { IMAGE: image } });
}
