/** Installs each file of a release as a user would, and sends a record through it. Each check throws if it fails. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { npm, tool } from '../run.mjs';
import { must } from './commands.mjs';
import { chartFile, imageFile, packageFile, packageNames } from './files.mjs';

const waitSecondsMax = 180;

const roundTrip = `
  import { startCluster } from './ottla/entry.mjs';
  import { connect, serdes } from './ottla-client/entry.mjs';
  const cluster = await startCluster({ brokers: 1, dataDir: 'data' });
  const client = await connect({ bootstrapServers: cluster.grpcBootstrap, env: {} });
  await (await client.producer()).send({ topic: 'orders', value: 'first' });
  const consumer = await client.consumer({ groupId: 'readers', autoOffsetReset: 'earliest', valueDeserializer: serdes.string });
  consumer.subscribe(['orders']);
  for await (const { value } of consumer) {
    console.log(value);
    break;
  }
  await client.close();
  await cluster.stop();`;

/** Each package has a project of its own, so that it cannot use a dependency of the other. */
export function checkPackages({ folder, scratch, version }) {
  for (const name of packageNames) {
    const cwd = join(scratch, name);
    mkdirSync(cwd);
    writeFileSync(join(cwd, 'package.json'), '{}');
    writeFileSync(join(cwd, 'entry.mjs'), `export * from '${name}';`);
    must([npm(), 'install', '--prefix', cwd, '--no-audit', join(folder, packageFile(name, version))], { cwd });
  }
  mustPrint(version, [join(scratch, 'ottla/node_modules/.bin/ottla'), '--version']);
  writeFileSync(join(scratch, 'round-trip.mjs'), roundTrip);
  mustPrint('first', ['timeout', '--foreground', `${waitSecondsMax}`, process.execPath, 'round-trip.mjs'], {
    cwd: scratch,
  });
}

export function checkImage({ folder, version, image }) {
  must(['docker', 'load', '--input', join(folder, imageFile)]);
  const container = must(['docker', 'run', '--detach', '--read-only', '--network=none', image]);
  const inside = ['docker', 'exec', '--interactive', container, 'timeout', `${waitSecondsMax}`];
  try {
    must([inside, 'sh', '-c', 'until /opt/ottla/bin/health; do sleep 1; done']);
    mustPrint(version, [inside, 'ottla', '--version']);
    must([inside, 'ottla', 'topic', 'create', 'orders']);
    must([inside, 'ottla', 'produce', 'orders'], { input: 'first\n' });
    mustPrint('first', [inside, 'ottla', 'consume', 'orders', '--from-beginning', '--exit-at-end']);
  } finally {
    must(['docker', 'rm', '--force', '--volumes', container]);
  }
}

/** The suite gets a cluster of its own, or the one in `OTTLA_E2E_KUBECONFIG`. It never uses the current context of the user. */
export function checkChart({ folder, scratch, version, image }) {
  const unpacked = join(scratch, 'unpacked');
  mkdirSync(unpacked);
  must(['tar', '-xzf', join(folder, chartFile(version)), '-C', unpacked]);
  const env = {
    OTTLA_E2E_STRICT: '1',
    OTTLA_E2E_IMAGE: image,
    OTTLA_E2E_CHART: join(unpacked, 'ottla'),
  };
  const withKubernetes = [process.execPath, '--import=tsx', 'test-e2e/deploy/kubernetes/cluster/main.ts'];
  must([withKubernetes, tool('vitest'), 'run', '--config', 'test-e2e/vitest.config.ts', 'kubernetes/helm-secure'], {
    env,
  });
}

function mustPrint(word, command, options) {
  const output = must(command, options);
  if (!output.split(/\s+/).includes(word))
    throw new Error(`${command.flat().join(' ')} printed "${output}", and not ${word}.`);
}
