/** The connectors for MongoDB on a real replica set. */

import { isChosen, sized } from '../lib/settings.ts';
import { mongodbCases } from '../mongodb/cases.ts';
import { copyUnderCrashes } from '../mongodb/crashes.ts';
import { findMongodb, Mongodb } from '../mongodb/server.ts';

const documents = sized(3_000);

/** Returns the problems. */
export async function runMongodb(): Promise<string[]> {
  const program = await findMongodb();
  if ('missing' in program) {
    console.log(`SKIPPED mongodb: ${program.missing}`);
    return [];
  }
  const server = await Mongodb.started(program.found);
  try {
    const problems: string[] = [];
    const copy = {
      name: `${documents} documents are copied under crashes`,
      run: () => copyUnderCrashes(server, documents),
    };
    for (const { name, run } of [...mongodbCases(server), copy]) {
      if (!isChosen(name)) continue;
      const startMs = performance.now();
      await run().catch((error: unknown) =>
        problems.push(`${name}: ${String((error as Error).stack).slice(0, 2_000)}`),
      );
      console.log(`  ${name} (${(performance.now() - startMs).toFixed(0)} ms)`);
    }
    return problems;
  } finally {
    await server.close();
  }
}
