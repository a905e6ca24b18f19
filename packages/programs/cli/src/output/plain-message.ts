/** Error messages for users: without the paths of gRPC methods. */
import { messageOf } from '@ottla/base';

/** `/ottla.v1.Topics/List did not reach a node` becomes `the request did not reach a node`. */
export function plainMessage(error: unknown): string {
  return messageOf(error).replace(/(?<!\S)(?:the method )?\/ottla(?:\.\w+)+\/\w+/g, 'the request');
}
