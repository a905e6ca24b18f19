/** Apache Kafka and the engines that use it, from Maven Central, downloaded once with the Maven of this machine. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { hasProgram, root, runToEnd } from '../processes.ts';
import type { Found } from '../requirements.ts';

/** The version that the suites and the benchmarks compare. */
export const kafkaVersion = '4.4.0';
const kafkaFolder = join(root, '.cache', 'apache-kafka', kafkaVersion);
/** The latest connector is built for Flink 2.2. */
const flinkVersion = '2.2.0';
const flinkConnectorVersion = '5.0.0-2.2';
const avroVersion = '1.12.2';
export const debeziumVersion = '3.8.0.Final';
const icebergVersion = '1.12.0';
const logger = 'org.slf4j:slf4j-simple:1.7.36';
const fetchTimeoutMs = 900_000;

interface Download {
  readonly name: string;
  readonly folder: string;
  /** Each `GROUP:NAME:VERSION` or `GROUP:NAME:VERSION:CLASSIFIER`. */
  readonly artifacts: readonly string[];
}

/** The class path of Kafka, or the reason why it is not available. An older version has only the server. */
export function findKafka(progress: (line: string) => void, version: string = kafkaVersion): Promise<Found<string>> {
  const names = version === kafkaVersion ? ['kafka_2.13', 'kafka-tools'] : ['kafka_2.13'];
  const artifacts = names.map((name) => `org.apache.kafka:${name}:${version}`);
  const folder = join(root, '.cache', 'apache-kafka', version);
  return findJars({ name: 'Apache Kafka', folder, artifacts }, progress);
}

/** The class path of MirrorMaker 2, or the reason why it is not available. */
export function findMirrorMaker(progress: (line: string) => void): Promise<Found<string>> {
  const artifacts = ['connect-mirror', 'connect-runtime'].map(ofKafka);
  const folder = join(kafkaFolder, 'mirror');
  return findJars({ name: 'MirrorMaker', folder, artifacts }, progress);
}

/** The class path of Kafka Streams with its test programs, or the reason why it is not available. */
export function findKafkaStreams(progress: (line: string) => void): Promise<Found<string>> {
  const artifacts = [
    ofKafka('kafka-streams'),
    `${ofKafka('kafka-streams')}:test`,
    `${ofKafka('kafka-streams')}:test-fixtures`,
    `${ofKafka('kafka-clients')}:test`,
    `${ofKafka('kafka-clients')}:test-fixtures`,
    ofKafka('kafka-streams-test-utils'),
  ];
  const folder = join(kafkaFolder, 'streams');
  return findJars({ name: 'Kafka Streams', folder, artifacts }, progress);
}

/** The class path of Kafka Connect with its file connectors and a logger, or the reason why it is not available. */
export function findKafkaConnect(
  progress: (line: string) => void,
  version: string = kafkaVersion,
): Promise<Found<string>> {
  const artifacts = [...['runtime', 'file'].map((name) => `org.apache.kafka:connect-${name}:${version}`), logger];
  const folder = join(root, '.cache', 'apache-kafka', version, 'connect');
  return findJars({ name: 'Kafka Connect', folder, artifacts }, progress);
}

/** The class path of Kafka Connect with Debezium for PostgreSQL and MariaDB, or the reason why it is not available. */
export function findDebezium(progress: (line: string) => void): Promise<Found<string>> {
  // Maven prefers these versions of Kafka's jars to those that Debezium names.
  const kafka = ['connect-runtime', 'connect-api', 'connect-json', 'connect-transforms', 'kafka-clients'].map(ofKafka);
  const connectors = ['postgres', 'mariadb'].map((name) => `io.debezium:debezium-connector-${name}:${debeziumVersion}`);
  const folder = join(kafkaFolder, `debezium-${debeziumVersion}`);
  const artifacts = [...kafka, logger, ...connectors];
  return findJars({ name: 'Debezium', folder, artifacts }, progress);
}

/** The class path of Flink with its Kafka connector and a logger, or the reason why it is not available. */
export function findFlink(progress: (line: string) => void): Promise<Found<string>> {
  const parts = ['flink-clients', 'flink-streaming-java', 'flink-connector-base'];
  const artifacts = [
    ...parts.map((name) => `org.apache.flink:${name}:${flinkVersion}`),
    `org.apache.flink:flink-connector-kafka:${flinkConnectorVersion}`,
    logger,
  ];
  const folder = join(root, '.cache', 'apache-flink', `${flinkVersion}_${flinkConnectorVersion}`);
  return findJars({ name: 'Apache Flink', folder, artifacts }, progress);
}

/** Apache Iceberg's sink with its file formats, Hadoop's client, and a driver for the catalog, as in docs/guides/iceberg.md. */
export const icebergArtifacts: readonly string[] = [
  ...['kafka-connect', 'parquet', 'orc'].map((name) => `org.apache.iceberg:iceberg-${name}:${icebergVersion}`),
  ...['api', 'runtime'].map((name) => `org.apache.hadoop:hadoop-client-${name}:3.5.0`),
  'org.xerial:sqlite-jdbc:3.53.4.0',
];

/** The class path of that plug-in, or the reason why it is not available. */
export function findIcebergSink(progress: (line: string) => void): Promise<Found<string>> {
  const folder = join(root, '.cache', 'apache-iceberg', icebergVersion);
  return findJars({ name: 'Apache Iceberg', folder, artifacts: icebergArtifacts }, progress);
}

/** The class path of Kafka's converters and transforms with Debezium for MongoDB, or the reason why it is not available. */
export function findConnectPlugins(progress: (line: string) => void): Promise<Found<string>> {
  const kafka = ['connect-api', 'connect-json', 'connect-transforms', 'kafka-clients'].map(ofKafka);
  // Our connector writes the text of this version. Debezium 3.8 writes the same number 1.0E21 as 1.0E+21.
  const artifacts = [...kafka, 'io.debezium:debezium-connector-mongodb:3.6.1.Final', 'org.slf4j:slf4j-nop:1.7.36'];
  const folder = join(kafkaFolder, 'connect-plugins');
  return findJars({ name: 'Connect plug-ins', folder, artifacts }, progress);
}

/** The class path of Apache Avro, or the reason why it is not available. */
export function findAvro(progress: (line: string) => void): Promise<Found<string>> {
  const folder = join(root, '.cache', 'apache-avro', avroVersion);
  const artifacts = [`org.apache.avro:avro:${avroVersion}`];
  return findJars({ name: 'Apache Avro', folder, artifacts }, progress);
}

/** The class path of the Kafka module of Testcontainers, or the reason why it is not available. */
export function findTestcontainers(progress: (line: string) => void): Promise<Found<string>> {
  const folder = join(root, '.cache', 'testcontainers', 'java');
  const artifacts = ['org.testcontainers:testcontainers-kafka:2.0.5', logger];
  return findJars({ name: 'Testcontainers', folder, artifacts }, progress);
}

function ofKafka(name: string): string {
  return `org.apache.kafka:${name}:${kafkaVersion}`;
}

/** Downloads the jars at the first use, and after a change of the list. */
async function findJars(
  { name, folder, artifacts }: Download,
  progress: (line: string) => void,
): Promise<Found<string>> {
  const [jars, complete] = [join(folder, 'libs'), join(folder, 'complete')];
  const project = projectOf(artifacts);
  if (!hasProgram('java')) return { missing: `${name} needs Java 25 or newer: there is no java on the path` };
  const found = { found: join(jars, '*') };
  if (existsSync(complete) && readFileSync(complete, 'utf8') === project) return found;
  if (!hasProgram('mvn')) return { missing: `${name} is fetched by Maven: there is no mvn on the path` };
  progress(`fetching ${name} with mvn into .cache (once)`);
  rmSync(jars, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'pom.xml'), project);
  const command = ['mvn', '-q', '-B', '-f', join(folder, 'pom.xml'), 'dependency:copy-dependencies'];
  const { code, stdout, stderr } = await runToEnd([...command, `-DoutputDirectory=${jars}`], {
    timeoutMs: fetchTimeoutMs,
  });
  if (code !== 0) return { missing: `Maven could not fetch ${name}: ${(stdout + stderr).trim().split('\n')[0] ?? ''}` };
  writeFileSync(complete, project);
  return found;
}

function projectOf(artifacts: readonly string[]): string {
  const dependencies = artifacts.map((artifact) => {
    const [group = '', name = '', version = '', classifier] = artifact.split(':');
    const kind = classifier === undefined ? '' : `<classifier>${classifier}</classifier>`;
    return `<dependency><groupId>${group}</groupId><artifactId>${name}</artifactId><version>${version}</version>${kind}</dependency>`;
  });
  return `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>ottla</groupId><artifactId>kafka</artifactId><version>1</version>
  <dependencies>${dependencies.join('')}</dependencies>
</project>
`;
}
