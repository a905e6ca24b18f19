/** The connectors for MongoDB on a real replica set. */
import { mongodbCases } from '../mongodb/cases.ts';
import { copyUnderCrashes } from '../mongodb/crashes.ts';
import { findMongodb, Mongodb } from '../mongodb/server.ts';

const documents = Number(process.env['OTTLA_E2E_MONGODB_DOCUMENTS'] ?? 3_000);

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
