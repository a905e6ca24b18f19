/** Made by scripts/generate.ts from ottla/peer/v1/sites.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, partsWith, type ProtoWriter } from '../codec/proto-writer.ts';

const noBytes = new Uint8Array(0);

/** The message SiteReport. */
export interface SiteReport {
  readonly clusterId: string;
  readonly phase: string;
  readonly era: number;
  readonly pointAgeMs?: number | undefined;
  readonly settings: readonly string[];
}

/** Encodes and decodes {@link SiteReport}. */
export const SiteReport: MessageCodec<SiteReport> = {
  encode: (message) => encodeWith(message, writeSiteReport, 0),
  decode: (bytes) => readSiteReport(new ProtoReader(bytes)),
};

export function writeSiteReport(writer: ProtoWriter, message: SiteReport): void {
  for (let index = message.settings.length - 1; index >= 0; index -= 1) {
    writer.string(message.settings[index] as string);
    writer.tag(42);
  }
  if (message.pointAgeMs !== undefined) {
    writer.int64(message.pointAgeMs);
    writer.tag(32);
  }
  if (message.era !== 0) {
    writer.int64(message.era);
    writer.tag(24);
  }
  if (message.phase !== '') {
    writer.string(message.phase);
    writer.tag(18);
  }
  if (message.clusterId !== '') {
    writer.string(message.clusterId);
    writer.tag(10);
  }
}

export function readSiteReport(reader: ProtoReader): SiteReport {
  let clusterId: string = '';
  let phase: string = '';
  let era: number = 0;
  let pointAgeMs: number | undefined;
  const settings: string[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        clusterId = reader.string();
        break;
      case 18:
        phase = reader.string();
        break;
      case 24:
        era = reader.int64();
        break;
      case 32:
        pointAgeMs = reader.int64();
        break;
      case 42:
        reader.element();
        settings.push(reader.string());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { clusterId, phase, era, pointAgeMs, settings };
}

/** The records of a partition that belong to a point. */
export interface SiteCut {
  readonly topicId: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
  /** The leader epoch of the last record. */
  readonly lastEpoch: number;
  /** The leader on the primary, and its epoch. */
  readonly leaderId: number;
  readonly leaderEpoch: number;
  readonly replicas: number;
  readonly deleteRetentionMs: number;
  /** The first offset of a transaction that may be open in the point, or else the end. */
  readonly stableOffset: number;
  /** Offsets after the end that wait for more in-sync replicas. Writes with acks=1 are acknowledged all the same. */
  readonly uncommittedOffsets: number;
}

/** Encodes and decodes {@link SiteCut}. */
export const SiteCut: MessageCodec<SiteCut> = {
  encode: (message) => encodeWith(message, writeSiteCut, 0),
  decode: (bytes) => readSiteCut(new ProtoReader(bytes)),
};

export function writeSiteCut(writer: ProtoWriter, message: SiteCut): void {
  if (message.uncommittedOffsets !== 0) {
    writer.int64(message.uncommittedOffsets);
    writer.tag(88);
  }
  if (message.stableOffset !== 0) {
    writer.int64(message.stableOffset);
    writer.tag(80);
  }
  if (message.deleteRetentionMs !== 0) {
    writer.int64(message.deleteRetentionMs);
    writer.tag(72);
  }
  if (message.replicas !== 0) {
    writer.int32(message.replicas);
    writer.tag(64);
  }
  if (message.leaderEpoch !== 0) {
    writer.int32(message.leaderEpoch);
    writer.tag(56);
  }
  if (message.leaderId !== 0) {
    writer.int32(message.leaderId);
    writer.tag(48);
  }
  if (message.lastEpoch !== 0) {
    writer.int32(message.lastEpoch);
    writer.tag(40);
  }
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(32);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(24);
  }
  if (message.partition !== 0) {
    writer.int32(message.partition);
    writer.tag(16);
  }
  if (message.topicId !== '') {
    writer.string(message.topicId);
    writer.tag(10);
  }
}

export function readSiteCut(reader: ProtoReader): SiteCut {
  let topicId: string = '';
  let partition: number = 0;
  let startOffset: number = 0;
  let endOffset: number = 0;
  let lastEpoch: number = 0;
  let leaderId: number = 0;
  let leaderEpoch: number = 0;
  let replicas: number = 0;
  let deleteRetentionMs: number = 0;
  let stableOffset: number = 0;
  let uncommittedOffsets: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topicId = reader.string();
        break;
      case 16:
        partition = reader.int32();
        break;
      case 24:
        startOffset = reader.int64();
        break;
      case 32:
        endOffset = reader.int64();
        break;
      case 40:
        lastEpoch = reader.int32();
        break;
      case 48:
        leaderId = reader.int32();
        break;
      case 56:
        leaderEpoch = reader.int32();
        break;
      case 64:
        replicas = reader.int32();
        break;
      case 72:
        deleteRetentionMs = reader.int64();
        break;
      case 80:
        stableOffset = reader.int64();
        break;
      case 88:
        uncommittedOffsets = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topicId, partition, startOffset, endOffset, lastEpoch, leaderId, leaderEpoch, replicas, deleteRetentionMs, stableOffset, uncommittedOffsets };
}

/** The message SiteNode. */
export interface SiteNode {
  readonly id: number;
  readonly host: string;
  readonly port: number;
}

/** Encodes and decodes {@link SiteNode}. */
export const SiteNode: MessageCodec<SiteNode> = {
  encode: (message) => encodeWith(message, writeSiteNode, 0),
  decode: (bytes) => readSiteNode(new ProtoReader(bytes)),
};

export function writeSiteNode(writer: ProtoWriter, message: SiteNode): void {
  if (message.port !== 0) {
    writer.int32(message.port);
    writer.tag(24);
  }
  if (message.host !== '') {
    writer.string(message.host);
    writer.tag(18);
  }
  if (message.id !== 0) {
    writer.int32(message.id);
    writer.tag(8);
  }
}

export function readSiteNode(reader: ProtoReader): SiteNode {
  let id: number = 0;
  let host: string = '';
  let port: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        id = reader.int32();
        break;
      case 18:
        host = reader.string();
        break;
      case 24:
        port = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, host, port };
}

/** The message ExchangeSitesRequest. */
export interface ExchangeSitesRequest {
  readonly site?: SiteReport | undefined;
  /** For an operator's status. The response then costs a call between the brokers of the other site. */
  readonly withStopReason: boolean;
}

/** Encodes and decodes {@link ExchangeSitesRequest}. */
export const ExchangeSitesRequest: MessageCodec<ExchangeSitesRequest> = {
  encode: (message) => encodeWith(message, writeExchangeSitesRequest, 0),
  decode: (bytes) => readExchangeSitesRequest(new ProtoReader(bytes)),
};

export function writeExchangeSitesRequest(writer: ProtoWriter, message: ExchangeSitesRequest): void {
  if (message.withStopReason) {
    writer.bool(message.withStopReason);
    writer.tag(16);
  }
  if (message.site !== undefined) {
    const mark1 = writer.written;
    writeSiteReport(writer, message.site);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readExchangeSitesRequest(reader: ProtoReader): ExchangeSitesRequest {
  let site: SiteReport | undefined;
  let withStopReason: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        site = readSiteReport(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        withStopReason = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { site, withStopReason };
}

/** The message ExchangeSitesResponse. */
export interface ExchangeSitesResponse {
  readonly site?: SiteReport | undefined;
  /** See `DescribeOwnRoundResponse`. */
  readonly stopReason: string;
}

/** Encodes and decodes {@link ExchangeSitesResponse}. */
export const ExchangeSitesResponse: MessageCodec<ExchangeSitesResponse> = {
  encode: (message) => encodeWith(message, writeExchangeSitesResponse, 0),
  decode: (bytes) => readExchangeSitesResponse(ProtoReader.ofResponse(bytes)),
};

export function writeExchangeSitesResponse(writer: ProtoWriter, message: ExchangeSitesResponse): void {
  if (message.stopReason !== '') {
    writer.string(message.stopReason);
    writer.tag(18);
  }
  if (message.site !== undefined) {
    const mark1 = writer.written;
    writeSiteReport(writer, message.site);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readExchangeSitesResponse(reader: ProtoReader): ExchangeSitesResponse {
  let site: SiteReport | undefined;
  let stopReason: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        site = readSiteReport(reader);
        reader.leave(outer);
        break;
      }
      case 18:
        stopReason = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { site, stopReason };
}

/** The message TakeSitePointRequest. */
export interface TakeSitePointRequest {
  readonly era: number;
  readonly metadataLevel: number;
  /** The last point whose metadata the caller has. */
  readonly baseId: string;
  /** The highest serial that the standby has seen, or 0. A primary with a lower one does not raise it. */
  readonly seenSerial: number;
  /** The topics that the standby has. */
  readonly topicIds: readonly string[];
}

/** Encodes and decodes {@link TakeSitePointRequest}. */
export const TakeSitePointRequest: MessageCodec<TakeSitePointRequest> = {
  encode: (message) => encodeWith(message, writeTakeSitePointRequest, 0),
  decode: (bytes) => readTakeSitePointRequest(new ProtoReader(bytes)),
};

export function writeTakeSitePointRequest(writer: ProtoWriter, message: TakeSitePointRequest): void {
  for (let index = message.topicIds.length - 1; index >= 0; index -= 1) {
    writer.string(message.topicIds[index] as string);
    writer.tag(42);
  }
  if (message.seenSerial !== 0) {
    writer.int64(message.seenSerial);
    writer.tag(32);
  }
  if (message.baseId !== '') {
    writer.string(message.baseId);
    writer.tag(26);
  }
  if (message.metadataLevel !== 0) {
    writer.int32(message.metadataLevel);
    writer.tag(16);
  }
  if (message.era !== 0) {
    writer.int64(message.era);
    writer.tag(8);
  }
}

export function readTakeSitePointRequest(reader: ProtoReader): TakeSitePointRequest {
  let era: number = 0;
  let metadataLevel: number = 0;
  let baseId: string = '';
  let seenSerial: number = 0;
  const topicIds: string[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        era = reader.int64();
        break;
      case 16:
        metadataLevel = reader.int32();
        break;
      case 26:
        baseId = reader.string();
        break;
      case 32:
        seenSerial = reader.int64();
        break;
      case 42:
        reader.element();
        topicIds.push(reader.string());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { era, metadataLevel, baseId, seenSerial, topicIds };
}

/** The message TakeSitePointResponse. */
export interface TakeSitePointResponse {
  readonly id: string;
  /** Whether the pages have the changes since `base_id`. Otherwise they have all metadata. */
  readonly hasBase: boolean;
  readonly firstPage: Uint8Array;
  readonly pageCount: number;
  /** Ordered by partition within each topic. */
  readonly cuts: readonly SiteCut[];
  readonly nodes: readonly SiteNode[];
  readonly highestLeaderEpoch: number;
  readonly generation: number;
  /** The version of the site if it is closed, so that the point is final. */
  readonly closedVersion?: number | undefined;
  /** Topics that the point lacks. */
  readonly incomplete: readonly string[];
  /** 0 below the feature level with serials. */
  readonly serial: number;
  /** The topics of the request that the primary neither has nor has deleted. */
  readonly unknownTopicIds: readonly string[];
  /** Whether the primary has deleted more topics than it is sure to remember, so that it may have deleted the unknown ones too. */
  readonly mayHaveForgottenDeletions: boolean;
  /** Whether all brokers of the primary are on one host. */
  readonly isOneNode: boolean;
  /** Lets this node recognize the standby even without its data directory. Empty if its settings have no key. */
  readonly pairProof: string;
}

/** Encodes and decodes {@link TakeSitePointResponse}. */
export const TakeSitePointResponse: MessageCodec<TakeSitePointResponse> = {
  encode: (message) => encodeWith(message, writeTakeSitePointResponse, hintTakeSitePointResponse(message)),
  encodeInParts: (message) => partsWith(message, writeTakeSitePointResponse),
  decode: (bytes) => readTakeSitePointResponse(ProtoReader.ofResponse(bytes)),
};

export function writeTakeSitePointResponse(writer: ProtoWriter, message: TakeSitePointResponse): void {
  if (message.pairProof !== '') {
    writer.string(message.pairProof);
    writer.tag(122);
  }
  if (message.isOneNode) {
    writer.bool(message.isOneNode);
    writer.tag(112);
  }
  if (message.mayHaveForgottenDeletions) {
    writer.bool(message.mayHaveForgottenDeletions);
    writer.tag(104);
  }
  for (let index = message.unknownTopicIds.length - 1; index >= 0; index -= 1) {
    writer.string(message.unknownTopicIds[index] as string);
    writer.tag(98);
  }
  if (message.serial !== 0) {
    writer.int64(message.serial);
    writer.tag(88);
  }
  for (let index = message.incomplete.length - 1; index >= 0; index -= 1) {
    writer.string(message.incomplete[index] as string);
    writer.tag(82);
  }
  if (message.closedVersion !== undefined) {
    writer.int64(message.closedVersion);
    writer.tag(72);
  }
  if (message.generation !== 0) {
    writer.int64(message.generation);
    writer.tag(64);
  }
  if (message.highestLeaderEpoch !== 0) {
    writer.int32(message.highestLeaderEpoch);
    writer.tag(56);
  }
  for (let index = message.nodes.length - 1; index >= 0; index -= 1) {
    const mark6 = writer.written;
    writeSiteNode(writer, message.nodes[index] as SiteNode);
    writer.lengthSince(mark6);
    writer.tag(50);
  }
  for (let index = message.cuts.length - 1; index >= 0; index -= 1) {
    const mark5 = writer.written;
    writeSiteCut(writer, message.cuts[index] as SiteCut);
    writer.lengthSince(mark5);
    writer.tag(42);
  }
  if (message.pageCount !== 0) {
    writer.int32(message.pageCount);
    writer.tag(32);
  }
  if (message.firstPage.length > 0) {
    writer.bytes(message.firstPage);
    writer.tag(26);
  }
  if (message.hasBase) {
    writer.bool(message.hasBase);
    writer.tag(16);
  }
  if (message.id !== '') {
    writer.string(message.id);
    writer.tag(10);
  }
}

export function hintTakeSitePointResponse(message: TakeSitePointResponse): number {
  let bytes = 64;
  bytes += message.firstPage.length + 8;
  return bytes;
}

export function readTakeSitePointResponse(reader: ProtoReader): TakeSitePointResponse {
  let id: string = '';
  let hasBase: boolean = false;
  let firstPage: Uint8Array = noBytes;
  let pageCount: number = 0;
  const cuts: SiteCut[] = [];
  const nodes: SiteNode[] = [];
  let highestLeaderEpoch: number = 0;
  let generation: number = 0;
  let closedVersion: number | undefined;
  const incomplete: string[] = [];
  let serial: number = 0;
  const unknownTopicIds: string[] = [];
  let mayHaveForgottenDeletions: boolean = false;
  let isOneNode: boolean = false;
  let pairProof: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        id = reader.string();
        break;
      case 16:
        hasBase = reader.bool();
        break;
      case 26:
        firstPage = reader.bytes();
        break;
      case 32:
        pageCount = reader.int32();
        break;
      case 42: {
        const outer = reader.enter();
        reader.element();
        cuts.push(readSiteCut(reader));
        reader.leave(outer);
        break;
      }
      case 50: {
        const outer = reader.enter();
        reader.element();
        nodes.push(readSiteNode(reader));
        reader.leave(outer);
        break;
      }
      case 56:
        highestLeaderEpoch = reader.int32();
        break;
      case 64:
        generation = reader.int64();
        break;
      case 72:
        closedVersion = reader.int64();
        break;
      case 82:
        reader.element();
        incomplete.push(reader.string());
        break;
      case 88:
        serial = reader.int64();
        break;
      case 98:
        reader.element();
        unknownTopicIds.push(reader.string());
        break;
      case 104:
        mayHaveForgottenDeletions = reader.bool();
        break;
      case 112:
        isOneNode = reader.bool();
        break;
      case 122:
        pairProof = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, hasBase, firstPage, pageCount, cuts, nodes, highestLeaderEpoch, generation, closedVersion, incomplete, serial, unknownTopicIds, mayHaveForgottenDeletions, isOneNode, pairProof };
}

/** The message ReadSitePageRequest. */
export interface ReadSitePageRequest {
  readonly id: string;
  readonly index: number;
}

/** Encodes and decodes {@link ReadSitePageRequest}. */
export const ReadSitePageRequest: MessageCodec<ReadSitePageRequest> = {
  encode: (message) => encodeWith(message, writeReadSitePageRequest, 0),
  decode: (bytes) => readReadSitePageRequest(new ProtoReader(bytes)),
};

export function writeReadSitePageRequest(writer: ProtoWriter, message: ReadSitePageRequest): void {
  if (message.index !== 0) {
    writer.int32(message.index);
    writer.tag(16);
  }
  if (message.id !== '') {
    writer.string(message.id);
    writer.tag(10);
  }
}

export function readReadSitePageRequest(reader: ProtoReader): ReadSitePageRequest {
  let id: string = '';
  let index: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        id = reader.string();
        break;
      case 16:
        index = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { id, index };
}

/** The message ReadSitePageResponse. */
export interface ReadSitePageResponse {
  readonly page: Uint8Array;
}

/** Encodes and decodes {@link ReadSitePageResponse}. */
export const ReadSitePageResponse: MessageCodec<ReadSitePageResponse> = {
  encode: (message) => encodeWith(message, writeReadSitePageResponse, hintReadSitePageResponse(message)),
  encodeInParts: (message) => partsWith(message, writeReadSitePageResponse),
  decode: (bytes) => readReadSitePageResponse(ProtoReader.ofResponse(bytes)),
};

export function writeReadSitePageResponse(writer: ProtoWriter, message: ReadSitePageResponse): void {
  if (message.page.length > 0) {
    writer.bytes(message.page);
    writer.tag(10);
  }
}

export function hintReadSitePageResponse(message: ReadSitePageResponse): number {
  let bytes = 64;
  bytes += message.page.length + 8;
  return bytes;
}

export function readReadSitePageResponse(reader: ProtoReader): ReadSitePageResponse {
  let page: Uint8Array = noBytes;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        page = reader.bytes();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { page };
}

/** The message ReadSiteBatchesRequest. */
export interface ReadSiteBatchesRequest {
  readonly reads: readonly SiteRead[];
}

/** Encodes and decodes {@link ReadSiteBatchesRequest}. */
export const ReadSiteBatchesRequest: MessageCodec<ReadSiteBatchesRequest> = {
  encode: (message) => encodeWith(message, writeReadSiteBatchesRequest, 0),
  decode: (bytes) => readReadSiteBatchesRequest(new ProtoReader(bytes)),
};

export function writeReadSiteBatchesRequest(writer: ProtoWriter, message: ReadSiteBatchesRequest): void {
  for (let index = message.reads.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeSiteRead(writer, message.reads[index] as SiteRead);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readReadSiteBatchesRequest(reader: ProtoReader): ReadSiteBatchesRequest {
  const reads: SiteRead[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        reads.push(readSiteRead(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { reads };
}

/** A cut, and the end of the standby's log. */
export interface SiteRead {
  readonly cut?: SiteCut | undefined;
  readonly endOffset: number;
  readonly lastEpoch: number;
  readonly removedTombstonesEnd: number;
}

/** Encodes and decodes {@link SiteRead}. */
export const SiteRead: MessageCodec<SiteRead> = {
  encode: (message) => encodeWith(message, writeSiteRead, 0),
  decode: (bytes) => readSiteRead(new ProtoReader(bytes)),
};

export function writeSiteRead(writer: ProtoWriter, message: SiteRead): void {
  if (message.removedTombstonesEnd !== 0) {
    writer.int64(message.removedTombstonesEnd);
    writer.tag(32);
  }
  if (message.lastEpoch !== 0) {
    writer.int32(message.lastEpoch);
    writer.tag(24);
  }
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(16);
  }
  if (message.cut !== undefined) {
    const mark1 = writer.written;
    writeSiteCut(writer, message.cut);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readSiteRead(reader: ProtoReader): SiteRead {
  let cut: SiteCut | undefined;
  let endOffset: number = 0;
  let lastEpoch: number = 0;
  let removedTombstonesEnd: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        cut = readSiteCut(reader);
        reader.leave(outer);
        break;
      }
      case 16:
        endOffset = reader.int64();
        break;
      case 24:
        lastEpoch = reader.int32();
        break;
      case 32:
        removedTombstonesEnd = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { cut, endOffset, lastEpoch, removedTombstonesEnd };
}

/** The message ReadSiteBatchesResponse. */
export interface ReadSiteBatchesResponse {
  /** In the order of the request. A read may have several results, and has none if the call had no room for it. */
  readonly results: readonly SiteBatches[];
}

/** Encodes and decodes {@link ReadSiteBatchesResponse}. */
export const ReadSiteBatchesResponse: MessageCodec<ReadSiteBatchesResponse> = {
  encode: (message) => encodeWith(message, writeReadSiteBatchesResponse, hintReadSiteBatchesResponse(message)),
  encodeInParts: (message) => partsWith(message, writeReadSiteBatchesResponse),
  decode: (bytes) => readReadSiteBatchesResponse(ProtoReader.ofResponse(bytes)),
};

export function writeReadSiteBatchesResponse(writer: ProtoWriter, message: ReadSiteBatchesResponse): void {
  for (let index = message.results.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeSiteBatches(writer, message.results[index] as SiteBatches);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function hintReadSiteBatchesResponse(message: ReadSiteBatchesResponse): number {
  let bytes = 64;
  for (const element of message.results) bytes += hintSiteBatches(element);
  return bytes;
}

export function readReadSiteBatchesResponse(reader: ProtoReader): ReadSiteBatchesResponse {
  const results: SiteBatches[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        results.push(readSiteBatches(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { results };
}

/** The message SiteBatches. */
export interface SiteBatches {
  readonly batches: Uint8Array;
  readonly removedTombstonesEnd: number;
  /** Why this cut cannot be copied. */
  readonly problem: string;
  readonly divergence?: SiteDivergence | undefined;
  /** The index of the read in the request. */
  readonly read: number;
}

/** Encodes and decodes {@link SiteBatches}. */
export const SiteBatches: MessageCodec<SiteBatches> = {
  encode: (message) => encodeWith(message, writeSiteBatches, hintSiteBatches(message)),
  encodeInParts: (message) => partsWith(message, writeSiteBatches),
  decode: (bytes) => readSiteBatches(new ProtoReader(bytes)),
};

export function writeSiteBatches(writer: ProtoWriter, message: SiteBatches): void {
  if (message.read !== 0) {
    writer.int32(message.read);
    writer.tag(40);
  }
  if (message.divergence !== undefined) {
    const mark4 = writer.written;
    writeSiteDivergence(writer, message.divergence);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.problem !== '') {
    writer.string(message.problem);
    writer.tag(26);
  }
  if (message.removedTombstonesEnd !== 0) {
    writer.int64(message.removedTombstonesEnd);
    writer.tag(16);
  }
  if (message.batches.length > 0) {
    writer.bytes(message.batches);
    writer.tag(10);
  }
}

export function hintSiteBatches(message: SiteBatches): number {
  let bytes = 64;
  bytes += message.batches.length + 8;
  return bytes;
}

export function readSiteBatches(reader: ProtoReader): SiteBatches {
  let batches: Uint8Array = noBytes;
  let removedTombstonesEnd: number = 0;
  let problem: string = '';
  let divergence: SiteDivergence | undefined;
  let read: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        batches = reader.bytes();
        break;
      case 16:
        removedTombstonesEnd = reader.int64();
        break;
      case 26:
        problem = reader.string();
        break;
      case 34: {
        const outer = reader.enter();
        divergence = readSiteDivergence(reader);
        reader.leave(outer);
        break;
      }
      case 40:
        read = reader.int32();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { batches, removedTombstonesEnd, problem, divergence, read };
}

/** The message SiteDivergence. */
export interface SiteDivergence {
  readonly leaderEpoch: number;
  readonly endOffset: number;
}

/** Encodes and decodes {@link SiteDivergence}. */
export const SiteDivergence: MessageCodec<SiteDivergence> = {
  encode: (message) => encodeWith(message, writeSiteDivergence, 0),
  decode: (bytes) => readSiteDivergence(new ProtoReader(bytes)),
};

export function writeSiteDivergence(writer: ProtoWriter, message: SiteDivergence): void {
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(16);
  }
  if (message.leaderEpoch !== 0) {
    writer.int32(message.leaderEpoch);
    writer.tag(8);
  }
}

export function readSiteDivergence(reader: ProtoReader): SiteDivergence {
  let leaderEpoch: number = 0;
  let endOffset: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        leaderEpoch = reader.int32();
        break;
      case 16:
        endOffset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { leaderEpoch, endOffset };
}

/** The message CloseSiteRequest. */
export interface CloseSiteRequest {
  readonly era: number;
}

/** Encodes and decodes {@link CloseSiteRequest}. */
export const CloseSiteRequest: MessageCodec<CloseSiteRequest> = {
  encode: (message) => encodeWith(message, writeCloseSiteRequest, 0),
  decode: (bytes) => readCloseSiteRequest(new ProtoReader(bytes)),
};

export function writeCloseSiteRequest(writer: ProtoWriter, message: CloseSiteRequest): void {
  if (message.era !== 0) {
    writer.int64(message.era);
    writer.tag(8);
  }
}

export function readCloseSiteRequest(reader: ProtoReader): CloseSiteRequest {
  let era: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        era = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { era };
}

/** The message CloseSiteResponse. */
export interface CloseSiteResponse {
}

/** Encodes and decodes {@link CloseSiteResponse}. */
export const CloseSiteResponse: MessageCodec<CloseSiteResponse> = {
  encode: (message) => encodeWith(message, writeCloseSiteResponse, 0),
  decode: (bytes) => readCloseSiteResponse(ProtoReader.ofResponse(bytes)),
};

export function writeCloseSiteResponse(_writer: ProtoWriter, _message: CloseSiteResponse): void {
}

export function readCloseSiteResponse(reader: ProtoReader): CloseSiteResponse {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message ReplaceSiteRequest. */
export interface ReplaceSiteRequest {
  readonly closedVersion: number;
}

/** Encodes and decodes {@link ReplaceSiteRequest}. */
export const ReplaceSiteRequest: MessageCodec<ReplaceSiteRequest> = {
  encode: (message) => encodeWith(message, writeReplaceSiteRequest, 0),
  decode: (bytes) => readReplaceSiteRequest(new ProtoReader(bytes)),
};

export function writeReplaceSiteRequest(writer: ProtoWriter, message: ReplaceSiteRequest): void {
  if (message.closedVersion !== 0) {
    writer.int64(message.closedVersion);
    writer.tag(8);
  }
}

export function readReplaceSiteRequest(reader: ProtoReader): ReplaceSiteRequest {
  let closedVersion: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        closedVersion = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { closedVersion };
}

/** The message ReplaceSiteResponse. */
export interface ReplaceSiteResponse {
}

/** Encodes and decodes {@link ReplaceSiteResponse}. */
export const ReplaceSiteResponse: MessageCodec<ReplaceSiteResponse> = {
  encode: (message) => encodeWith(message, writeReplaceSiteResponse, 0),
  decode: (bytes) => readReplaceSiteResponse(ProtoReader.ofResponse(bytes)),
};

export function writeReplaceSiteResponse(_writer: ProtoWriter, _message: ReplaceSiteResponse): void {
}

export function readReplaceSiteResponse(reader: ProtoReader): ReplaceSiteResponse {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message DescribeEraRequest. */
export interface DescribeEraRequest {
}

/** Encodes and decodes {@link DescribeEraRequest}. */
export const DescribeEraRequest: MessageCodec<DescribeEraRequest> = {
  encode: (message) => encodeWith(message, writeDescribeEraRequest, 0),
  decode: (bytes) => readDescribeEraRequest(new ProtoReader(bytes)),
};

export function writeDescribeEraRequest(_writer: ProtoWriter, _message: DescribeEraRequest): void {
}

export function readDescribeEraRequest(reader: ProtoReader): DescribeEraRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message DescribeEraResponse. */
export interface DescribeEraResponse {
  readonly era: number;
  readonly takenAtMs: number;
  readonly isFinal: boolean;
  /** Only with their offsets. */
  readonly cuts: readonly SiteCut[];
  /** The newest state of the former primary that the site had seen. Both are missing if it has stored none. */
  readonly seenSerial?: number | undefined;
  readonly seenGeneration?: number | undefined;
}

/** Encodes and decodes {@link DescribeEraResponse}. */
export const DescribeEraResponse: MessageCodec<DescribeEraResponse> = {
  encode: (message) => encodeWith(message, writeDescribeEraResponse, 0),
  decode: (bytes) => readDescribeEraResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeEraResponse(writer: ProtoWriter, message: DescribeEraResponse): void {
  if (message.seenGeneration !== undefined) {
    writer.int64(message.seenGeneration);
    writer.tag(48);
  }
  if (message.seenSerial !== undefined) {
    writer.int64(message.seenSerial);
    writer.tag(40);
  }
  for (let index = message.cuts.length - 1; index >= 0; index -= 1) {
    const mark4 = writer.written;
    writeSiteCut(writer, message.cuts[index] as SiteCut);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.isFinal) {
    writer.bool(message.isFinal);
    writer.tag(24);
  }
  if (message.takenAtMs !== 0) {
    writer.int64(message.takenAtMs);
    writer.tag(16);
  }
  if (message.era !== 0) {
    writer.int64(message.era);
    writer.tag(8);
  }
}

export function readDescribeEraResponse(reader: ProtoReader): DescribeEraResponse {
  let era: number = 0;
  let takenAtMs: number = 0;
  let isFinal: boolean = false;
  const cuts: SiteCut[] = [];
  let seenSerial: number | undefined;
  let seenGeneration: number | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        era = reader.int64();
        break;
      case 16:
        takenAtMs = reader.int64();
        break;
      case 24:
        isFinal = reader.bool();
        break;
      case 34: {
        const outer = reader.enter();
        reader.element();
        cuts.push(readSiteCut(reader));
        reader.leave(outer);
        break;
      }
      case 40:
        seenSerial = reader.int64();
        break;
      case 48:
        seenGeneration = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { era, takenAtMs, isFinal, cuts, seenSerial, seenGeneration };
}

/** The message ReachCutsRequest. */
export interface ReachCutsRequest {
  readonly attempt: string;
  /** The work ends when the site has another version. Its phase tells whether the leader copies, or cuts back. */
  readonly version: number;
  readonly cuts: readonly SiteCut[];
  readonly nodes: readonly SiteNode[];
  /** A volume is full, so the leader deletes the records below the starts of these cuts before their point is complete. */
  readonly freesSpace: boolean;
}

/** Encodes and decodes {@link ReachCutsRequest}. */
export const ReachCutsRequest: MessageCodec<ReachCutsRequest> = {
  encode: (message) => encodeWith(message, writeReachCutsRequest, 0),
  decode: (bytes) => readReachCutsRequest(new ProtoReader(bytes)),
};

export function writeReachCutsRequest(writer: ProtoWriter, message: ReachCutsRequest): void {
  if (message.freesSpace) {
    writer.bool(message.freesSpace);
    writer.tag(40);
  }
  for (let index = message.nodes.length - 1; index >= 0; index -= 1) {
    const mark4 = writer.written;
    writeSiteNode(writer, message.nodes[index] as SiteNode);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  for (let index = message.cuts.length - 1; index >= 0; index -= 1) {
    const mark3 = writer.written;
    writeSiteCut(writer, message.cuts[index] as SiteCut);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.version !== 0) {
    writer.int64(message.version);
    writer.tag(16);
  }
  if (message.attempt !== '') {
    writer.string(message.attempt);
    writer.tag(10);
  }
}

export function readReachCutsRequest(reader: ProtoReader): ReachCutsRequest {
  let attempt: string = '';
  let version: number = 0;
  const cuts: SiteCut[] = [];
  const nodes: SiteNode[] = [];
  let freesSpace: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        attempt = reader.string();
        break;
      case 16:
        version = reader.int64();
        break;
      case 26: {
        const outer = reader.enter();
        reader.element();
        cuts.push(readSiteCut(reader));
        reader.leave(outer);
        break;
      }
      case 34: {
        const outer = reader.enter();
        reader.element();
        nodes.push(readSiteNode(reader));
        reader.leave(outer);
        break;
      }
      case 40:
        freesSpace = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { attempt, version, cuts, nodes, freesSpace };
}

/** The message ReachCutsResponse. */
export interface ReachCutsResponse {
  readonly hasEnded: boolean;
  readonly problem: string;
  readonly remainingOffsets: number;
  readonly lacking: readonly SiteLack[];
  /** Whether the problem is that the primary lacks records of this site. */
  readonly hasDiverged: boolean;
}

/** Encodes and decodes {@link ReachCutsResponse}. */
export const ReachCutsResponse: MessageCodec<ReachCutsResponse> = {
  encode: (message) => encodeWith(message, writeReachCutsResponse, 0),
  decode: (bytes) => readReachCutsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeReachCutsResponse(writer: ProtoWriter, message: ReachCutsResponse): void {
  if (message.hasDiverged) {
    writer.bool(message.hasDiverged);
    writer.tag(40);
  }
  for (let index = message.lacking.length - 1; index >= 0; index -= 1) {
    const mark4 = writer.written;
    writeSiteLack(writer, message.lacking[index] as SiteLack);
    writer.lengthSince(mark4);
    writer.tag(34);
  }
  if (message.remainingOffsets !== 0) {
    writer.int64(message.remainingOffsets);
    writer.tag(24);
  }
  if (message.problem !== '') {
    writer.string(message.problem);
    writer.tag(18);
  }
  if (message.hasEnded) {
    writer.bool(message.hasEnded);
    writer.tag(8);
  }
}

export function readReachCutsResponse(reader: ProtoReader): ReachCutsResponse {
  let hasEnded: boolean = false;
  let problem: string = '';
  let remainingOffsets: number = 0;
  const lacking: SiteLack[] = [];
  let hasDiverged: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        hasEnded = reader.bool();
        break;
      case 18:
        problem = reader.string();
        break;
      case 24:
        remainingOffsets = reader.int64();
        break;
      case 34: {
        const outer = reader.enter();
        reader.element();
        lacking.push(readSiteLack(reader));
        reader.leave(outer);
        break;
      }
      case 40:
        hasDiverged = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { hasEnded, problem, remainingOffsets, lacking, hasDiverged };
}

/** The message RewindToCutsRequest. */
export interface RewindToCutsRequest {
  readonly work?: ReachCutsRequest | undefined;
}

/** Encodes and decodes {@link RewindToCutsRequest}. */
export const RewindToCutsRequest: MessageCodec<RewindToCutsRequest> = {
  encode: (message) => encodeWith(message, writeRewindToCutsRequest, 0),
  decode: (bytes) => readRewindToCutsRequest(new ProtoReader(bytes)),
};

export function writeRewindToCutsRequest(writer: ProtoWriter, message: RewindToCutsRequest): void {
  if (message.work !== undefined) {
    const mark1 = writer.written;
    writeReachCutsRequest(writer, message.work);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readRewindToCutsRequest(reader: ProtoReader): RewindToCutsRequest {
  let work: ReachCutsRequest | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        work = readReachCutsRequest(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { work };
}

/** The message RewindToCutsResponse. */
export interface RewindToCutsResponse {
  readonly progress?: ReachCutsResponse | undefined;
}

/** Encodes and decodes {@link RewindToCutsResponse}. */
export const RewindToCutsResponse: MessageCodec<RewindToCutsResponse> = {
  encode: (message) => encodeWith(message, writeRewindToCutsResponse, 0),
  decode: (bytes) => readRewindToCutsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeRewindToCutsResponse(writer: ProtoWriter, message: RewindToCutsResponse): void {
  if (message.progress !== undefined) {
    const mark1 = writer.written;
    writeReachCutsResponse(writer, message.progress);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readRewindToCutsResponse(reader: ProtoReader): RewindToCutsResponse {
  let progress: ReachCutsResponse | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        progress = readReachCutsResponse(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { progress };
}

/** The oldest records of a partition, which the primary has and the standby has deleted. */
export interface SiteLack {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
}

/** Encodes and decodes {@link SiteLack}. */
export const SiteLack: MessageCodec<SiteLack> = {
  encode: (message) => encodeWith(message, writeSiteLack, 0),
  decode: (bytes) => readSiteLack(new ProtoReader(bytes)),
};

export function writeSiteLack(writer: ProtoWriter, message: SiteLack): void {
  if (message.endOffset !== 0) {
    writer.int64(message.endOffset);
    writer.tag(32);
  }
  if (message.startOffset !== 0) {
    writer.int64(message.startOffset);
    writer.tag(24);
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

export function readSiteLack(reader: ProtoReader): SiteLack {
  let topic: string = '';
  let partition: number = 0;
  let startOffset: number = 0;
  let endOffset: number = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        topic = reader.string();
        break;
      case 16:
        partition = reader.int32();
        break;
      case 24:
        startOffset = reader.int64();
        break;
      case 32:
        endOffset = reader.int64();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { topic, partition, startOffset, endOffset };
}

/** The message DescribeOwnRoundRequest. */
export interface DescribeOwnRoundRequest {
}

/** Encodes and decodes {@link DescribeOwnRoundRequest}. */
export const DescribeOwnRoundRequest: MessageCodec<DescribeOwnRoundRequest> = {
  encode: (message) => encodeWith(message, writeDescribeOwnRoundRequest, 0),
  decode: (bytes) => readDescribeOwnRoundRequest(new ProtoReader(bytes)),
};

export function writeDescribeOwnRoundRequest(_writer: ProtoWriter, _message: DescribeOwnRoundRequest): void {
}

export function readDescribeOwnRoundRequest(reader: ProtoReader): DescribeOwnRoundRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message DescribeOwnRoundResponse. */
export interface DescribeOwnRoundResponse {
  readonly problem: string;
  readonly remainingOffsets: number;
  /** Those of the newest point. */
  readonly lacking: readonly SiteLack[];
  /** Set while the standby does not follow because its primary has gone backwards. It includes the advice. */
  readonly stopReason: string;
}

/** Encodes and decodes {@link DescribeOwnRoundResponse}. */
export const DescribeOwnRoundResponse: MessageCodec<DescribeOwnRoundResponse> = {
  encode: (message) => encodeWith(message, writeDescribeOwnRoundResponse, 0),
  decode: (bytes) => readDescribeOwnRoundResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeOwnRoundResponse(writer: ProtoWriter, message: DescribeOwnRoundResponse): void {
  if (message.stopReason !== '') {
    writer.string(message.stopReason);
    writer.tag(34);
  }
  for (let index = message.lacking.length - 1; index >= 0; index -= 1) {
    const mark3 = writer.written;
    writeSiteLack(writer, message.lacking[index] as SiteLack);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.remainingOffsets !== 0) {
    writer.int64(message.remainingOffsets);
    writer.tag(16);
  }
  if (message.problem !== '') {
    writer.string(message.problem);
    writer.tag(10);
  }
}

export function readDescribeOwnRoundResponse(reader: ProtoReader): DescribeOwnRoundResponse {
  let problem: string = '';
  let remainingOffsets: number = 0;
  const lacking: SiteLack[] = [];
  let stopReason: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        problem = reader.string();
        break;
      case 16:
        remainingOffsets = reader.int64();
        break;
      case 26: {
        const outer = reader.enter();
        reader.element();
        lacking.push(readSiteLack(reader));
        reader.leave(outer);
        break;
      }
      case 34:
        stopReason = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { problem, remainingOffsets, lacking, stopReason };
}

/** The message DescribeOwnVolumeRequest. */
export interface DescribeOwnVolumeRequest {
}

/** Encodes and decodes {@link DescribeOwnVolumeRequest}. */
export const DescribeOwnVolumeRequest: MessageCodec<DescribeOwnVolumeRequest> = {
  encode: (message) => encodeWith(message, writeDescribeOwnVolumeRequest, 0),
  decode: (bytes) => readDescribeOwnVolumeRequest(new ProtoReader(bytes)),
};

export function writeDescribeOwnVolumeRequest(_writer: ProtoWriter, _message: DescribeOwnVolumeRequest): void {
}

export function readDescribeOwnVolumeRequest(reader: ProtoReader): DescribeOwnVolumeRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message DescribeOwnVolumeResponse. */
export interface DescribeOwnVolumeResponse {
  /** The paths of the files in `logs/set-aside`. */
  readonly setAsidePaths: readonly string[];
  /** Whether the volume has less than `log.min.free.bytes`. */
  readonly isFull: boolean;
  /** See `DescribeStandbyResponse.kept_paths`. */
  readonly keptPaths: readonly string[];
}

/** Encodes and decodes {@link DescribeOwnVolumeResponse}. */
export const DescribeOwnVolumeResponse: MessageCodec<DescribeOwnVolumeResponse> = {
  encode: (message) => encodeWith(message, writeDescribeOwnVolumeResponse, 0),
  decode: (bytes) => readDescribeOwnVolumeResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDescribeOwnVolumeResponse(writer: ProtoWriter, message: DescribeOwnVolumeResponse): void {
  for (let index = message.keptPaths.length - 1; index >= 0; index -= 1) {
    writer.string(message.keptPaths[index] as string);
    writer.tag(26);
  }
  if (message.isFull) {
    writer.bool(message.isFull);
    writer.tag(16);
  }
  for (let index = message.setAsidePaths.length - 1; index >= 0; index -= 1) {
    writer.string(message.setAsidePaths[index] as string);
    writer.tag(10);
  }
}

export function readDescribeOwnVolumeResponse(reader: ProtoReader): DescribeOwnVolumeResponse {
  const setAsidePaths: string[] = [];
  let isFull: boolean = false;
  const keptPaths: string[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        reader.element();
        setAsidePaths.push(reader.string());
        break;
      case 16:
        isFull = reader.bool();
        break;
      case 26:
        reader.element();
        keptPaths.push(reader.string());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { setAsidePaths, isFull, keptPaths };
}

/** Served on the gRPC port. Each call has the secret of the pair in the header `ottla-pair-secret`, and no login. */
export const sitesService: {
  readonly exchangeSites: RpcMethod<ExchangeSitesRequest, ExchangeSitesResponse>;
  readonly takeSitePoint: RpcMethod<TakeSitePointRequest, TakeSitePointResponse>;
  /** To the node that has taken the point. */
  readonly readSitePage: RpcMethod<ReadSitePageRequest, ReadSitePageResponse>;
  readonly readSiteBatches: RpcMethod<ReadSiteBatchesRequest, ReadSiteBatchesResponse>;
  /** Closes the primary for a switch. */
  readonly closeSite: RpcMethod<CloseSiteRequest, CloseSiteResponse>;
  /** The standby has the final point, so the closed site never opens again in this era. */
  readonly replaceSite: RpcMethod<ReplaceSiteRequest, ReplaceSiteResponse>;
  /** The point at which the site was promoted. */
  readonly describeEra: RpcMethod<DescribeEraRequest, DescribeEraResponse>;
} = {
  exchangeSites: {
    path: '/ottla.peer.v1.Sites/ExchangeSites',
    kind: 'unary',
    request: ExchangeSitesRequest,
    response: ExchangeSitesResponse,
  },
  takeSitePoint: {
    path: '/ottla.peer.v1.Sites/TakeSitePoint',
    kind: 'unary',
    request: TakeSitePointRequest,
    response: TakeSitePointResponse,
  },
  readSitePage: {
    path: '/ottla.peer.v1.Sites/ReadSitePage',
    kind: 'unary',
    request: ReadSitePageRequest,
    response: ReadSitePageResponse,
  },
  readSiteBatches: {
    path: '/ottla.peer.v1.Sites/ReadSiteBatches',
    kind: 'serverStream',
    request: ReadSiteBatchesRequest,
    response: ReadSiteBatchesResponse,
  },
  closeSite: {
    path: '/ottla.peer.v1.Sites/CloseSite',
    kind: 'unary',
    request: CloseSiteRequest,
    response: CloseSiteResponse,
  },
  replaceSite: {
    path: '/ottla.peer.v1.Sites/ReplaceSite',
    kind: 'unary',
    request: ReplaceSiteRequest,
    response: ReplaceSiteResponse,
  },
  describeEra: {
    path: '/ottla.peer.v1.Sites/DescribeEra',
    kind: 'unary',
    request: DescribeEraRequest,
    response: DescribeEraResponse,
  },
};

/** Carried by `PeerCalls.Carry`. */
export const peerStandbyService: {
  /** Begins the work of a leader, or reports on it. It waits a moment for its end. */
  readonly reachCuts: RpcMethod<ReachCutsRequest, ReachCutsResponse>;
  /** Like `ReachCuts`, but the leader sets aside the records that the primary does not have, and copies nothing. */
  readonly rewindToCuts: RpcMethod<RewindToCutsRequest, RewindToCutsResponse>;
  readonly describeOwnRound: RpcMethod<DescribeOwnRoundRequest, DescribeOwnRoundResponse>;
  /** Every broker serves it, also if its cluster is not paired. */
  readonly describeOwnVolume: RpcMethod<DescribeOwnVolumeRequest, DescribeOwnVolumeResponse>;
} = {
  reachCuts: {
    path: '/ottla.peer.v1.PeerStandby/ReachCuts',
    kind: 'unary',
    request: ReachCutsRequest,
    response: ReachCutsResponse,
  },
  rewindToCuts: {
    path: '/ottla.peer.v1.PeerStandby/RewindToCuts',
    kind: 'unary',
    request: RewindToCutsRequest,
    response: RewindToCutsResponse,
  },
  describeOwnRound: {
    path: '/ottla.peer.v1.PeerStandby/DescribeOwnRound',
    kind: 'unary',
    request: DescribeOwnRoundRequest,
    response: DescribeOwnRoundResponse,
  },
  describeOwnVolume: {
    path: '/ottla.peer.v1.PeerStandby/DescribeOwnVolume',
    kind: 'unary',
    request: DescribeOwnVolumeRequest,
    response: DescribeOwnVolumeResponse,
  },
};
