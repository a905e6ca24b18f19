/** Consumer groups of @platformatic/kafka: members share the partitions, and continue after a restart of the node. */
import { expect, test } from 'vitest';
import { GroupsRig, partitions, Received, topic } from './groups-rig.ts';
import { joinWithPlatformatic } from './platformatic-member.ts';

test.each(['classic', 'consumer'] as const)(
  'members with @platformatic/kafka and the %s protocol share the partitions, and continue after a restart',
  async (groupProtocol) => {
    const rig = await GroupsRig.start();
    const received = new Received();
    const closers = [
      await joinWithPlatformatic(rig, received, groupProtocol),
      await joinWithPlatformatic(rig, received, groupProtocol),
    ];
    await received.until(await rig.produce('first'));
    // The client commits in the background, and a member that closes may leave offsets uncommitted.
    const admin = rig.kafka().admin();
    await admin.connect();
    const committed = async (): Promise<string[] | undefined> =>
      (await admin.fetchOffsets({ groupId: 'g', topics: [topic] }))[0]?.partitions.map(({ offset }) => offset);
    await expect.poll(committed, { timeout: 30_000 }).toEqual(Array.from({ length: partitions }, () => '1'));
    await admin.disconnect();
    for (const close of closers) await close();

    await rig.restart();
    const second = await rig.produce('second');
    const afterwards = new Received();
    const close = await joinWithPlatformatic(rig, afterwards, groupProtocol);
    await afterwards.until(second);

    expect(afterwards.values.toSorted()).toEqual(second);
    await close();
    await rig.stop();
  },
  60_000,
);
