/** The scenarios of the KIPs about replication, and the kinds of divergence, with the real rules. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { BrokerId } from '@ottla/base';
import { expect, test } from 'vitest';
import { ModelledReplicas } from './modelled-replicas.ts';
import { act, perform } from './transcript.ts';

const folder = fileURLToPath(new URL('.', import.meta.url));

const transcripts = [
  ['FAULT-37', 'kip-101-stale-high-watermark'],
  ['FAULT-38', 'kip-101-hard-restart'],
  ['FAULT-39', 'divergence'],
  ['FAULT-39', 'kip-279-fast-fail-overs'],
  ['FAULT-42', 'kip-497-change-in-flight'],
  ['FAULT-43', 'shrinking-isr'],
  ['FAULT-44', 'kip-903-restart-before-join'],
  ['FAULT-46', 'kip-966-last-replica'],
  ['FAULT-49', 'power-loss-of-the-leader'],
  ['FAULT-51', 'kip-320-deposed-leader'],
] as const;

test.each(transcripts)('%s: %s happens as it is written', (_, name) => {
  const path = `${folder}${name}.txt`;
  const transcript = readFileSync(path, 'utf8');
  const happened = perform(transcript);
  const rewrites = process.env['OTTLA_REWRITE_TRANSCRIPTS'] === '1';
  if (rewrites) writeFileSync(path, happened);

  expect(happened).toBe(rewrites ? happened : transcript);
});

test('every transcript is listed here', () => {
  const files = readdirSync(folder).filter((name) => name.endsWith('.txt'));

  expect(files.sort()).toEqual(transcripts.map(([, name]) => `${name}.txt`).sort());
});

/** Broker 3 is added to the ISR while records are written. */
const joining = [
  ['fence', 3],
  ['write', 1, 'a'],
  ['fetch', 2],
  ['unfence', 3],
  ['fetch', 3],
  ['write', 1, 'b'],
  ['fetch', 2],
  ['fetch', 3],
  ['propose', 1],
  ['write', 1, 'c'],
  ['fetch', 2],
  ['decide', 1],
  ['fetch', 3],
  ['fetch', 2],
] as const;

test.each(joining.map((_, step) => step))(
  'FAULT-44: a replica that loses its log after step %i of its way into the ISR never leads without committed records',
  (step) => {
    const replicas = new ModelledReplicas(1, 'os');
    const take = (verb: string, id: number, text?: string): void => {
      act(replicas, verb, id as BrokerId, text === undefined ? [] : [text]);
      replicas.check();
    };
    for (const [at, [verb, id, text]] of joining.entries()) {
      take(verb, id, text);
      if (at !== step) continue;
      take('crash', 3, '0');
      take('restart', 3);
      take('unfence', 3);
    }
    for (const id of [1, 2]) take('fence', id);

    expect(replicas.committed.map(({ value }) => value)).toEqual(['a', 'b', 'c']);
    expect(replicas.state.leader === 3).toBe(replicas.state.isr.includes(3 as BrokerId));
  },
);
