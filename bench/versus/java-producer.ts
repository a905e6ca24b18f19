/** Kafka's `ProducerPerformance` with its defaults. */
import type { Candidate } from './candidate.ts';
import type { Input } from './inputs.ts';
import type { JavaClient } from './java-client.ts';

interface Parties {
  readonly java: JavaClient;
  readonly input: Pick<Input, 'records' | 'recordBytes'>;
  readonly to: Candidate;
}

/** Returns the seconds that the tool reports, which lack its start. Throws if its count is wrong. */
export async function produceWithJava(
  { java, input, to }: Parties,
  topic: string,
  recordsPerSecond = -1,
): Promise<number> {
  java.order(
    `produce --bootstrap-server ${to.bootstrap} --topic ${topic} --num-records ${input.records} --record-size ${input.recordBytes} --throughput ${recordsPerSecond}`,
  );
  const lines: string[] = [];
  for (let line = await java.nextLine(); line !== 'done'; line = await java.nextLine()) lines.push(line);
  const [, sent, rate] = /^(\d+) records sent, ([\d.]+) records\/sec.*99\.9th\.$/m.exec(lines.join('\n')) ?? [];
  if (Number(sent) === input.records) return input.records / Number(rate);
  throw new Error(
    `the Java producer has not sent ${input.records} records to ${to.name}: ${lines.slice(-5).join('\n')}`,
  );
}
