/** The Kafka modules of Testcontainers, each installed once into `.cache`. */
import { root } from '../../support/processes.ts';
import { lightJava } from '../../support/programs/java.ts';
import { findTestcontainers } from '../../support/programs/kafka-distribution.ts';
import { installed } from '../../support/programs/npm-packages.ts';
import { pythonWith } from '../../support/python-environment.ts';
import { type Found, findGoClients } from '../../support/requirements.ts';

const sources = `${root}test-e2e/deploy/image`;

/** For each language, the command that takes the image and a script. */
export const modules: Readonly<Record<string, () => Promise<Found<readonly string[]>>>> = {
  node: async () => {
    const { folder } = await installed('e2e-testcontainers', { '@testcontainers/kafka': '12.2.0' });
    return { found: ['env', `NODE_PATH=${folder}/node_modules`, process.execPath, `${sources}/module.cjs`] };
  },
  python: async () => {
    // Its Kafka module imports `packaging`, but does not declare it.
    const python = await pythonWith('e2e-testcontainers-python', ['testcontainers==4.16.0', 'packaging']);
    return 'missing' in python ? python : { found: [python.found, `${sources}/module.py`] };
  },
  java: async () => {
    const jars = await findTestcontainers(console.log);
    // Its checks of the engine would pull an image.
    const java = ['env', 'TESTCONTAINERS_CHECKS_DISABLE=true', ...lightJava];
    return 'missing' in jars ? jars : { found: [...java, '-cp', jars.found, `${sources}/KafkaModule.java`] };
  },
  go: async () => {
    const program = await findGoClients('deploy/image');
    return 'missing' in program ? program : { found: [program.found] };
  },
};
