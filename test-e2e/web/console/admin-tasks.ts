/** Groups, schemas, connectors, coordination, access and transactions in the console. */
import assert from 'node:assert/strict';
import { Consumer } from '@ottla/consumer';
import { Coordination, textOf } from '@ottla/coordination';
import { Producer } from '@ottla/producer';
import { until } from './browser.ts';
import { markup, password, type Tasks } from './stage.ts';

const person = (...fields: object[]): string => JSON.stringify({ type: 'record', name: 'Person', doc: markup, fields });

export const adminTasks: Tasks = {
  'U11: each kind of reset commits its preview': async ({ visitor, admin, inspect }) => {
    const committed = async () =>
      (await admin.describeGroups(['readers']))[0]!.offsets.map(({ offset }) => `${offset}`);
    const resets = [
      [{ 'Continue at': 'by', Distance: '-2' }, '3 3 3'],
      [{ 'Continue at': 'earliest' }, '0 0 0'],
      [{ 'Continue at': 'latest' }, '343 42 42'],
      [{ 'Continue at': 'time', Time: new Date(1.7e12 + 31_000).toISOString() }, '11 10 10'],
      [{ 'Continue at': 'offset', Offset: '7' }, '7 7 7'],
    ] as const;
    await visitor.open('groups/readers');
    for (const [values, expected] of resets) {
      const before = await committed();
      await visitor.submit('Reset offsets', values, 'The committed offsets are replaced.');
      await visitor.seesRows('Preview', [3], expected.split(' '));
      assert.deepEqual(await committed(), before);
      if ('Distance' in values) await inspect('reset');
      await visitor.press('Reset');
      await visitor.seesRows('offsets', [3], expected.split(' '));
      assert.deepEqual(await committed(), expected.split(' '));
    }
    await visitor.submit('Delete group', {}, 'Deleted group readers.');
  },

  'a held Enter, a second Enter and a double click stop at the preview; a group may be named ..': async ({
    visitor,
    admin,
  }) => {
    const { page } = visitor;
    await admin.setGroupOffsets('..', [{ topic: 'gaps', partition: 1, offset: 5 }]);
    await visitor.open('groups');
    await page.getByRole('link', { name: '..', exact: true }).click();
    await visitor.press('Reset offsets');
    await visitor.fill({ 'Continue at': 'offset', Offset: '1' });
    await page.keyboard.down('Enter');
    await visitor.seesRows('Preview', [3], ['1']);
    await page.evaluate('window.submits = 0; addEventListener("submit", () => { submits += 1; }, true)');
    await page.getByLabel('Offset', { exact: true }).focus();
    await page.keyboard.down('Enter');
    await page.keyboard.up('Enter');
    assert.equal(await page.evaluate('submits'), 0);
    await visitor.fill({ Offset: '2' });
    await page.keyboard.press('Enter');
    await until(
      'the focus',
      () => page.evaluate('document.activeElement.textContent.slice(0, 21)'),
      'The committed offsets',
    );
    await page.keyboard.press('Enter');
    await page.getByRole('button', { name: 'Reset', exact: true }).dispatchEvent('click', { detail: 2 });
    assert.equal(await page.evaluate('submits'), 1);
    await visitor.press('Cancel');
    await visitor.seesRows('offsets', [3], ['5']);
    await visitor.submit('Delete group', {}, 'Deleted group ...');
  },

  'U6: a group that has read all records has no lag, although markers follow them': async ({ visitor, client }) => {
    const consumer = new Consumer({
      ...client,
      groupId: markup,
      clientId: markup,
      autoOffsetReset: 'earliest',
      enableAutoCommit: false,
    });
    try {
      consumer.subscribe(['gaps']);
      const next = new Map<number, number>();
      for (let read = 0; read < 120;) {
        const records = (await consumer.poll(1_000)).filter(
          ({ value }) => String(Buffer.from(value as Uint8Array)) !== 'aborted',
        );
        for (const { partition, offset } of records) next.set(partition, offset + 1);
        read += records.length;
      }
      await consumer.commit([...next].map(([partition, offset]) => ({ topic: 'gaps', partition, offset })));
      await visitor.open('groups');
      await visitor.page.getByRole('link', { name: markup }).click();
      await visitor.seesRows('offsets', [3, 4, 5], ['342 343 0', '41 42 0', '41 42 0']);
      await visitor.seesRows('members', [0, 3], [`${markup} 3`]);
    } finally {
      await consumer.close();
    }
  },

  'register, check, compare and delete schemas': async ({ visitor, call, inspect }) => {
    const name = { name: 'name', type: 'string' };
    await visitor.open('schemas');
    await visitor.submit('Register schema', { Subject: `a/${markup}`, Schema: person(name) }, 'is version 1');
    await visitor.submit(
      'New version',
      { Schema: person(name, { name: 'age', type: 'int' }) },
      /age.*default|default.*age/,
    );
    await inspect('new version');
    await visitor.fill({ Schema: person(name, { name: 'age', type: 'int', default: 0 }) });
    await visitor.confirm('The schema is compatible.');
    await visitor.confirm('is version 2');
    await visitor.page
      .getByLabel('Version', { exact: true })
      .locator('option[value="2"]')
      .waitFor({ state: 'attached' });
    await visitor.fill({ 'Compare with': '1' });
    await visitor.page.locator('ins', { hasText: '"name": "age"' }).waitFor();
    await visitor.submit('Set compatibility', { Level: 'FULL' }, 'is FULL.');
    await visitor.submit('Delete subject', {}, 'Deleted subject');
    assert.deepEqual(await call('GET', 'subjects'), ['prices-value']);
  },

  'create, mend, pause and restart a connector; U9: its secret survives an edit': async ({
    visitor,
    started,
    inspect,
  }) => {
    const state = (text: string) => visitor.seesRows('tasks', [1], [text]);
    await visitor.open('connectors');
    await visitor.submit(
      'Create connector',
      { Name: 'archive', 'Plug-in': 'probe', topics: 'idle', label: 'broken', secret: password },
      'Saved connector',
    );
    await visitor.sees('the archive is unreachable');
    await inspect('failed connector');
    assert(!(await visitor.page.content()).includes(password));
    await visitor.press('Edit');
    await visitor.fill({ label: 'mended' });
    await inspect('connector form');
    await visitor.confirm('Saved connector');
    await until('the settings of the task', async () => [started.label, started.secret], ['mended', password]);
    await state('running');
    await visitor.press('Pause');
    await state('paused');
    await visitor.press('Resume');
    await state('running');
    const { times } = started;
    await visitor.press('Restart');
    await until('a restart', async () => started.times > times, true);
    await visitor.submit('Delete connector', {}, 'Deleted connector archive.');
    await visitor.sees('No connectors');
  },

  'edit keys, and take a lock from its holder': async ({ visitor, client, inspect }) => {
    const coordination = new Coordination({ ...client, clientId: 'holder' });
    try {
      await visitor.open('coordination');
      await visitor.submit('Create key', { Path: '/a/b', Value: markup }, 'Saved key /a/b.');
      await visitor.page.getByRole('link', { name: '/a/b' }).click();
      await visitor.sees(markup);
      await inspect('key');
      await visitor.press('Edit');
      await visitor.fill({ Value: 'mine' });
      await coordination.put('/a/b', 'theirs');
      await visitor.confirm('has changed since it was read');
      await visitor.press('Cancel');
      await visitor.sees('theirs');
      await visitor.submit('Edit', { Value: 'mine' }, /^mine$/);
      await until('the value', async () => textOf((await coordination.get('/a/b'))!), 'mine');
      await visitor.submit('Delete key', {}, 'Deleted key /a/b.');
      const session = await coordination.openSession({ timeoutMs: 120_000 });
      await Promise.all([session.lock('own-lock'), session.campaign('own-election', markup)]);
      await visitor.open('coordination/elections?elections=own');
      await visitor.seesRows('elections', [0, 1, 2], [`own-election holder ${markup}`]);
      await visitor.open('coordination/locks?locks=own');
      await visitor.submit('End session of own-lock', {}, /Ended session/);
      assert.equal(await coordination.leader('own-lock', { lock: true }), undefined);
    } finally {
      await coordination.close();
    }
  },

  'manage users and ACLs': async ({ visitor, admin, inspect }) => {
    const secret = { Password: password, 'Repeat it': password };
    await visitor.open('access');
    await visitor.submit('Create user', { Name: 'ann', ...secret }, 'Created user ann.');
    await visitor.submit('Change password of ann', secret, 'Changed the password of ann.');
    await inspect('users');
    await visitor.open('access/acls');
    const request = { User: 'ann', Operation: 'read', 'Resource name': 'gaps' };
    await visitor.submit('Create ACL', request, 'Created the ACL.');
    await visitor.seesRows('ACLs', [0, 1, 2, 3, 4], ['User:ann allow read topic gaps']);
    await inspect('acls');
    await visitor.submit('Check access', request, 'Allowed.');
    await visitor.press('Cancel');
    await visitor.submit('Delete allow User:ann read on topic gaps from *', {}, 'Deleted the ACL.');
    await visitor.open('access/users');
    await visitor.submit('Delete ann', {}, 'Deleted user ann.');
    await until(
      'ACLs and users',
      async () => [await admin.acls.list(), (await admin.users.list()).filter(({ name }) => name === 'ann')],
      [[], []],
    );
  },

  'abort an open transaction': async ({ visitor, client, admin, inspect }) => {
    const producer = new Producer({ ...client, transactionalId: 'stuck', transactionTimeoutMs: 600_000 });
    try {
      await (await producer.beginTransaction()).send({ topic: 'dead', value: 'open' });
      await visitor.open('transactions');
      await visitor.seesRows('partitions', [0, 1], ['dead stuck']);
      await inspect('open transaction');
      await visitor.submit('Abort stuck', {}, 'Aborted the transaction of stuck.');
      await until('the state', async () => (await admin.transactions.describe('stuck')).state, 'CompleteAbort');
    } finally {
      await producer.close(0);
    }
  },
};
