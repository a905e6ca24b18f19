/** Tells a command, from the keys of workers and of `ottla connect run`, why a sink does not write. */
import { jsonOf } from '@ottla/coordination';
import type { StoredConnector } from './cluster/store.ts';
import { keyPathOf, keysBelow } from './keys.ts';
import type { Runtime } from './runtime.ts';
import type { TaskStatus } from './tasks/supervisor.ts';

export interface SinkProblem {
  /** `halted`: stopped or paused by a user. `topic`: this topic is the cause. `other`: the failure does not name this topic. */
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
  const traces = tasks.flatMap(({ trace }) => trace ?? []);
  const own = traces.find((trace) => trace.split(/\.?(?:[^\w.-]|$)/).includes(topic));
  const trace = own ?? traces[0];
  if (trace !== undefined) return { kind: own === undefined ? 'other' : 'topic', message: `${sink} fails: ${trace}` };
  const message = tasks
    .flatMap(({ warnings = [] }) => warnings)
    .find((warning) => warning.startsWith(`The records of ${topic} wait`));
  return message === undefined ? undefined : { kind: 'topic', message };
}
