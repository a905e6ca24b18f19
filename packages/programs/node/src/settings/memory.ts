/** The memory limit of a node without the setting: the default, or less if the system grants less. */
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { settingValue } from '@ottla/base';
import { memoryBytesMax } from '@ottla/broker';
import { containerMemoryBytes } from '@ottla/platform-node';
import { grantedMemoryShare, heapMemoryFactor } from '../limits.ts';
import type { NodeSettings } from './node-settings.ts';

export interface GrantedMemory {
  /** The limit of the container (cgroup version 1 or 2) in bytes; 0 if there is none. */
  readonly containerBytes: number;
  readonly machineBytes: number;
  /** The limit of the heap of Node.js in bytes. */
  readonly heapBytes: number;
}

/** Reads the limits from the operating system. */
export function grantedMemory(): GrantedMemory {
  return {
    containerBytes: containerMemoryBytes(),
    machineBytes: totalmem(),
    heapBytes: getHeapStatistics().heap_size_limit,
  };
}

/** Returns the settings with `memory.max.bytes` lowered to the granted memory, unless a source sets it. */
export function withinGrantedMemory(settings: NodeSettings, granted: GrantedMemory): NodeSettings {
  const { name } = memoryBytesMax;
  const resolved = settings.resolved.values.get(name);
  if (resolved === undefined || resolved.source !== undefined) return settings;
  const value = Math.max(memoryBytesMax.min ?? 0, Math.min(memoryBytesMax.default, memoryFor(granted)));
  const values = new Map(settings.resolved.values).set(name, { ...resolved, value });
  return { ...settings, resolved: { ...settings.resolved, values } };
}

/** Whether the node has at least the default memory. */
export function hasDefaultMemory(settings: NodeSettings): boolean {
  const { resolved } = withinGrantedMemory(settings, grantedMemory());
  return settingValue(resolved, memoryBytesMax) >= memoryBytesMax.default;
}

/** The memory of the container, or else of the machine. */
export function systemBytesOf({ containerBytes, machineBytes }: GrantedMemory): number {
  return containerBytes > 0 ? Math.min(containerBytes, machineBytes) : machineBytes;
}

function memoryFor(granted: GrantedMemory): number {
  return Math.floor(Math.min(systemBytesOf(granted) * grantedMemoryShare, granted.heapBytes * heapMemoryFactor));
}
