/** Server reflection in the versions v1 and v1alpha, which differ only in their names. */
import { type RpcMethod, type RpcRegistration, RpcStatus, type RpcStream, serve } from '@ottla/base';
import {
  type ServerReflectionRequest,
  type ServerReflectionResponse,
  serverReflectionService,
} from '../generated/reflection.ts';
import { DescriptorIndex } from './descriptor-index.ts';

type ReflectionMethod = RpcMethod<ServerReflectionRequest, ServerReflectionResponse>;
type MessageResponse = ServerReflectionResponse['messageResponse'];

const versions: readonly ReflectionMethod[] = [
  serverReflectionService.serverReflectionInfo,
  {
    ...serverReflectionService.serverReflectionInfo,
    path: '/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo',
  },
];

/** The service for a server that offers `services` (full names). */
export function reflection(services: readonly string[]): RpcRegistration[] {
  let index: DescriptorIndex | undefined;
  // The older version is served but not listed, because tools request the descriptor of everything that is listed, and
  // it has none.
  const names = [...services, serviceOf(serverReflectionService.serverReflectionInfo.path)].sort();
  const responseTo = (request: ServerReflectionRequest): ServerReflectionResponse => {
    index ??= new DescriptorIndex();
    return {
      validHost: request.host,
      originalRequest: request,
      messageResponse: messageResponseTo(request, index, names),
    };
  };
  return versions.map((method) => serve(method, (stream) => reflectionHandler(stream, responseTo)));
}

/** `/a.b.Service/Method` → `a.b.Service`. */
export function serviceOf(path: string): string {
  return path.slice(1, path.lastIndexOf('/'));
}

function reflectionHandler(
  stream: RpcStream<ServerReflectionResponse>,
  response: (request: ServerReflectionRequest) => ServerReflectionResponse,
): ReturnType<Parameters<typeof serve<ServerReflectionRequest, ServerReflectionResponse>>[1]> {
  return {
    message: (request) => {
      if (!stream.write(response(request))) stream.pause();
    },
    drained: () => stream.resume(),
    ended: () => stream.end(),
    failed: () => undefined,
  };
}

function messageResponseTo(
  { messageRequest }: ServerReflectionRequest,
  index: DescriptorIndex,
  names: readonly string[],
): MessageResponse {
  switch (messageRequest?.kind) {
    case 'listServices':
      return { kind: 'listServicesResponse', value: { service: names.map((name) => ({ name })) } };
    case 'fileByFilename':
      return filesOr(index.fileByName(messageRequest.value), `file ${messageRequest.value}`);
    case 'fileContainingSymbol':
      return filesOr(index.fileBySymbol(messageRequest.value), `symbol ${messageRequest.value}`);
    case 'allExtensionNumbersOfType':
    case 'fileContainingExtension':
      return failure('notFound', 'Messages of this server have no extensions.');
    case undefined:
      return failure('invalidArgument', 'The reflection request is empty.');
  }
}

function filesOr(files: Uint8Array[] | undefined, what: string): MessageResponse {
  if (files === undefined) return failure('notFound', `This server does not have the ${what}.`);
  return { kind: 'fileDescriptorResponse', value: { fileDescriptorProto: files } };
}

function failure(code: 'notFound' | 'invalidArgument', errorMessage: string): MessageResponse {
  return { kind: 'errorResponse', value: { errorCode: RpcStatus[code], errorMessage } };
}
