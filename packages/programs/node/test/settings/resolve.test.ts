import { describe, expect, it } from 'vitest';
import { NodeError } from '../../src/node-error.ts';
import { environmentNameOf, flagOf, nodeSettings } from '../../src/settings/node-settings.ts';
import { allSettings, resolveNodeSettings } from '../../src/settings/resolve.ts';
import { environmentSource, fileSource } from '../../src/settings/sources.ts';

const source = (name: string, texts: Record<string, string>) => ({ name, texts: new Map(Object.entries(texts)) });

describe('settings of a node', () => {
  it('have the priority flags, environment, file, default', () => {
    const settings = resolveNodeSettings([
      source('command line', { 'kafka.port': '1111' }),
      source('environment', { 'kafka.port': '2222', 'grpc.port': '3333' }),
      source('file', { 'grpc.port': '4444', 'http.port': '5555' }),
    ]);

    expect([settings.kafkaPort, settings.grpcPort, settings.httpPort, settings.peerPort]).toEqual([
      1111, 3333, 5555, 9094,
    ]);
  });

  it('report all problems together, each with the setting, the value and the bound', () => {
    const start = () =>
      resolveNodeSettings([
        source('command line', { 'kafka.port': '70000', nonsense: '1' }),
        source('environment', { roles: 'boss', 'log.retention.ms': 'long' }),
      ]);

    expect(start).toThrow(NodeError);
    expect(start).toThrow(/4 settings are wrong/);
    expect(start).toThrow(/kafka\.port is set to "70000", but it must be from 0 to 65535/);
    expect(start).toThrow(/no setting "nonsense"/);
    expect(start).toThrow(/roles is set to "boss"/);
    expect(start).toThrow(/log\.retention\.ms is set to "long"/);
  });

  it.each([
    ['data.dir', 'write . for the current directory'],
    ['host', 'write 0.0.0.0 for all addresses'],
  ])('refuse an empty %s', (name, advice) => {
    expect(() => resolveNodeSettings([source('environment', { [name]: ' ' })])).toThrow(advice);
  });

  it.each<[Record<string, string>, RegExp]>([
    [{}, /roles is set to "broker".*name them in metadata\.nodes/],
    [
      { 'metadata.nodes': '1@a:9094', 'node.id': '4' },
      /joins a cluster: set node\.id to an unused id, and cluster\.id/,
    ],
    [
      { 'metadata.nodes': '1@a:9094', 'node.id': '1', 'cluster.id': 'c' },
      /has node 1 as an initial voter: add metadata/,
    ],
  ])('refuse the role broker alone if the node cannot get the metadata from others: %j', (texts, problem) => {
    expect(() => resolveNodeSettings([source('command line', { roles: 'broker', ...texts })])).toThrow(problem);
  });

  const cluster = (texts: Record<string, string>) =>
    resolveNodeSettings([
      source('command line', {
        'metadata.nodes': '1@a:9094, 2@[::1]:9094',
        'cluster.id': 'c',
        'node.id': '1',
        ...texts,
      }),
    ]);

  it('have the initial voters of a cluster, with ids and peer addresses', () => {
    expect([...cluster({}).initialVoters]).toEqual([
      [1, 'a:9094'],
      [2, '[::1]:9094'],
    ]);
    expect(cluster({ roles: 'metadata' }).roles).toEqual(['metadata']);
    expect(resolveNodeSettings([]).initialVoters.size).toBe(0);
  });

  it('can have the names of Kafka, also in the environment', () => {
    const environment = { OTTLA_CONTROLLER_QUORUM_VOTERS: '1@a:9094', OTTLA_CLUSTER_ID: 'c', OTTLA_NODE_ID: '1' };
    const { source: variables, unknown } = environmentSource(environment, allSettings);

    expect([...resolveNodeSettings([variables]).initialVoters]).toEqual([[1, 'a:9094']]);
    expect(unknown).toEqual([]);
  });

  it.each([
    ['1@a', /has "1@a".*<node id>@<host>:<peer port>/],
    ['x@a:1', /has "x@a:1"/],
    ['1@a:0', /has "1@a:0"/],
    ['9999999999@a:1', /has "9999999999@a:1"/],
    ['1@a:1,1@b:1', /names node 1 twice/],
    ['1@a:1,2@a:1', /has the address a:1 twice/],
  ])('refuse invalid initial voters: %s', (text, problem) => {
    expect(() => cluster({ 'metadata.nodes': text })).toThrow(problem);
  });

  it('refuse a cluster without an id, and a member without a node id or an address', () => {
    expect(() => cluster({ 'cluster.id': '' })).toThrow(/set the same cluster\.id on all of them/);
    expect(() => cluster({ 'node.id': '-1' })).toThrow(/set node\.id/);
    expect(() => cluster({ 'node.id': '3', 'peer.port': '0' })).toThrow(/peer\.port is 0, but node 3 joins/);
    expect(() => cluster({ 'peer.port': '0' })).toThrow(/node 1 is at a:9094: set.* with --peer-port 9094/);
    const many = Array.from({ length: 16 }, (_, id) => `${id}@a${id}:9094`).join();
    expect(() => cluster({ 'metadata.nodes': many })).toThrow(/names 16 initial voters, at most 15/);
    expect(() => cluster({ 'node.id': '3', host: '0.0.0.0' })).toThrow(/set advertised\.host/);
    expect(cluster({ 'node.id': '3', host: '0.0.0.0', 'advertised.host': 'me' }).nodeId).toBe(3);
  });

  it('have unique names, flags and variables', () => {
    const names = allSettings.map(({ name }) => name);
    const variables = names.map(environmentNameOf);

    expect(new Set(names).size).toBe(names.length);
    expect(new Set(variables).size).toBe(variables.length);
    expect(flagOf(nodeSettings.kafkaPort.name)).toBe('--kafka-port');
    expect(environmentNameOf(nodeSettings.kafkaPort.name)).toBe('OTTLA_KAFKA_PORT');
  });
});

describe('the environment', () => {
  it('sets settings by their variables, and reports unknown ones', () => {
    const { source: found, unknown } = environmentSource(
      { OTTLA_KAFKA_PORT: '1', OTTLA_TYPO: '2', OTTLA_CONFIG: 'x', PATH: '/bin' },
      allSettings,
    );

    expect([...found.texts]).toEqual([['kafka.port', '1']]);
    expect(unknown).toEqual(['OTTLA_TYPO']);
  });
});

describe('a settings file', () => {
  it('may be flat or nested, with lists', async () => {
    const read = await fileSource(
      'o.yaml',
      'kafka.port: 1\nlog:\n  retention:\n    ms: 60000\nroles: [metadata, broker]\n',
    );

    expect('texts' in read && Object.fromEntries(read.texts)).toEqual({
      'kafka.port': '1',
      'log.retention.ms': '60000',
      roles: 'metadata,broker',
    });
  });

  it('keeps texts unchanged, and reads numbers as YAML does', async () => {
    const read = await fileSource(
      'o.yaml',
      'cluster: { id: 007 }\nbroker.rack: 1.10\nhost: ~\nroles: [metadata, 1.0]\nkafka.port: 0x2384\ngrpc.port: 1.0\nlog.retention.ms: 9223372036854775807\nlog.level: INFO\n',
    );

    expect('texts' in read && Object.fromEntries(read.texts)).toEqual({
      'cluster.id': '007',
      'broker.rack': '1.10',
      roles: 'metadata,1.0',
      'kafka.port': '9092',
      'grpc.port': '1',
      'log.retention.ms': '9223372036854775807',
      'log.level': 'INFO',
    });
  });

  it.each([
    ['UTF-16 without a mark', Buffer.from('data.dir: /tmp/a\n', 'utf16le')],
    ['Windows-1252', Buffer.from('data.dir: /tmp/ä\n', 'latin1')],
  ])('in another encoding is refused: %s', async (_encoding, bytes) => {
    const read = await fileSource('o.yaml', bytes);

    expect('sentence' in read && read.sentence).toContain('is not UTF-8 text');
  });

  it.each(['utf8', 'utf16le'] as const)('in %s may have a byte-order mark', async (encoding) => {
    const read = await fileSource('o.yaml', Buffer.from('\ufeffdata.dir: /tmp/ä\r\n', encoding));

    expect('texts' in read && [...read.texts]).toEqual([['data.dir', '/tmp/ä']]);
  });

  it.each(['\r', '\r\n', '\n'])('may have the line ending %j, also after a comment', async (end) => {
    const lines = ['# the first node', 'kafka.port: 1 # a port', 'cluster:', '  id: a', ''];

    const read = await fileSource('o.yaml', Buffer.from(lines.join(end)));

    expect('texts' in read && Object.fromEntries(read.texts)).toEqual({ 'kafka.port': '1', 'cluster.id': 'a' });
  });

  it('that is not YAML is refused with its path', async () => {
    const read = await fileSource('o.yaml', 'a: [1');

    expect('sentence' in read && read.sentence).toContain('o.yaml is not YAML');
  });
});

it('may have the variables of Kubernetes services named ottla and ottla-kafka, which are ignored', () => {
  const environment = {
    OTTLA_KAFKA_PORT: 'tcp://10.0.0.1:9092',
    OTTLA_PORT: 'tcp://10.0.0.2:80',
    OTTLA_GRPC_PORT: '9093',
  };

  const { source, unknown } = environmentSource(environment, allSettings);

  expect([[...source.texts], unknown]).toEqual([[['grpc.port', '9093']], []]);
});
