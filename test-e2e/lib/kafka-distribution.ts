/** Apache Kafka from Maven Central, downloaded once with the Maven of this machine. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasProgram, root, runToEnd } from './processes.ts';
import type { Found } from './requirements.ts';

/** The compared version. */
export const kafkaVersion = '4.3.0';
const kafkaFolder = join(root, '.cache', 'apache-kafka', kafkaVersion);
const fetchTimeoutMs = 900_000;

interface Download {
  readonly folder: string;
  /** The file that is written when the download is complete. */
  readonly marker: string;
  /** Each `NAME` or `NAME:CLASSIFIER`. */
  readonly artifacts: readonly string[];
}

/** The class path of Kafka, or the reason why it is not available. */
export function findKafka(progress: (line: string) => void): Promise<Found<string>> {
  const artifacts = ['kafka_2.13', 'kafka-tools', 'connect-mirror'];
  return findJars({ folder: kafkaFolder, marker: 'complete-with-mirror', artifacts }, progress);
}

/** The class path of Kafka Streams with its test programs, or the reason why it is not available. */
export function findKafkaStreams(progress: (line: string) => void): Promise<Found<string>> {
  const artifacts = ['kafka-streams', 'kafka-streams:test', 'kafka-clients:test'];
  return findJars({ folder: join(kafkaFolder, 'streams'), marker: 'complete', artifacts }, progress);
}

async function findJars(
  { folder, marker, artifacts }: Download,
  progress: (line: string) => void,
): Promise<Found<string>> {
  const [jars, complete] = [join(folder, 'libs'), join(folder, marker)];
  if (!hasProgram('java')) return { missing: 'Apache Kafka needs Java 17 or newer: there is no java on the path' };
  const found = { found: join(jars, '*') };
  if (existsSync(complete)) return found;
  if (!hasProgram('mvn')) return { missing: 'Apache Kafka is fetched by Maven: there is no mvn on the path' };
  progress(`fetching Apache Kafka ${kafkaVersion} with mvn into .cache (once)`);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'pom.xml'), projectOf(artifacts));
  const command = ['mvn', '-q', '-B', '-f', join(folder, 'pom.xml'), 'dependency:copy-dependencies'];
  const { code, stdout, stderr } = await runToEnd([...command, `-DoutputDirectory=${jars}`], {
    timeoutMs: fetchTimeoutMs,
  });
  if (code !== 0)
    return { missing: `Maven could not fetch Apache Kafka: ${(stdout + stderr).trim().split('\n')[0] ?? ''}` };
  writeFileSync(complete, '');
  return found;
}

function projectOf(artifacts: readonly string[]): string {
  const dependencies = artifacts.map((artifact) => {
    const [name = '', classifier] = artifact.split(':');
    const kind = classifier === undefined ? '' : `<classifier>${classifier}</classifier>`;
    return `<dependency><groupId>org.apache.kafka</groupId><artifactId>${name}</artifactId><version>${kafkaVersion}</version>${kind}</dependency>`;
  });
  return `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>ottla</groupId><artifactId>kafka</artifactId><version>1</version>
  <dependencies>${dependencies.join('')}</dependencies>
</project>
`;
}
