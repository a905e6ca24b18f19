/** The settings of the simulated node, in the format of a settings file. `swarm` has the parameters that the run has drawn at random. */
import { groupSessionMs } from '../limits.ts';
import { grpcPort, kafkaPort, peerPort } from './machine.ts';
import type { Swarm } from './swarm.ts';

/** Returns texts by the names of settings. */
export function nodeSettingsOf(swarm: Swarm): ReadonlyMap<string, string> {
  return new Map([
    ...commonSettingsOf(swarm),
    ['log.retention.bytes', String(swarm.retentionBytes)],
    ['num.partitions', String(swarm.partitions)],
    ['clock.jump.wait.ms', '2000'],
  ]);
}

/** The settings that the nodes of a cluster have too. */
export function commonSettingsOf(
  swarm: Pick<Swarm, 'segmentBytes' | 'flushPolicy' | 'journalBytes'>,
): [string, string][] {
  return [
    ['kafka.port', String(kafkaPort)],
    ['grpc.port', String(grpcPort)],
    ['peer.port', String(peerPort)],
    ['http.port', '9095'],
    ['log.segment.bytes', String(swarm.segmentBytes)],
    ['log.index.interval.bytes', '512'],
    ['log.flush.policy', swarm.flushPolicy],
    ['log.journal.bytes', String(swarm.journalBytes)],
    ['offsets.topic.num.partitions', '1'],
    ['group.min.session.timeout.ms', String(groupSessionMs)],
    ['group.consumer.session.timeout.ms', String(groupSessionMs)],
    ['group.consumer.heartbeat.interval.ms', String(groupSessionMs / 4)],
  ];
}
