import { brokerSettings } from '@ottla/broker';
import { expect, test } from 'vitest';
import { grantedMemory, withinGrantedMemory } from '../../src/settings/memory.ts';
import { resolveNodeSettings } from '../../src/settings/resolve.ts';

const mebibyte = 1024 * 1024;
const roomy = { containerBytes: 0, machineBytes: 64_000 * mebibyte, heapBytes: 4_000 * mebibyte };

function budget(granted: Partial<typeof roomy>, texts: Readonly<Record<string, string>> = {}): number {
  const settings = resolveNodeSettings([{ name: 'test', texts: new Map(Object.entries(texts)) }]);
  const { resolved } = withinGrantedMemory(settings, { ...roomy, ...granted });
  return Number(resolved.values.get('memory.max.bytes')?.value) / mebibyte;
}

test.each([
  ['a roomy machine', {}, 512],
  ['a container without a limit', { containerBytes: 2 ** 64 }, 512],
  ['a container of 400 MiB', { containerBytes: 400 * mebibyte }, 300],
  ['a machine of 500 MiB', { machineBytes: 500 * mebibyte }, 375],
  ['a heap of 128 MiB', { heapBytes: 128 * mebibyte }, 256],
  ['a container that is too small for any node', { containerBytes: 10 * mebibyte }, 64],
])('on %s a node uses a share of the available memory', (_, granted, mebibytes) => {
  expect(budget(granted)).toBe(mebibytes);
});

test('the setting has priority over the memory limits of the system', () => {
  expect(budget({ containerBytes: 400 * mebibyte }, { 'memory.max.bytes': '1GiB' })).toBe(1024);
});

test('the other shares leave memory for the windows of uploads, and queued.max.request.bytes has priority over its share', () => {
  const shares = (texts: Readonly<Record<string, string>>) =>
    brokerSettings(resolveNodeSettings([{ name: 'test', texts: new Map(Object.entries(texts)) }]).resolved).memory;

  const { parkedRequests, uploadWindowBytes, ...parts } = shares({});
  const sum = Object.values(parts).reduce((total, bytes) => total + bytes, parkedRequests * 2048);

  expect(sum).toBeLessThanOrEqual(464 * mebibyte);
  expect(sum + uploadWindowBytes).toBeLessThanOrEqual(512 * mebibyte);
  expect(shares({ 'queued.max.request.bytes': '7MiB' })).toEqual({ ...shares({}), requestBytes: 7 * mebibyte });
  expect(shares({ 'memory.max.bytes': '1GiB' }).responseBytes).toBe(2 * parts.responseBytes);
});

test('the system returns its memory limits', () => {
  expect(grantedMemory().machineBytes).toBeGreaterThan(0);
  expect(grantedMemory().heapBytes).toBeGreaterThan(0);
  expect(grantedMemory().containerBytes).toBeGreaterThanOrEqual(0);
});
