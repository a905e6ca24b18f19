/**
 * The parts that format 6 added: a standby, the lives of topics, and appends in transactions, all through `connect`. `write` ran once with that
 * release. `continue` reads it all, and switches the sites.
 * Usage: sites.mjs write|continue COMMAND GRPC_ADDRESS_OF_PRIMARY GRPC_ADDRESS_OF_STANDBY
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@ottla/client';

const [step, command, east, west] = process.argv.slice(2);
const ottla = (site, ...words) =>
  execFileSync(process.execPath, [command, ...words, '--bootstrap-server', site], { encoding: 'utf8', stdio: 'pipe' });
const keep = ['--partitions', '1', '--config', 'retention.ms=-1'];

if (step === 'write') {
  ottla(east, 'topic', 'create', 'ledger', ...keep, '--config', 'key.index.enable=true');
  ottla(east, 'topic', 'create', 'letters', ...keep);
  ottla(east, 'topic', 'delete', 'letters');
  ottla(east, 'topic', 'create', 'letters', ...keep);
  ottla(west, 'standby', 'pair', '--primary', east);
  await at(east, async (site) => {
    assert.equal(await transfer(site, 'first', 10), 'done');
    assert.deepEqual(await work(site, 1), [10]);
    assert.equal(await transfer(site, 'second', 20), 'done');
    await assert.rejects(transfer(site, 'aborted', 99, () => assert.fail('abort')));
  });
  await sleep(5000);
} else {
  await at(east, async (site) => assert.equal(await transfer(site, 'third', 30), 'done'));
  await sleep(5000);
  ottla(west, 'standby', 'switch');
  await at(west, async (site) => {
    assert.equal(await transfer(site, 'second', 20), 'repeated');
    const amounts = [];
    for await (const { value } of site.ledger.history('eve')) amounts.push(value);
    assert.deepEqual(amounts, [10, 20, 30]);
    assert.deepEqual(await work(site, 2), [20, 30]);
  });
}

async function at(bootstrapServers, use) {
  const client = await connect({ bootstrapServers, env: {} });
  await use({ client, ledger: await client.keyedTopic('ledger'), letters: await client.queue('letters') });
  await client.close();
}

function transfer({ client, ledger, letters }, id, amount, beforeCommit = () => {}) {
  return client.transaction(async (transaction) => {
    const debit = await ledger.update('ada', () => [{ value: -amount }], { transaction, id });
    if (debit.isRepeated) return 'repeated';
    await ledger.update('eve', () => [{ value: amount }], { transaction });
    await letters.add(amount, { transaction });
    beforeCommit();
    return 'done';
  });
}

/** Works until `count` jobs have come, and returns them in their order. */
async function work({ letters }, count) {
  const came = [];
  const worker = letters.work(({ data }) => came.push(data));
  for (const end = Date.now() + 90_000; came.length < count && Date.now() < end;) await sleep(100);
  await worker.close();
  return came;
}
