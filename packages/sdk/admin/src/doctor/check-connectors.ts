/** The failures and warnings of connectors, from the keys that Connect keeps below `/connect/GROUP/`. */
import { counted } from '@ottla/base';
import { type Coordination, jsonOf, type Key } from '@ottla/coordination';
import { type Finding, fine, warning } from './finding.ts';

type Fields = Readonly<Record<string, unknown>>;

const check = 'connectors';

export async function checkConnectors(coordination: Pick<Coordination, 'list'>): Promise<Finding[]> {
  const keys = new Map<string, Fields>();
  for await (const key of coordination.list('/connect/')) keys.set(key.path, fieldsOf(key));
  const findings: Finding[] = [];
  let tasks = 0;
  for (const [path, fields] of keys) {
    const [, , group = '', folder, name = '', task = ''] = path.split('/');
    const subject = `${group}/${name.replace(/%25|%2F/g, decodeURIComponent)}, task ${task}`;
    if (folder === 'tasks') tasks += 1;
    if (folder === 'tasks' || folder === 'runs') findings.push(...findingsOf(subject, fields));
    if (folder !== 'starts' || keys.has(`/connect/${group}/tasks/${name}/${task}`)) continue;
    // Between two starts of a crash loop, no worker is there to report it.
    const config = keys.get(`/connect/${group}/configs/${name}`);
    if (config?.['state'] !== 'RUNNING' || Number(task) >= Number(config['taskCount'])) continue;
    const found = `${subject} has no worker; its worker has ended abruptly ${counted(Number(fields['crashes']) + 1, 'time')}`;
    const remedy = 'start a worker; if the last one ran out of memory, give it more, or lower --memory-budget';
    findings.push(warning(check, found, remedy));
  }
  return findings.length > 0 || tasks === 0
    ? findings
    : [fine(check, undefined, `${counted(tasks, 'task')} without a warning`)];
}

/** Each message contains its own remedy. The level is only `warning`, because scripts treat a `problem` as a fault of the cluster. */
function findingsOf(subject: string, { state, trace, warnings }: Fields): Finding[] {
  const finding = (verb: string, message: unknown): Finding => ({
    level: 'warning',
    check,
    node: undefined,
    found: `${subject} ${verb}: ${String(message)
      .split(/\.\s|\n/, 1)
      .join()}`,
    remedy: String(message),
  });
  return [
    ...(trace === undefined ? [] : [finding(state === 'FAILED' ? 'has failed' : 'repeats a call', trace)]),
    ...(Array.isArray(warnings) ? warnings.map((message) => finding('warns', message)) : []),
  ];
}

function fieldsOf(key: Key): Fields {
  try {
    return { ...(jsonOf(key) as Fields) };
  } catch {
    // Another program has put the key there.
    return {};
  }
}
