/** Made by scripts/generate.ts from ottla/v1/acls.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, type ProtoWriter } from '../codec/proto-writer.ts';
import { readItemError, writeItemError, type ItemError } from './common.ts';

/** The enumeration AclResourceType. */
export const AclResourceType = {
  unspecified: 0,
  topic: 2,
  group: 3,
  /** Its only name is `kafka-cluster`. */
  cluster: 4,
  transactionalId: 5,
  delegationToken: 6,
  user: 7,
  key: 100,
  election: 101,
  lock: 102,
  subject: 103,
  /** A value that this version does not know. */
  unrecognized: -1,
} as const;
export type AclResourceType = (typeof AclResourceType)[keyof typeof AclResourceType];

function knownAclResourceType(value: number): AclResourceType {
  return value >= 0 && value <= 103 ? (value as AclResourceType) : AclResourceType.unrecognized;
}

/** The enumeration AclPattern. */
export const AclPattern = {
  unspecified: 0,
  /** Only in filters: every ACL that applies to the resource of this name. */
  match: 2,
  /** The resource of this name, or all resources if the name is `*`. */
  literal: 3,
  prefixed: 4,
  /** A value that this version does not know. */
  unrecognized: -1,
} as const;
export type AclPattern = (typeof AclPattern)[keyof typeof AclPattern];

function knownAclPattern(value: number): AclPattern {
  return value >= 0 && value <= 4 ? (value as AclPattern) : AclPattern.unrecognized;
}

/** READ, WRITE, DELETE and ALTER include DESCRIBE. ALTER_CONFIGS includes DESCRIBE_CONFIGS. */
export const AclOperation = {
  unspecified: 0,
  all: 2,
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  clusterAction: 9,
  describeConfigs: 10,
  alterConfigs: 11,
  idempotentWrite: 12,
  createTokens: 13,
  describeTokens: 14,
  twoPhaseCommit: 15,
  /** A value that this version does not know. */
  unrecognized: -1,
} as const;
export type AclOperation = (typeof AclOperation)[keyof typeof AclOperation];

function knownAclOperation(value: number): AclOperation {
  return value >= 0 && value <= 15 ? (value as AclOperation) : AclOperation.unrecognized;
}

/** The enumeration AclPermission. */
export const AclPermission = {
  unspecified: 0,
  deny: 2,
  allow: 3,
  /** A value that this version does not know. */
  unrecognized: -1,
} as const;
export type AclPermission = (typeof AclPermission)[keyof typeof AclPermission];

function knownAclPermission(value: number): AclPermission {
  return value >= 0 && value <= 3 ? (value as AclPermission) : AclPermission.unrecognized;
}

/** The enumeration AccessReason. */
export const AccessReason = {
  unspecified: 0,
  acl: 1,
  /** The resource has ACLs, but none for this user, host and operation. */
  noMatch: 2,
  /** The resource has no ACLs, so `allow.everyone.if.no.acl.found` decides. */
  noAcls: 3,
  superUser: 4,
  /** The node allows everything. */
  notEnforced: 5,
  /** A value that this version does not know. */
  unrecognized: -1,
} as const;
export type AccessReason = (typeof AccessReason)[keyof typeof AccessReason];

function knownAccessReason(value: number): AccessReason {
  return value >= 0 && value <= 5 ? (value as AccessReason) : AccessReason.unrecognized;
}

/** An ACL, or a filter. In a filter, a field that is not set matches every value. */
export interface Acl {
  readonly resourceType: AclResourceType;
  readonly resourceName: string;
  readonly pattern: AclPattern;
  /** `User:alice`, `Group:ops`, or `User:*` for all users. */
  readonly principal: string;
  /** The IP address of the client, or `*`. */
  readonly host: string;
  readonly operation: AclOperation;
  readonly permission: AclPermission;
}

/** Encodes and decodes {@link Acl}. */
export const Acl: MessageCodec<Acl> = {
  encode: (message) => encodeWith(message, writeAcl, 0),
  decode: (bytes) => readAcl(new ProtoReader(bytes)),
};

export function writeAcl(writer: ProtoWriter, message: Acl): void {
  if (message.permission !== 0) {
    writer.int32(message.permission);
    writer.tag(56);
  }
  if (message.operation !== 0) {
    writer.int32(message.operation);
    writer.tag(48);
  }
  if (message.host !== '') {
    writer.string(message.host);
    writer.tag(42);
  }
  if (message.principal !== '') {
    writer.string(message.principal);
    writer.tag(34);
  }
  if (message.pattern !== 0) {
    writer.int32(message.pattern);
    writer.tag(24);
  }
  if (message.resourceName !== '') {
    writer.string(message.resourceName);
    writer.tag(18);
  }
  if (message.resourceType !== 0) {
    writer.int32(message.resourceType);
    writer.tag(8);
  }
}

export function readAcl(reader: ProtoReader): Acl {
  let resourceType: AclResourceType = 0;
  let resourceName: string = '';
  let pattern: AclPattern = 0;
  let principal: string = '';
  let host: string = '';
  let operation: AclOperation = 0;
  let permission: AclPermission = 0;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        resourceType = knownAclResourceType(reader.int32());
        break;
      case 18:
        resourceName = reader.string();
        break;
      case 24:
        pattern = knownAclPattern(reader.int32());
        break;
      case 34:
        principal = reader.string();
        break;
      case 42:
        host = reader.string();
        break;
      case 48:
        operation = knownAclOperation(reader.int32());
        break;
      case 56:
        permission = knownAclPermission(reader.int32());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { resourceType, resourceName, pattern, principal, host, operation, permission };
}

/** The message CreateAclsRequest. */
export interface CreateAclsRequest {
  readonly acls: readonly Acl[];
}

/** Encodes and decodes {@link CreateAclsRequest}. */
export const CreateAclsRequest: MessageCodec<CreateAclsRequest> = {
  encode: (message) => encodeWith(message, writeCreateAclsRequest, 0),
  decode: (bytes) => readCreateAclsRequest(new ProtoReader(bytes)),
};

export function writeCreateAclsRequest(writer: ProtoWriter, message: CreateAclsRequest): void {
  for (let index = message.acls.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeAcl(writer, message.acls[index] as Acl);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readCreateAclsRequest(reader: ProtoReader): CreateAclsRequest {
  const acls: Acl[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        acls.push(readAcl(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { acls };
}

/** The message CreateAclsResponse. */
export interface CreateAclsResponse {
  /** In the order of the request. */
  readonly results: readonly CreatedAcl[];
}

/** Encodes and decodes {@link CreateAclsResponse}. */
export const CreateAclsResponse: MessageCodec<CreateAclsResponse> = {
  encode: (message) => encodeWith(message, writeCreateAclsResponse, 0),
  decode: (bytes) => readCreateAclsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeCreateAclsResponse(writer: ProtoWriter, message: CreateAclsResponse): void {
  for (let index = message.results.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeCreatedAcl(writer, message.results[index] as CreatedAcl);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readCreateAclsResponse(reader: ProtoReader): CreateAclsResponse {
  const results: CreatedAcl[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        results.push(readCreatedAcl(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { results };
}

/** The message CreatedAcl. */
export interface CreatedAcl {
  readonly error?: ItemError | undefined;
}

/** Encodes and decodes {@link CreatedAcl}. */
export const CreatedAcl: MessageCodec<CreatedAcl> = {
  encode: (message) => encodeWith(message, writeCreatedAcl, 0),
  decode: (bytes) => readCreatedAcl(new ProtoReader(bytes)),
};

export function writeCreatedAcl(writer: ProtoWriter, message: CreatedAcl): void {
  if (message.error !== undefined) {
    const mark1 = writer.written;
    writeItemError(writer, message.error);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readCreatedAcl(reader: ProtoReader): CreatedAcl {
  let error: ItemError | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        error = readItemError(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { error };
}

/** The message DeleteAclsRequest. */
export interface DeleteAclsRequest {
  readonly filters: readonly Acl[];
}

/** Encodes and decodes {@link DeleteAclsRequest}. */
export const DeleteAclsRequest: MessageCodec<DeleteAclsRequest> = {
  encode: (message) => encodeWith(message, writeDeleteAclsRequest, 0),
  decode: (bytes) => readDeleteAclsRequest(new ProtoReader(bytes)),
};

export function writeDeleteAclsRequest(writer: ProtoWriter, message: DeleteAclsRequest): void {
  for (let index = message.filters.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeAcl(writer, message.filters[index] as Acl);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readDeleteAclsRequest(reader: ProtoReader): DeleteAclsRequest {
  const filters: Acl[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        filters.push(readAcl(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { filters };
}

/** The message DeleteAclsResponse. */
export interface DeleteAclsResponse {
  /** In the order of the request. */
  readonly results: readonly DeletedAcls[];
}

/** Encodes and decodes {@link DeleteAclsResponse}. */
export const DeleteAclsResponse: MessageCodec<DeleteAclsResponse> = {
  encode: (message) => encodeWith(message, writeDeleteAclsResponse, 0),
  decode: (bytes) => readDeleteAclsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDeleteAclsResponse(writer: ProtoWriter, message: DeleteAclsResponse): void {
  for (let index = message.results.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeDeletedAcls(writer, message.results[index] as DeletedAcls);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readDeleteAclsResponse(reader: ProtoReader): DeleteAclsResponse {
  const results: DeletedAcls[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        results.push(readDeletedAcls(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { results };
}

/** The message DeletedAcls. */
export interface DeletedAcls {
  readonly error?: ItemError | undefined;
  /** Without those that an earlier filter has deleted. */
  readonly acls: readonly Acl[];
}

/** Encodes and decodes {@link DeletedAcls}. */
export const DeletedAcls: MessageCodec<DeletedAcls> = {
  encode: (message) => encodeWith(message, writeDeletedAcls, 0),
  decode: (bytes) => readDeletedAcls(new ProtoReader(bytes)),
};

export function writeDeletedAcls(writer: ProtoWriter, message: DeletedAcls): void {
  for (let index = message.acls.length - 1; index >= 0; index -= 1) {
    const mark2 = writer.written;
    writeAcl(writer, message.acls[index] as Acl);
    writer.lengthSince(mark2);
    writer.tag(18);
  }
  if (message.error !== undefined) {
    const mark1 = writer.written;
    writeItemError(writer, message.error);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readDeletedAcls(reader: ProtoReader): DeletedAcls {
  let error: ItemError | undefined;
  const acls: Acl[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        error = readItemError(reader);
        reader.leave(outer);
        break;
      }
      case 18: {
        const outer = reader.enter();
        reader.element();
        acls.push(readAcl(reader));
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { error, acls };
}

/** The message ListAclsRequest. */
export interface ListAclsRequest {
  readonly filter?: Acl | undefined;
  /** `next_page` of the previous response. Empty: the first page. */
  readonly page: string;
}

/** Encodes and decodes {@link ListAclsRequest}. */
export const ListAclsRequest: MessageCodec<ListAclsRequest> = {
  encode: (message) => encodeWith(message, writeListAclsRequest, 0),
  decode: (bytes) => readListAclsRequest(new ProtoReader(bytes)),
};

export function writeListAclsRequest(writer: ProtoWriter, message: ListAclsRequest): void {
  if (message.page !== '') {
    writer.string(message.page);
    writer.tag(18);
  }
  if (message.filter !== undefined) {
    const mark1 = writer.written;
    writeAcl(writer, message.filter);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readListAclsRequest(reader: ProtoReader): ListAclsRequest {
  let filter: Acl | undefined;
  let page: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        filter = readAcl(reader);
        reader.leave(outer);
        break;
      }
      case 18:
        page = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { filter, page };
}

/** The message ListAclsResponse. */
export interface ListAclsResponse {
  readonly acls: readonly Acl[];
  /** Empty: this is the last page. */
  readonly nextPage: string;
}

/** Encodes and decodes {@link ListAclsResponse}. */
export const ListAclsResponse: MessageCodec<ListAclsResponse> = {
  encode: (message) => encodeWith(message, writeListAclsResponse, 0),
  decode: (bytes) => readListAclsResponse(ProtoReader.ofResponse(bytes)),
};

export function writeListAclsResponse(writer: ProtoWriter, message: ListAclsResponse): void {
  if (message.nextPage !== '') {
    writer.string(message.nextPage);
    writer.tag(18);
  }
  for (let index = message.acls.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeAcl(writer, message.acls[index] as Acl);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readListAclsResponse(reader: ProtoReader): ListAclsResponse {
  const acls: Acl[] = [];
  let nextPage: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        acls.push(readAcl(reader));
        reader.leave(outer);
        break;
      }
      case 18:
        nextPage = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { acls, nextPage };
}

/** The message CheckAccessRequest. */
export interface CheckAccessRequest {
  /** `User:alice`, or `Group:ops` for a member without rules of its own. */
  readonly principal: string;
  /** Empty: an address that no ACL names. */
  readonly host: string;
  readonly operation: AclOperation;
  readonly resourceType: AclResourceType;
  readonly resourceName: string;
  /** The groups of the user, without `Group:`. The cluster stores no memberships. */
  readonly groups: readonly string[];
}

/** Encodes and decodes {@link CheckAccessRequest}. */
export const CheckAccessRequest: MessageCodec<CheckAccessRequest> = {
  encode: (message) => encodeWith(message, writeCheckAccessRequest, 0),
  decode: (bytes) => readCheckAccessRequest(new ProtoReader(bytes)),
};

export function writeCheckAccessRequest(writer: ProtoWriter, message: CheckAccessRequest): void {
  for (let index = message.groups.length - 1; index >= 0; index -= 1) {
    writer.string(message.groups[index] as string);
    writer.tag(50);
  }
  if (message.resourceName !== '') {
    writer.string(message.resourceName);
    writer.tag(42);
  }
  if (message.resourceType !== 0) {
    writer.int32(message.resourceType);
    writer.tag(32);
  }
  if (message.operation !== 0) {
    writer.int32(message.operation);
    writer.tag(24);
  }
  if (message.host !== '') {
    writer.string(message.host);
    writer.tag(18);
  }
  if (message.principal !== '') {
    writer.string(message.principal);
    writer.tag(10);
  }
}

export function readCheckAccessRequest(reader: ProtoReader): CheckAccessRequest {
  let principal: string = '';
  let host: string = '';
  let operation: AclOperation = 0;
  let resourceType: AclResourceType = 0;
  let resourceName: string = '';
  const groups: string[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        principal = reader.string();
        break;
      case 18:
        host = reader.string();
        break;
      case 24:
        operation = knownAclOperation(reader.int32());
        break;
      case 32:
        resourceType = knownAclResourceType(reader.int32());
        break;
      case 42:
        resourceName = reader.string();
        break;
      case 50:
        reader.element();
        groups.push(reader.string());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { principal, host, operation, resourceType, resourceName, groups };
}

/** The message CheckAccessResponse. */
export interface CheckAccessResponse {
  readonly allowed: boolean;
  readonly reason: AccessReason;
  /** The ACL that decides, if the reason is ACL. */
  readonly acl?: Acl | undefined;
}

/** Encodes and decodes {@link CheckAccessResponse}. */
export const CheckAccessResponse: MessageCodec<CheckAccessResponse> = {
  encode: (message) => encodeWith(message, writeCheckAccessResponse, 0),
  decode: (bytes) => readCheckAccessResponse(ProtoReader.ofResponse(bytes)),
};

export function writeCheckAccessResponse(writer: ProtoWriter, message: CheckAccessResponse): void {
  if (message.acl !== undefined) {
    const mark3 = writer.written;
    writeAcl(writer, message.acl);
    writer.lengthSince(mark3);
    writer.tag(26);
  }
  if (message.reason !== 0) {
    writer.int32(message.reason);
    writer.tag(16);
  }
  if (message.allowed) {
    writer.bool(message.allowed);
    writer.tag(8);
  }
}

export function readCheckAccessResponse(reader: ProtoReader): CheckAccessResponse {
  let allowed: boolean = false;
  let reason: AccessReason = 0;
  let acl: Acl | undefined;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 8:
        allowed = reader.bool();
        break;
      case 16:
        reason = knownAccessReason(reader.int32());
        break;
      case 26: {
        const outer = reader.enter();
        acl = readAcl(reader);
        reader.leave(outer);
        break;
      }
      default:
        reader.skip(tag);
    }
  }
  return { allowed, reason, acl };
}

/** The methods of the service ottla.v1.Acls. */
export const aclsService: {
  /** An ACL that exists already is a success. */
  readonly createAcls: RpcMethod<CreateAclsRequest, CreateAclsResponse>;
  readonly deleteAcls: RpcMethod<DeleteAclsRequest, DeleteAclsResponse>;
  readonly listAcls: RpcMethod<ListAclsRequest, ListAclsResponse>;
  /** Whether the responding node allows a user an operation, and why. */
  readonly checkAccess: RpcMethod<CheckAccessRequest, CheckAccessResponse>;
} = {
  createAcls: {
    path: '/ottla.v1.Acls/CreateAcls',
    kind: 'unary',
    request: CreateAclsRequest,
    response: CreateAclsResponse,
  },
  deleteAcls: {
    path: '/ottla.v1.Acls/DeleteAcls',
    kind: 'unary',
    request: DeleteAclsRequest,
    response: DeleteAclsResponse,
  },
  listAcls: {
    path: '/ottla.v1.Acls/ListAcls',
    kind: 'unary',
    request: ListAclsRequest,
    response: ListAclsResponse,
  },
  checkAccess: {
    path: '/ottla.v1.Acls/CheckAccess',
    kind: 'unary',
    request: CheckAccessRequest,
    response: CheckAccessResponse,
  },
};
