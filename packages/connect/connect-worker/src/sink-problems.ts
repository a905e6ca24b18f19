/** Tells a command, from the keys of workers and of `ottla connect run`, why a sink does not write. */
import { jsonOf } from '@ottla/coordination';
import type { StoredConnector } from './cluster/store.ts';
import { keyPathOf, keysBelow } from './keys.ts';
import type { Runtime } from './runtime.ts';
import type { TaskStatus } from './tasks/supervisor.ts';

export interface SinkProblem {
  /** `halted`: stopped or paused by a user. `topic`: this topic is the cause. `other`: the cause is another one, or is not known. */
  readonly kind: 'halted' | 'topic' | 'other';
  /** Whole sentences. */
  readonly message: string;
}

/** Undefined if nothing is known that keeps the sink from writing this topic. */
export async function problemOfSink(
  { coordination, group }: Runtime,
  sink: string,
  topic: string,
): Promise<SinkProblem | undefined> {
  const config = (await keysBelow(coordination, keyPathOf(group, 'configs', sink))).get('');
  const state = config === undefined ? 'RUNNING' : (jsonOf(config) as StoredConnector).state;
  if (state !== 'RUNNING')
    return { kind: 'halted', message: `${sink} is ${state.toLowerCase()}; "ottla connect resume" starts it.` };
  const tasks: TaskStatus[] = [];
  for (const folder of ['tasks', 'runs'])
    for (const key of (await keysBelow(coordination, keyPathOf(group, folder, sink, ''))).values())
      tasks.push(jsonOf(key) as TaskStatus);
  const failed = tasks.filter(({ trace }) => trace !== undefined);
  const own = failed.find(({ failedTopic }) => failedTopic === topic);
  const trace = (own ?? failed[0])?.trace;
  if (trace !== undefined) return { kind: own === undefined ? 'other' : 'topic', message: `${sink} fails: ${trace}` };
  const warning = tasks.flatMap(({ waiting = [] }) => waiting).find((one) => one.topic === topic);
  return warning && { kind: 'topic', message: warning.message };
}
