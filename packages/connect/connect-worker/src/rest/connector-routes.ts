/** The routes below `/connectors`, with the statuses and bodies of Kafka Connect. */
import { HttpError } from '@ottla/http-guards';
import { type Context, Hono } from 'hono';
import type { TargetState } from '../cluster/store.ts';
import type { Connectors } from './connectors.ts';
import { bodyOf, offsetsOf, type RestEnv, rawConfigOf } from './requests.ts';
import type {
  ConnectorGroup,
  ConnectorInfo,
  ConnectorStatus,
  ConnectorTopicLists,
  ExpandedConnector,
} from './responses.ts';

const states: Readonly<Record<string, TargetState>> = { pause: 'PAUSED', resume: 'RUNNING', stop: 'STOPPED' };

export function connectorRoutes(connectors: Connectors): Hono<RestEnv> {
  const app = new Hono<RestEnv>();
  addConfigRoutes(app, connectors);
  addStateRoutes(app, connectors);
  addOffsetRoutes(app, connectors);
  return app;
}

function addConfigRoutes(app: Hono<RestEnv>, connectors: Connectors): void {
  const infoOf = async (name: string): Promise<ConnectorInfo> => connectors.info(name, await connectors.get(name));
  // No worker has started a task yet.
  const created = (c: Context, info: ConnectorInfo): Response =>
    c.json({ ...info, tasks: [] }, 201, { location: `/connectors/${encodeURIComponent(info.name)}` });
  app.get('/', async (c) => {
    const expand = c.req.queries('expand') ?? [];
    const all = await connectors.store.list('configs');
    if (expand.length === 0) return c.json(all.map(({ name }) => name));
    const claims = await connectors.store.list('tasks');
    const entries = all.map(({ name, value }) => {
      const status = expand.includes('status') ? connectors.status(name, value, claims) : undefined;
      const info = expand.includes('info') ? connectors.info(name, value) : undefined;
      return [
        name,
        { status, info } satisfies { [Part in keyof ExpandedConnector]: ExpandedConnector[Part] | undefined },
      ] as const;
    });
    return c.json(Object.fromEntries(entries));
  });
  app.post('/', async (c) => {
    const { name: given, config, initial_state: initial } = bodyOf(c);
    const name = typeof given === 'string' ? given.trim() : '';
    const wanted = initial ?? 'RUNNING';
    const state = Object.values(states).find((one) => typeof wanted === 'string' && one === wanted.toUpperCase());
    if (state === undefined) throw new HttpError(400, 'initial_state must be RUNNING, PAUSED or STOPPED');
    const configOf = (stored: unknown): ReturnType<typeof rawConfigOf> => {
      if (stored !== undefined) throw new HttpError(409, `Connector ${name} already exists`);
      return rawConfigOf(config);
    };
    return created(c, (await connectors.put(name, configOf, state)).info);
  });
  app.get('/:name', async (c) => c.json(await infoOf(c.req.param('name'))));
  app.delete('/:name', async (c) => connectors.delete(c.req.param('name')).then(() => c.body(null, 204)));
  app.get('/:name/config', async (c) => c.json((await infoOf(c.req.param('name'))).config));
  app.put('/:name/config', async (c) => {
    const { isNew, info } = await connectors.put(c.req.param('name'), () => rawConfigOf(bodyOf(c)));
    return isNew ? created(c, info) : c.json(info);
  });
  app.patch('/:name/config', async (c) => {
    const name = c.req.param('name');
    const { info } = await connectors.put(name, (stored) => {
      if (stored === undefined) throw new HttpError(404, `Connector ${name} not found`);
      return rawConfigOf({ ...connectors.info(name, stored).config, ...bodyOf(c) });
    });
    return c.json(info);
  });
  app.get('/:name/tasks', async (c) => {
    const { tasks, config } = await infoOf(c.req.param('name'));
    return c.json(tasks.map((id) => ({ id, config })));
  });
}

function addStateRoutes(app: Hono<RestEnv>, connectors: Connectors): void {
  const statusOf = async (name: string): Promise<ConnectorStatus> =>
    connectors.status(name, await connectors.get(name), await connectors.store.list('tasks', name));
  const taskOf = async (name: string, task: string): Promise<ConnectorStatus['tasks'][number]> => {
    const found = (await statusOf(name)).tasks.find(({ id }) => String(id) === task);
    if (found === undefined) throw new HttpError(404, `No status found for task ${name}-${task}`);
    return found;
  };
  app.get('/:name/status', async (c) => c.json(await statusOf(c.req.param('name'))));
  app.get('/:name/tasks/:task/status', async (c) => c.json(await taskOf(c.req.param('name'), c.req.param('task'))));
  for (const [verb, state] of Object.entries(states))
    app.put(`/:name/${verb}`, async (c) => {
      await connectors.change(c.req.param('name'), (stored) =>
        stored.state === state ? stored : { ...stored, state },
      );
      return c.body(null, verb === 'stop' ? 204 : 202);
    });
  app.post('/:name/restart', async (c) => {
    const [includeTasks, onlyFailed] = ['includeTasks', 'onlyFailed'].map(
      (name) => c.req.query(name)?.toLowerCase() === 'true',
    );
    const status = await statusOf(c.req.param('name'));
    // A connector has no instance beside its tasks, so a plain restart restarts these.
    const chosen = status.tasks.filter(({ state }) => onlyFailed !== true || state === 'FAILED').map(({ id }) => id);
    await connectors.restart(status.name, chosen);
    if (includeTasks !== true && onlyFailed !== true) return c.body(null, 204);
    const connector = onlyFailed === true ? status.connector : { ...status.connector, state: 'RESTARTING' };
    const tasks = status.tasks.map((task) =>
      chosen.includes(task.id) ? { ...task, state: 'RESTARTING', trace: undefined } : task,
    );
    return c.json({ ...status, connector, tasks }, 202);
  });
  app.post('/:name/tasks/:task/restart', async (c) => {
    const { id } = await taskOf(c.req.param('name'), c.req.param('task'));
    await connectors.restart(c.req.param('name'), [id]);
    return c.body(null, 204);
  });
}

function addOffsetRoutes(app: Hono<RestEnv>, connectors: Connectors): void {
  const { store } = connectors;
  app.get('/:name/offsets', async (c) => c.json({ offsets: await connectors.offsets(c.req.param('name')) }));
  app.patch('/:name/offsets', async (c) => {
    await connectors.alterOffsets(c.req.param('name'), offsetsOf(bodyOf(c)));
    return c.json({ message: 'The offsets for this connector have been altered successfully' });
  });
  app.delete('/:name/offsets', async (c) => {
    await connectors.alterOffsets(c.req.param('name'));
    return c.json({ message: 'The offsets for this connector have been reset successfully' });
  });
  app.get('/:name/slot', async (c) => c.json({ slot: await connectors.slot(c.req.param('name')) }));
  app.delete('/:name/slot', async (c) => connectors.dropSlot(c.req.param('name')).then(() => c.body(null, 204)));
  app.get('/:name/group', async (c) =>
    c.json({ group_id: await connectors.consumerGroup(c.req.param('name')) } satisfies ConnectorGroup),
  );
  app.get('/:name/topics', async (c) => {
    const name = c.req.param('name');
    const topics = (await connectors.find(name)) && (await store.get('topics', name))?.value;
    return c.json({ [name]: { topics: topics ?? [] } } satisfies ConnectorTopicLists);
  });
  app.put('/:name/topics/reset', async (c) => {
    const name = c.req.param('name');
    if ((await connectors.find(name)) !== undefined) await store.coordination.delete(store.pathOf('topics', name));
    return c.body(null, 202);
  });
}
