/** Reads and writes keys through any node, one call after another, and records each call. */
import { type KeyState, keyAt, listKeys, type Transact } from '@ottla/metadata-core';
import type { SeededRandomness } from '@ottla/testing';
import type {
  CallCondition,
  CallOperation,
  KeyView,
  ReadCall,
  TransactCall,
} from '../checkers/linearizability/key-call.ts';
import type { OpenCall } from '../checkers/linearizability/recorder.ts';
import { anyNode, type Client, type ServingNode, submitted } from './client-context.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder();
export const keysPrefix = '/lin/';

export async function keyClient(client: Client): Promise<void> {
  const { chance } = client;
  const seen = new Map<string, KeyView | null>();
  for (let count = 0; !client.isOver(); count += 1) {
    await client.pause(chance.below(client.swarm.thinkMs * 2));
    const node = anyNode(client);
    if (node === undefined) continue;
    const group = chance.below(client.swarm.groups);
    const path = `${keysPrefix}${group}/${chance.below(3)}`;
    const choice = chance.below(10);
    if (choice < 3) await read(client, node, { kind: 'get', path, stale: chance.chance(0.3) }, seen);
    else if (choice === 3)
      await read(client, node, { kind: 'list', prefix: `${keysPrefix}${group}/`, stale: chance.chance(0.2) }, seen);
    else
      await transact(client, node, drawTransact(chance, { name: `${client.name}.${count}`, path, group, seen }), seen);
  }
}

interface Draw {
  readonly name: string;
  readonly path: string;
  readonly group: number;
  readonly seen: ReadonlyMap<string, KeyView | null>;
}

function drawTransact(chance: SeededRandomness, { name, path, group, seen }: Draw): TransactCall {
  const other = `${keysPrefix}${group}/${chance.below(3)}`;
  const put = (at: string): CallOperation => ({ kind: 'put', path: at, value: `${name} ${at.slice(-1)}` });
  const choice = chance.below(10);
  if (choice < 3) return { kind: 'transact', conditions: [], operations: [put(path)], otherwise: [] };
  if (choice < 4) return { kind: 'transact', conditions: [], operations: [{ kind: 'delete', path }], otherwise: [] };
  const conditions = [conditionOn(path, seen.get(path) ?? null, chance)];
  const otherwise: CallOperation[] = chance.chance(0.5) ? [{ kind: 'get', path }] : [];
  if (choice < 8 || other === path) return { kind: 'transact', conditions, operations: [put(path)], otherwise };
  return {
    kind: 'transact',
    conditions: [...conditions, conditionOn(other, seen.get(other) ?? null, chance)],
    operations: [put(path), chance.chance(0.3) ? { kind: 'delete', path: other } : put(other)],
    otherwise,
  };
}

/** The condition that the key has not changed since this client saw it. */
function conditionOn(path: string, view: KeyView | null, chance: SeededRandomness): CallCondition {
  const of = chance.pick(['version', 'modRevision', 'modRevision'] as const);
  return { path, of, is: 'equal', number: view?.[of] ?? 0 };
}

async function read(
  client: Client,
  { access, ended }: ServingNode,
  request: ReadCall,
  seen: Map<string, KeyView | null>,
): Promise<void> {
  const call = client.recorder.call(client.name, request);
  const isNew = request.stale || (await Promise.race([access.caughtUp(), ended.then(() => false)]));
  if (!isNew) {
    call.refused();
    return;
  }
  const image = access.image();
  const { revision } = image.coordination;
  if (request.kind === 'get') {
    const key = viewOf(keyAt(image, request.path));
    if (!request.stale) seen.set(request.path, key);
    call.responded({ kind: 'get', revision, key });
  } else {
    const { keys } = listKeys(image, { prefix: request.prefix, after: undefined, limit: 1_000 });
    call.responded({ kind: 'list', revision, keys: keys.map((key) => ({ ...someView(key), path: key.path })) });
  }
  if (!request.stale) client.served(client.name);
}

async function transact(
  client: Client,
  node: ServingNode,
  request: TransactCall,
  seen: Map<string, KeyView | null>,
): Promise<void> {
  const call: OpenCall = client.recorder.call(client.name, request);
  const result = await submitted(node, commandOf(request));
  if (result?.kind !== 'committed') {
    if (result?.kind === 'refused') call.refused();
    else call.unknown();
    return;
  }
  const { held, revision, results, outcome } = result.reply;
  if (outcome.code !== 0) {
    call.refused();
    return;
  }
  for (const { path, key } of results) seen.set(path, viewOf(key));
  call.responded({ kind: 'transact', held, revision, before: results.map(({ previous }) => viewOf(previous)) });
  client.served(client.name);
}

function commandOf({ conditions, operations, otherwise }: TransactCall): Transact {
  return {
    kind: 'transact',
    conditions: conditions.map((condition) =>
      condition.of === 'value'
        ? { kind: 'value', path: condition.path, is: condition.is, value: encoder.encode(condition.value) }
        : { ...condition, kind: 'number' },
    ),
    operations: operations.map(operationOf),
    otherwise: otherwise.map(operationOf),
  };
}

function operationOf(operation: CallOperation): Transact['operations'][number] {
  if (operation.kind !== 'put') return operation;
  const { path, value } = operation;
  return { kind: 'put', path, sequential: false, value: encoder.encode(value), session: undefined };
}

function viewOf(key: KeyState | undefined): KeyView | null {
  return key === undefined ? null : someView(key);
}

function someView({ value, version, createRevision, modRevision }: KeyState): KeyView {
  return { value: decoder.decode(value), version, createRevision, modRevision };
}
