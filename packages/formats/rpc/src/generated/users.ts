/** Made by scripts/generate.ts from ottla/v1/users.proto. Do not edit. */
import type { MessageCodec, RpcMethod } from '@ottla/base';
import { ProtoReader } from '../codec/proto-reader.ts';
import { encodeWith, type ProtoWriter } from '../codec/proto-writer.ts';
import { readItemError, writeItemError, type ItemError } from './common.ts';

/** The message ListUsersRequest. */
export interface ListUsersRequest {
}

/** Encodes and decodes {@link ListUsersRequest}. */
export const ListUsersRequest: MessageCodec<ListUsersRequest> = {
  encode: (message) => encodeWith(message, writeListUsersRequest, 0),
  decode: (bytes) => readListUsersRequest(new ProtoReader(bytes)),
};

export function writeListUsersRequest(_writer: ProtoWriter, _message: ListUsersRequest): void {
}

export function readListUsersRequest(reader: ProtoReader): ListUsersRequest {
  while (reader.more()) {
    const tag = reader.tag();
    reader.skip(tag);
  }
  return {};
}

/** The message ListUsersResponse. */
export interface ListUsersResponse {
  readonly users: readonly UserListing[];
  /** The users who may have two valid passwords, because their credentials are not known to come from one. */
  readonly unpaired: readonly string[];
}

/** Encodes and decodes {@link ListUsersResponse}. */
export const ListUsersResponse: MessageCodec<ListUsersResponse> = {
  encode: (message) => encodeWith(message, writeListUsersResponse, 0),
  decode: (bytes) => readListUsersResponse(ProtoReader.ofResponse(bytes)),
};

export function writeListUsersResponse(writer: ProtoWriter, message: ListUsersResponse): void {
  for (let index = message.unpaired.length - 1; index >= 0; index -= 1) {
    writer.string(message.unpaired[index] as string);
    writer.tag(18);
  }
  for (let index = message.users.length - 1; index >= 0; index -= 1) {
    const mark1 = writer.written;
    writeUserListing(writer, message.users[index] as UserListing);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readListUsersResponse(reader: ProtoReader): ListUsersResponse {
  const users: UserListing[] = [];
  const unpaired: string[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10: {
        const outer = reader.enter();
        reader.element();
        users.push(readUserListing(reader));
        reader.leave(outer);
        break;
      }
      case 18:
        reader.element();
        unpaired.push(reader.string());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { users, unpaired };
}

/** The message UserListing. */
export interface UserListing {
  readonly name: string;
  /** SCRAM-SHA-256, SCRAM-SHA-512 or both. Each of them also serves PLAIN and Basic, unless only the other one is enabled. */
  readonly mechanisms: readonly string[];
}

/** Encodes and decodes {@link UserListing}. */
export const UserListing: MessageCodec<UserListing> = {
  encode: (message) => encodeWith(message, writeUserListing, 0),
  decode: (bytes) => readUserListing(new ProtoReader(bytes)),
};

export function writeUserListing(writer: ProtoWriter, message: UserListing): void {
  for (let index = message.mechanisms.length - 1; index >= 0; index -= 1) {
    writer.string(message.mechanisms[index] as string);
    writer.tag(18);
  }
  if (message.name !== '') {
    writer.string(message.name);
    writer.tag(10);
  }
}

export function readUserListing(reader: ProtoReader): UserListing {
  let name: string = '';
  const mechanisms: string[] = [];
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        name = reader.string();
        break;
      case 18:
        reader.element();
        mechanisms.push(reader.string());
        break;
      default:
        reader.skip(tag);
    }
  }
  return { name, mechanisms };
}

/** The message SetPasswordRequest. */
export interface SetPasswordRequest {
  readonly user: string;
  readonly password: string;
  /** True: the user must not exist yet. False: it must exist. */
  readonly create: boolean;
}

/** Encodes and decodes {@link SetPasswordRequest}. */
export const SetPasswordRequest: MessageCodec<SetPasswordRequest> = {
  encode: (message) => encodeWith(message, writeSetPasswordRequest, 0),
  decode: (bytes) => readSetPasswordRequest(new ProtoReader(bytes)),
};

export function writeSetPasswordRequest(writer: ProtoWriter, message: SetPasswordRequest): void {
  if (message.create) {
    writer.bool(message.create);
    writer.tag(24);
  }
  if (message.password !== '') {
    writer.string(message.password);
    writer.tag(18);
  }
  if (message.user !== '') {
    writer.string(message.user);
    writer.tag(10);
  }
}

export function readSetPasswordRequest(reader: ProtoReader): SetPasswordRequest {
  let user: string = '';
  let password: string = '';
  let create: boolean = false;
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        user = reader.string();
        break;
      case 18:
        password = reader.string();
        break;
      case 24:
        create = reader.bool();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { user, password, create };
}

/** The message SetPasswordResponse. */
export interface SetPasswordResponse {
  readonly error?: ItemError | undefined;
}

/** Encodes and decodes {@link SetPasswordResponse}. */
export const SetPasswordResponse: MessageCodec<SetPasswordResponse> = {
  encode: (message) => encodeWith(message, writeSetPasswordResponse, 0),
  decode: (bytes) => readSetPasswordResponse(ProtoReader.ofResponse(bytes)),
};

export function writeSetPasswordResponse(writer: ProtoWriter, message: SetPasswordResponse): void {
  if (message.error !== undefined) {
    const mark1 = writer.written;
    writeItemError(writer, message.error);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readSetPasswordResponse(reader: ProtoReader): SetPasswordResponse {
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

/** The message DeleteUserRequest. */
export interface DeleteUserRequest {
  readonly user: string;
}

/** Encodes and decodes {@link DeleteUserRequest}. */
export const DeleteUserRequest: MessageCodec<DeleteUserRequest> = {
  encode: (message) => encodeWith(message, writeDeleteUserRequest, 0),
  decode: (bytes) => readDeleteUserRequest(new ProtoReader(bytes)),
};

export function writeDeleteUserRequest(writer: ProtoWriter, message: DeleteUserRequest): void {
  if (message.user !== '') {
    writer.string(message.user);
    writer.tag(10);
  }
}

export function readDeleteUserRequest(reader: ProtoReader): DeleteUserRequest {
  let user: string = '';
  while (reader.more()) {
    const tag = reader.tag();
    switch (tag) {
      case 10:
        user = reader.string();
        break;
      default:
        reader.skip(tag);
    }
  }
  return { user };
}

/** The message DeleteUserResponse. */
export interface DeleteUserResponse {
  readonly error?: ItemError | undefined;
}

/** Encodes and decodes {@link DeleteUserResponse}. */
export const DeleteUserResponse: MessageCodec<DeleteUserResponse> = {
  encode: (message) => encodeWith(message, writeDeleteUserResponse, 0),
  decode: (bytes) => readDeleteUserResponse(ProtoReader.ofResponse(bytes)),
};

export function writeDeleteUserResponse(writer: ProtoWriter, message: DeleteUserResponse): void {
  if (message.error !== undefined) {
    const mark1 = writer.written;
    writeItemError(writer, message.error);
    writer.lengthSince(mark1);
    writer.tag(10);
  }
}

export function readDeleteUserResponse(reader: ProtoReader): DeleteUserResponse {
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

/** The methods of the service ottla.v1.Users. */
export const usersService: {
  /** All users, sorted by name. */
  readonly listUsers: RpcMethod<ListUsersRequest, ListUsersResponse>;
  /** Creates a user or changes its password, for all mechanisms. Only hashes are stored. */
  readonly setPassword: RpcMethod<SetPasswordRequest, SetPasswordResponse>;
  /** Deletes a user, and ends its connections and streams. Its ACLs and quotas stay. */
  readonly deleteUser: RpcMethod<DeleteUserRequest, DeleteUserResponse>;
} = {
  listUsers: {
    path: '/ottla.v1.Users/ListUsers',
    kind: 'unary',
    request: ListUsersRequest,
    response: ListUsersResponse,
  },
  setPassword: {
    path: '/ottla.v1.Users/SetPassword',
    kind: 'unary',
    request: SetPasswordRequest,
    response: SetPasswordResponse,
  },
  deleteUser: {
    path: '/ottla.v1.Users/DeleteUser',
    kind: 'unary',
    request: DeleteUserRequest,
    response: DeleteUserResponse,
  },
};
