/** Named listeners in the settings, as in Kafka's `server.properties`. */
import { describe, expect, it } from 'vitest';
import { resolveNodeSettings } from '../../src/index.ts';
import { interBrokerListener, peerHost } from '../../src/settings/client-listeners.ts';

function settingsOf(texts: Record<string, string>) {
  return resolveNodeSettings([{ name: 'test', texts: new Map(Object.entries(texts)) }]);
}

describe('the listeners for clients', () => {
  it('are one for each protocol without the settings', () => {
    const { listeners } = settingsOf({ host: 'h', 'advertised.host': 'me', 'advertised.port': '7', 'grpc.port': '5' });

    expect(listeners).toEqual({
      kafka: [
        { name: undefined, host: 'h', port: 9092, securityProtocol: 'PLAINTEXT', advertised: { host: 'me', port: 7 } },
      ],
      grpc: [
        {
          name: undefined,
          host: 'h',
          port: 5,
          securityProtocol: 'PLAINTEXT',
          advertised: { host: 'me', port: undefined },
        },
      ],
    });
  });

  it('have names, addresses to listen on, and advertised addresses', () => {
    const settings = settingsOf({
      host: '10.0.0.1',
      'advertised.host': 'pod-1',
      listeners: 'internal://:9092, External://[::]:9192',
      'advertised.listeners': 'EXTERNAL://broker.example:31092',
      'grpc.listeners': 'EXTERNAL://0.0.0.0:9193,INTERNAL://:9093',
      'inter.broker.listener.name': 'internal',
    });

    const { kafka, grpc } = settings.listeners;
    expect(kafka).toEqual([
      {
        name: { name: 'INTERNAL', isInterBroker: true },
        host: '10.0.0.1',
        port: 9092,
        securityProtocol: 'PLAINTEXT',
        advertised: { host: 'pod-1', port: undefined },
      },
      {
        name: { name: 'EXTERNAL', isInterBroker: false },
        host: '::',
        port: 9192,
        securityProtocol: 'PLAINTEXT',
        advertised: { host: 'broker.example', port: 31_092 },
      },
    ]);
    expect(interBrokerListener(grpc).port).toBe(9093);
    expect(peerHost(settings)).toBe('pod-1');
  });

  it('can have an advertised address without a list, under the name that Kafka gives to the only listener', () => {
    const settings = settingsOf({ 'advertised.listeners': 'PLAINTEXT://broker-1:9099' });

    expect(settings.listeners.kafka[0].advertised).toEqual({ host: 'broker-1', port: 9099 });
    expect(peerHost(settings)).toBe('broker-1');
  });

  it.each([
    [{ listeners: ':9092' }, /listeners has ":9092"; each item is <name>:\/\/<host>:<port>/],
    [{ listeners: 'A://h:0' }, /has "A:\/\/h:0"/],
    [{ listeners: 'A://:1,a://:2' }, /names A twice/],
    [
      { listeners: 'A://:1', 'advertised.listeners': 'B://h:1' },
      /advertised\.listeners has B, which is not in listeners/,
    ],
    [{ listeners: 'A://:1', 'advertised.listeners': 'A://0.0.0.0:1' }, /no host for A that clients can connect to/],
    [{ listeners: 'A://:1', 'inter.broker.listener.name': 'B' }, /is B, but the listeners are A, PLAINTEXT/],
    [{ listeners: [1, 2, 3, 4, 5, 6, 7].map((n) => `L${n}://:${n}`).join() }, /has 7 listeners, at most 6/],
    [
      {
        listeners: 'A://0.0.0.0:1',
        'metadata.nodes': '1@a:9094,2@b:9094',
        'node.id': '1',
        'cluster.id': 'c',
      },
      /the listener A listens on 0\.0\.0\.0, .* set advertised\.listeners/,
    ],
  ])('are refused with a reason: %j', (texts, reason) => {
    expect(() => settingsOf(texts)).toThrow(reason);
  });
});
