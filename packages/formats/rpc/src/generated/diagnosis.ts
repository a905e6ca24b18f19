/** Made by scripts/generate.ts from ottla/v1/diagnosis.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, type ProtoWriter } from '../codec/proto-writer.ts';

/** The message DescribeHistoryRequest. */
export interface DescribeHistoryRequest {
  /** Only the writes to this topic, and the lag in it. Empty: all topics, except those of the cluster itself. */
  readonly topic: string;
  /** Only the lag of this group. Empty: all consumer groups. */
  readonly groupId: string;
}

/** Encodes and decodes {@link DescribeHistoryRequest}. */
export const DescribeHistoryRequest: MessageCodec<DescribeHistoryRequest> = {
  encode: (message) => encodeWith(message, writeDescribeHistoryRequest, 0),
  decode: (bytes) => readDescribeHistoryRequest(new ProtoReader(bytes)),
};

export function writeDescribeHistoryRequest(writer: ProtoWriter, message: DescribeHistoryRequest): void {
  if (message.groupId !== '') {
    writer.string(message.groupId);
    writer.tag(18);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readDescribeHistoryRequest(reader: ProtoReader): DescribeHistoryRequest {
  let topic: string = '';
  let groupId: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 18:
        groupId = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, groupId };
}

/** The message DescribeHistoryResponse. */
export interface DescribeHistoryResponse {
  /** The time between two samples. */
  readonly stepMs: number;
  /** The time since the last sample. */
  readonly ageMs: number;
  /** The records that were written in the step before each sample, the oldest first. Empty before the first sample. */
  readonly records: readonly number[];
  /** The offsets from the committed ones to the ends of their partitions, at each sample. */
  readonly lags: readonly number[];
  /** The topics with the most records in the last step. */
  readonly busiestTopics: readonly TopicRecords[];
  /** The node has more topics or groups than it keeps a history of. */
  readonly isPartial: boolean;
  /** The registered brokers that are out of service, so that their history cannot be asked for. */
  readonly absentNodeIds: readonly number[];
  /** Set if the request has both a topic and a group. */
  readonly jobs?: JobHistory | undefined;
}

/** Encodes and decodes {@link DescribeHistoryResponse}. */
export const DescribeHistoryResponse: MessageCodec<DescribeHistoryResponse> = {
  encode: (message) => encodeWith(message, writeDescribeHistoryResponse, 0),
  decode: (bytes) => readDescribeHistoryResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeHistoryResponse(writer: ProtoWriter, message: DescribeHistoryResponse): void {
  if (message.jobs !== undefined) {
    const mark8 = writer.written;
    writeJobHistory(writer, message.jobs);
    writer.lengthSince(mark8);
    writer.tag(66);
  }
  if (message.absentNodeIds.length > 0) {
    const mark7 = writer.written;
    for (let index = message.absentNodeIds.length - 1; index >= 0; index -= 1)
      writer.int32(message.absentNodeIds[index] as number);
    writer.lengthSince(mark7);
    writer.tag(58);
  }
  if (message.isPartial) {
    writer.bool(message.isPartial);
    writer.tag(48);
  }
  for (let index = message.busiestTopics.length - 1; index >= 0; index -= 1) {
    const mark5 = writer.written;
    writeTopicRecords(writer, message.busiestTopics[index] as TopicRecords);
    writer.lengthSince(mark5);
    writer.tag(42);
  }
  if (message.lags.length > 0) {
    const mark4 = writer.written;
    for (let index = message.lags.length - 1; index >= 0; index -= 1)
      writer.int64(message.lags[index] as number);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.records.length > 0) {
    const mark3 = writer.written;
    for (let index = message.records.length - 1; index >= 0; index -= 1)
      writer.int64(message.records[index] as number);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.ageMs !== 0) {
    writer.int64(message.ageMs);
    writer.tag(16);
  }
  if (message.stepMs !== 0) {
    writer.int32(message.stepMs);
    writer.tag(8);
  }
}

export function readDescribeHistoryResponse(reader: ProtoReader): DescribeHistoryResponse {
  let stepMs: number = 0;
  let ageMs: number = 0;
  const records: number[] = [];
  const lags: number[] = [];
  const busiestTopics: TopicRecords[] = [];
  let isPartial: boolean = false;
  const absentNodeIds: number[] = [];
  let jobs: JobHistory | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        stepMs = reader.int32();
        break;
      case 16:
        ageMs = reader.int64();
        break;
      case 24:
        reader.element();
        records.push(reader.int64());
        break;
      case 26: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          records.push(reader.int64());
        }
        reader.leave(outer);
        break;
      }
      case 32:
        reader.element();
        lags.push(reader.int64());
        break;
      case 34: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          lags.push(reader.int64());
        }
        reader.leave(outer);
        break;
      }
      case 42: {
        const outer = reader.enter();
        reader.element();
        busiestTopics.push(readTopicRecords(reader));
        reader.leave(outer);
        break;
      }
      case 48:
        isPartial = reader.bool();
        break;
      case 56:
        reader.element();
        absentNodeIds.push(reader.int32());
        break;
      case 58: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          absentNodeIds.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      case 66: {
        const outer = reader.enter();
        jobs = readJobHistory(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { stepMs, ageMs, records, lags, busiestTopics, isPartial, absentNodeIds, jobs };
}

/** The jobs of one queue in the partitions that the node has led. Each list has one value for each sample. */
export interface JobHistory {
  /** The jobs that were completed in the step before the sample. */
  readonly completed: readonly number[];
  /** The jobs that failed permanently in that step. */
  readonly failed: readonly number[];
  /** The ready, delayed and blocked jobs in the loaded partitions. */
  readonly waiting: readonly number[];
  /** The partitions of the queue that the node had in memory. It unloads a queue without workers and requests. */
  readonly loadedPartitions: readonly number[];
}

/** Encodes and decodes {@link JobHistory}. */
export const JobHistory: MessageCodec<JobHistory> = {
  encode: (message) => encodeWith(message, writeJobHistory, 0),
  decode: (bytes) => readJobHistory(new ProtoReader(bytes)),
};

export function writeJobHistory(writer: ProtoWriter, message: JobHistory): void {
  if (message.loadedPartitions.length > 0) {
    const mark4 = writer.written;
    for (let index = message.loadedPartitions.length - 1; index >= 0; index -= 1)
      writer.int64(message.loadedPartitions[index] as number);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.waiting.length > 0) {
    const mark3 = writer.written;
    for (let index = message.waiting.length - 1; index >= 0; index -= 1)
      writer.int64(message.waiting[index] as number);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.failed.length > 0) {
    const mark2 = writer.written;
    for (let index = message.failed.length - 1; index >= 0; index -= 1)
      writer.int64(message.failed[index] as number);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.completed.length > 0) {
    const mark1 = writer.written;
    for (let index = message.completed.length - 1; index >= 0; index -= 1)
      writer.int64(message.completed[index] as number);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readJobHistory(reader: ProtoReader): JobHistory {
  const completed: number[] = [];
  const failed: number[] = [];
  const waiting: number[] = [];
  const loadedPartitions: number[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        reader.element();
        completed.push(reader.int64());
        break;
      case 10: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          completed.push(reader.int64());
        }
        reader.leave(outer);
        break;
      }
      case 16:
        reader.element();
        failed.push(reader.int64());
        break;
      case 18: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          failed.push(reader.int64());
        }
        reader.leave(outer);
        break;
      }
      case 24:
        reader.element();
        waiting.push(reader.int64());
        break;
      case 26: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          waiting.push(reader.int64());
        }
        reader.leave(outer);
        break;
      }
      case 32:
        reader.element();
        loadedPartitions.push(reader.int64());
        break;
      case 34: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          loadedPartitions.push(reader.int64());
        }
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { completed, failed, waiting, loadedPartitions };
}

/** The message TopicRecords. */
export interface TopicRecords {
  readonly topic: string;
  readonly records: number;
}

/** Encodes and decodes {@link TopicRecords}. */
export const TopicRecords: MessageCodec<TopicRecords> = {
  encode: (message) => encodeWith(message, writeTopicRecords, 0),
  decode: (bytes) => readTopicRecords(new ProtoReader(bytes)),
};

export function writeTopicRecords(writer: ProtoWriter, message: TopicRecords): void {
  if (message.records !== 0) {
    writer.int64(message.records);
    writer.tag(16);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readTopicRecords(reader: ProtoReader): TopicRecords {
  let topic: string = '';
  let records: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 16:
        records = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, records };
}

/** The message ExamineNodeRequest. */
export interface ExamineNodeRequest {
}

/** Encodes and decodes {@link ExamineNodeRequest}. */
export const ExamineNodeRequest: MessageCodec<ExamineNodeRequest> = {
  encode: (message) => encodeWith(message, writeExamineNodeRequest, 0),
  decode: (bytes) => readExamineNodeRequest(new ProtoReader(bytes)),
};

export function writeExamineNodeRequest(_writer: ProtoWriter, _message: ExamineNodeRequest): void {
}

export function readExamineNodeRequest(reader: ProtoReader): ExamineNodeRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message ExamineNodeResponse. */
export interface ExamineNodeResponse {
  readonly nodeId: number;
  readonly version: string;
  /** The clock of the node, in milliseconds since the epoch. */
  readonly timeMs: number;
  /** The most files and connections that the process may open; 0 if unknown. */
  readonly openFilesMax: number;
  readonly disk?: LogDisk | undefined;
  readonly partitions?: PartitionHealth | undefined;
  /**
   * The address of the node for Kafka clients that use the same listener as the caller. An empty host stands for the host
   * of the caller's connection. Missing if there is no such listener.
   */
  readonly kafka?: KafkaAddress | undefined;
  /** The ports that other machines can use without a login, as `Kafka 0.0.0.0:9092`. */
  readonly openPorts: readonly string[];
  /** The replicas on this node that are damaged, or were repaired in the last three days. At most 20, the damaged ones first. */
  readonly damagedReplicas: readonly DamagedReplica[];
  /** The number of further ones. */
  readonly damagedReplicasOmitted: number;
  readonly readPath?: ReadPath | undefined;
  /** Why nothing expires by time on this node; empty if its clock counts as right. */
  readonly expiryPausedBecause: string;
  /** The disk of this node if it does not respond, and those that other brokers have reported to it. */
  readonly hungDisks: readonly HungDisk[];
  /** The result of a new connection to the peer port of each other member. */
  readonly peers: readonly PeerProbe[];
  /** Results that the node has judged itself, such as those about its journal, its further volumes and ignored variables. */
  readonly findings: readonly NodeFinding[];
}

/** Encodes and decodes {@link ExamineNodeResponse}. */
export const ExamineNodeResponse: MessageCodec<ExamineNodeResponse> = {
  encode: (message) => encodeWith(message, writeExamineNodeResponse, 0),
  decode: (bytes) => readExamineNodeResponse(ProtoReader.ofResponse(bytes)),
};

export function writeExamineNodeResponse(writer: ProtoWriter, message: ExamineNodeResponse): void {
  for (let index = message.findings.length - 1; index >= 0; index -= 1) {
    const mark50 = writer.written;
    writeNodeFinding(writer, message.findings[index] as NodeFinding);
    writer.lengthSince(mark50);
    writer.tag(402);
  }
  for (let index = message.peers.length - 1; index >= 0; index -= 1) {
    const mark31 = writer.written;
    writePeerProbe(writer, message.peers[index] as PeerProbe);
    writer.lengthSince(mark31);
    writer.tag(250);
  }
  for (let index = message.hungDisks.length - 1; index >= 0; index -= 1) {
    const mark28 = writer.written;
    writeHungDisk(writer, message.hungDisks[index] as HungDisk);
    writer.lengthSince(mark28);
    writer.tag(226);
  }
  if (message.expiryPausedBecause !== '') {
    writer.string(message.expiryPausedBecause);
    writer.tag(202);
  }
  if (message.readPath !== undefined) {
    const mark15 = writer.written;
    writeReadPath(writer, message.readPath);
    writer.lengthSince(mark15);
    writer.tag(122);
  }
  if (message.damagedReplicasOmitted !== 0) {
    writer.int32(message.damagedReplicasOmitted);
    writer.tag(80);
  }
  for (let index = message.damagedReplicas.length - 1; index >= 0; index -= 1) {
    const mark9 = writer.written;
    writeDamagedReplica(writer, message.damagedReplicas[index] as DamagedReplica);
    writer.lengthSince(mark9);
    writer.tag(74);
  }
  for (let index = message.openPorts.length - 1; index >= 0; index -= 1) {
    writer.string(message.openPorts[index] as string);
    writer.tag(66);
  }
  if (message.kafka !== undefined) {
    const mark7 = writer.written;
    writeKafkaAddress(writer, message.kafka);
    writer.lengthSince(mark7);
    writer.tag(58);
  }
  if (message.partitions !== undefined) {
    const mark6 = writer.written;
    writePartitionHealth(writer, message.partitions);
    writer.lengthSince(mark6);
    writer.tag(50);
  }
  if (message.disk !== undefined) {
    const mark5 = writer.written;
    writeLogDisk(writer, message.disk);
    writer.lengthSince(mark5);
    writer.tag(42);
  }
  if (message.openFilesMax !== 0) {
    writer.int32(message.openFilesMax);
    writer.tag(32);
  }
  if (message.timeMs !== 0) {
    writer.int64(message.timeMs);
    writer.tag(24);
  }
  if (message.version !== '') {
    writer.string(message.version);
    writer.tag(18);
  }
  if (message.nodeId !== 0) {
    writer.int32(message.nodeId);
    writer.tag(8);
  }
}

export function readExamineNodeResponse(reader: ProtoReader): ExamineNodeResponse {
  let nodeId: number = 0;
  let version: string = '';
  let timeMs: number = 0;
  let openFilesMax: number = 0;
  let disk: LogDisk | undefined;
  let partitions: PartitionHealth | undefined;
  let kafka: KafkaAddress | undefined;
  const openPorts: string[] = [];
  const damagedReplicas: DamagedReplica[] = [];
  let damagedReplicasOmitted: number = 0;
  let readPath: ReadPath | undefined;
  let expiryPausedBecause: string = '';
  const hungDisks: HungDisk[] = [];
  const peers: PeerProbe[] = [];
  const findings: NodeFinding[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        nodeId = reader.int32();
        break;
      case 18:
        version = reader.string();
        break;
      case 24:
        timeMs = reader.int64();
        break;
      case 32:
        openFilesMax = reader.int32();
        break;
      case 42: {
        const outer = reader.enter();
        disk = readLogDisk(reader);
        reader.leave(outer);
        break;
      }
      case 50: {
        const outer = reader.enter();
        partitions = readPartitionHealth(reader);
        reader.leave(outer);
        break;
      }
      case 58: {
        const outer = reader.enter();
        kafka = readKafkaAddress(reader);
        reader.leave(outer);
        break;
      }
      case 66:
        reader.element();
        openPorts.push(reader.string());
        break;
      case 74: {
        const outer = reader.enter();
        reader.element();
        damagedReplicas.push(readDamagedReplica(reader));
        reader.leave(outer);
        break;
      }
      case 80:
        damagedReplicasOmitted = reader.int32();
        break;
      case 122: {
        const outer = reader.enter();
        readPath = readReadPath(reader);
        reader.leave(outer);
        break;
      }
      case 202:
        expiryPausedBecause = reader.string();
        break;
      case 226: {
        const outer = reader.enter();
        reader.element();
        hungDisks.push(readHungDisk(reader));
        reader.leave(outer);
        break;
      }
      case 250: {
        const outer = reader.enter();
        reader.element();
        peers.push(readPeerProbe(reader));
        reader.leave(outer);
        break;
      }
      case 402: {
        const outer = reader.enter();
        reader.element();
        findings.push(readNodeFinding(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { nodeId, version, timeMs, openFilesMax, disk, partitions, kafka, openPorts, damagedReplicas, damagedReplicasOmitted, readPath, expiryPausedBecause, hungDisks, peers, findings };
}

/** One row of `ottla doctor`. */
export interface NodeFinding {
  /** `ok`, `warning` or `problem`. */
  readonly level: string;
  readonly check: string;
  readonly found: string;
  /** Empty if nothing needs to be done. */
  readonly remedy: string;
}

/** Encodes and decodes {@link NodeFinding}. */
export const NodeFinding: MessageCodec<NodeFinding> = {
  encode: (message) => encodeWith(message, writeNodeFinding, 0),
  decode: (bytes) => readNodeFinding(new ProtoReader(bytes)),
};

export function writeNodeFinding(writer: ProtoWriter, message: NodeFinding): void {
  if (message.remedy !== '') {
    writer.string(message.remedy);
    writer.tag(34);
  }
  if (message.found !== '') {
    writer.string(message.found);
    writer.tag(26);
  }
  if (message.check !== '') {
    writer.string(message.check);
    writer.tag(18);
  }
  if (message.level !== '') {
    writer.string(message.level);
    writer.tag(10);
  }
}

export function readNodeFinding(reader: ProtoReader): NodeFinding {
  let level: string = '';
  let check: string = '';
  let found: string = '';
  let remedy: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        level = reader.string();
        break;
      case 18:
        check = reader.string();
        break;
      case 26:
        found = reader.string();
        break;
      case 34:
        remedy = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { level, check, found, remedy };
}

/** The message PeerProbe. */
export interface PeerProbe {
  readonly nodeId: number;
  /** Why that node was not reached. Empty if it was. */
  readonly fault: string;
}

/** Encodes and decodes {@link PeerProbe}. */
export const PeerProbe: MessageCodec<PeerProbe> = {
  encode: (message) => encodeWith(message, writePeerProbe, 0),
  decode: (bytes) => readPeerProbe(new ProtoReader(bytes)),
};

export function writePeerProbe(writer: ProtoWriter, message: PeerProbe): void {
  if (message.fault !== '') {
    writer.string(message.fault);
    writer.tag(18);
  }
  if (message.nodeId !== 0) {
    writer.int32(message.nodeId);
    writer.tag(8);
  }
}

export function readPeerProbe(reader: ProtoReader): PeerProbe {
  let nodeId: number = 0;
  let fault: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        nodeId = reader.int32();
        break;
      case 18:
        fault = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { nodeId, fault };
}

/** How Kafka clients without TLS get stored batches. */
export interface ReadPath {
  readonly usesSendfile: boolean;
  /** Why the batches are copied instead. */
  readonly reason: string;
}

/** Encodes and decodes {@link ReadPath}. */
export const ReadPath: MessageCodec<ReadPath> = {
  encode: (message) => encodeWith(message, writeReadPath, 0),
  decode: (bytes) => readReadPath(new ProtoReader(bytes)),
};

export function writeReadPath(writer: ProtoWriter, message: ReadPath): void {
  if (message.reason !== '') {
    writer.string(message.reason);
    writer.tag(18);
  }
  if (message.usesSendfile) {
    writer.bool(message.usesSendfile);
    writer.tag(8);
  }
}

export function readReadPath(reader: ProtoReader): ReadPath {
  let usesSendfile: boolean = false;
  let reason: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        usesSendfile = reader.bool();
        break;
      case 18:
        reason = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { usesSendfile, reason };
}

/** The message HungDisk. */
export interface HungDisk {
  readonly nodeId: number;
  /** Part of a sentence that names the directory. */
  readonly problem: string;
}

/** Encodes and decodes {@link HungDisk}. */
export const HungDisk: MessageCodec<HungDisk> = {
  encode: (message) => encodeWith(message, writeHungDisk, 0),
  decode: (bytes) => readHungDisk(new ProtoReader(bytes)),
};

export function writeHungDisk(writer: ProtoWriter, message: HungDisk): void {
  if (message.problem !== '') {
    writer.string(message.problem);
    writer.tag(18);
  }
  if (message.nodeId !== 0) {
    writer.int32(message.nodeId);
    writer.tag(8);
  }
}

export function readHungDisk(reader: ProtoReader): HungDisk {
  let nodeId: number = 0;
  let problem: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        nodeId = reader.int32();
        break;
      case 18:
        problem = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { nodeId, problem };
}

/** The message DamagedReplica. */
export interface DamagedReplica {
  /** The name of the topic, or its id if the caller may not describe it. */
  readonly topic: string;
  readonly partition: number;
  /**
   * The log is damaged and is not copied yet:
   * `noSource`: no other replica leads the partition;
   * `level`: the feature level of the cluster is too low;
   * `space`: the volume has no room for the copy beside the old files;
   * `waiting`: the copy is about to begin.
   * The damaged files were set aside:
   * `copying`: the copy is not complete or not verified;
   * `oldFilesKept`: the copy lacks committed records that the old files may have.
   * The damage was repaired:
   * `rebuilt`: a file was built again from the segments;
   * `copied`: the log was copied from another replica.
   * The replica had records that its leader lacks:
   * `diverged`: they are committed and cannot be set aside, so the replica does not follow;
   * `setAside`: they are committed, and are in the file;
   * `unconfirmed`: nothing shows that they were committed, and the file expires.
   */
  readonly state: string;
  /** The damaged file or directory on the node. */
  readonly path: string;
  /** What is wrong with it. Empty once the repair has begun. */
  readonly reason: string;
}

/** Encodes and decodes {@link DamagedReplica}. */
export const DamagedReplica: MessageCodec<DamagedReplica> = {
  encode: (message) => encodeWith(message, writeDamagedReplica, 0),
  decode: (bytes) => readDamagedReplica(new ProtoReader(bytes)),
};

export function writeDamagedReplica(writer: ProtoWriter, message: DamagedReplica): void {
  if (message.reason !== '') {
    writer.string(message.reason);
    writer.tag(42);
  }
  if (message.path !== '') {
    writer.string(message.path);
    writer.tag(34);
  }
  if (message.state !== '') {
    writer.string(message.state);
    writer.tag(26);
  }
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(16);
  }
  if (message.topic !== '') {
    writer.string(message.topic);
    writer.tag(10);
  }
}

export function readDamagedReplica(reader: ProtoReader): DamagedReplica {
  let topic: string = '';
  let partition: number = 0;
  let state: string = '';
  let path: string = '';
  let reason: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 16:
        partition = reader.int32();
        break;
      case 26:
        state = reader.string();
        break;
      case 34:
        path = reader.string();
        break;
      case 42:
        reason = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, partition, state, path, reason };
}

/** The volume with the records. */
export interface LogDisk {
  readonly directory: string;
  /** -1 if unknown. */
  readonly freeBytes: number;
  /** -1 if unknown. */
  readonly volumeBytes: number;
  /** Clients cannot write while fewer bytes are free. */
  readonly minFreeBytes: number;
  /** The times of some syncs of a small file, in microseconds. Empty if the records are in memory. */
  readonly syncMicros: readonly number[];
}

/** Encodes and decodes {@link LogDisk}. */
export const LogDisk: MessageCodec<LogDisk> = {
  encode: (message) => encodeWith(message, writeLogDisk, 0),
  decode: (bytes) => readLogDisk(new ProtoReader(bytes)),
};

export function writeLogDisk(writer: ProtoWriter, message: LogDisk): void {
  if (message.syncMicros.length > 0) {
    const mark5 = writer.written;
    for (let index = message.syncMicros.length - 1; index >= 0; index -= 1)
      writer.int32(message.syncMicros[index] as number);
    writer.lengthSince(mark5);
    writer.tag(42);
  }
  if (message.minFreeBytes !== 0) {
    writer.int64(message.minFreeBytes);
    writer.tag(32);
  }
  if (message.volumeBytes !== 0) {
    writer.int64(message.volumeBytes);
    writer.tag(24);
  }
  if (message.freeBytes !== 0) {
    writer.int64(message.freeBytes);
    writer.tag(16);
  }
  if (message.directory !== '') {
    writer.string(message.directory);
    writer.tag(10);
  }
}

export function readLogDisk(reader: ProtoReader): LogDisk {
  let directory: string = '';
  let freeBytes: number = 0;
  let volumeBytes: number = 0;
  let minFreeBytes: number = 0;
  const syncMicros: number[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        directory = reader.string();
        break;
      case 16:
        freeBytes = reader.int64();
        break;
      case 24:
        volumeBytes = reader.int64();
        break;
      case 32:
        minFreeBytes = reader.int64();
        break;
      case 40:
        reader.element();
        syncMicros.push(reader.int32());
        break;
      case 42: {
        const outer = reader.enter();
        while (reader.more()) {
          reader.element();
          syncMicros.push(reader.int32());
        }
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { directory, freeBytes, volumeBytes, minFreeBytes, syncMicros };
}

/** Numbers of partitions. */
export interface PartitionHealth {
  /** Partitions of the whole cluster without a leader, by the metadata of this node. */
  readonly withoutLeader: number;
  /** Partitions that this node leads. */
  readonly leading: number;
  /** Of these: with fewer in-sync replicas than replicas. */
  readonly underReplicated: number;
  /** Of these: with fewer in-sync replicas than `min.insync.replicas`, so that acks=all fails. */
  readonly underMinIsr: number;
  /** Partitions on this node whose log was stopped by an error or could not be opened. */
  readonly failed: number;
}

/** Encodes and decodes {@link PartitionHealth}. */
export const PartitionHealth: MessageCodec<PartitionHealth> = {
  encode: (message) => encodeWith(message, writePartitionHealth, 0),
  decode: (bytes) => readPartitionHealth(new ProtoReader(bytes)),
};

export function writePartitionHealth(writer: ProtoWriter, message: PartitionHealth): void {
  if (message.failed !== 0) {
    writer.int32(message.failed);
    writer.tag(40);
  }
  if (message.underMinIsr !== 0) {
    writer.int32(message.underMinIsr);
    writer.tag(32);
  }
  if (message.underReplicated !== 0) {
    writer.int32(message.underReplicated);
    writer.tag(24);
  }
  if (message.leading !== 0) {
    writer.int32(message.leading);
    writer.tag(16);
  }
  if (message.withoutLeader !== 0) {
    writer.int32(message.withoutLeader);
    writer.tag(8);
  }
}

export function readPartitionHealth(reader: ProtoReader): PartitionHealth {
  let withoutLeader: number = 0;
  let leading: number = 0;
  let underReplicated: number = 0;
  let underMinIsr: number = 0;
  let failed: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        withoutLeader = reader.int32();
        break;
      case 16:
        leading = reader.int32();
        break;
      case 24:
        underReplicated = reader.int32();
        break;
      case 32:
        underMinIsr = reader.int32();
        break;
      case 40:
        failed = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { withoutLeader, leading, underReplicated, underMinIsr, failed };
}

/** The message KafkaAddress. */
export interface KafkaAddress {
  readonly host: string;
  readonly port: number;
}

/** Encodes and decodes {@link KafkaAddress}. */
export const KafkaAddress: MessageCodec<KafkaAddress> = {
  encode: (message) => encodeWith(message, writeKafkaAddress, 0),
  decode: (bytes) => readKafkaAddress(new ProtoReader(bytes)),
};

export function writeKafkaAddress(writer: ProtoWriter, message: KafkaAddress): void {
  if (message.port !== 0) {
    writer.int32(message.port);
    writer.tag(16);
  }
  if (message.host !== '') {
    writer.string(message.host);
    writer.tag(10);
  }
}

export function readKafkaAddress(reader: ProtoReader): KafkaAddress {
  let host: string = '';
  let port: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        host = reader.string();
        break;
      case 16:
        port = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { host, port };
}

/** The methods of the service ottla.v1.Diagnosis. */
export const diagnosisService: {
  /** The responding node measures its disk and counts its partitions. Takes some milliseconds. */
  readonly examineNode: RpcMethod<ExamineNodeRequest, ExamineNodeResponse>;
  /**
   * The last hour of the responding node: the writes to partitions that it has led, and the lag of groups that it has
   * coordinated. The sums leave out topics and groups that the user may not describe.
   */
  readonly describeHistory: RpcMethod<DescribeHistoryRequest, DescribeHistoryResponse>;
} = {
  examineNode: {
    path: '/ottla.v1.Diagnosis/ExamineNode',
    kind: 'unary',
    request: ExamineNodeRequest,
    response: ExamineNodeResponse,
  },
  describeHistory: {
    path: '/ottla.v1.Diagnosis/DescribeHistory',
    kind: 'unary',
    request: DescribeHistoryRequest,
    response: DescribeHistoryResponse,
  },
};
