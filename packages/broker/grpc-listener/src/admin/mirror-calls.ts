/** The calls of the `Mirrors` service. A mirror continuously copies topics and committed offsets from another cluster. */
import { mirrorsService } from '@ottla/rpc';
import type { MirrorCalls } from '@ottla/services';
import { replyOf } from '../proto-values.ts';
import { type Calls, type UnaryCall, unaryCalls } from '../unary-call.ts';

export const mirrorCalls: Calls = unaryCalls(mirrorsService, {
  listMirrors: ({ services }, caller) => replyOf(services.mirrors.list(caller)),
  checkMirror: served('check'),
  createMirror: served('create'),
  updateMirror: served('update'),
  describeMirror: served('describe'),
  verifyMirror: served('verify'),
  promoteMirror: served('promote'),
  deleteMirror: served('delete'),
});

function served<Kind extends keyof MirrorCalls>(
  kind: Kind,
): UnaryCall<MirrorCalls[Kind]['request'], MirrorCalls[Kind]['response']> {
  return ({ services }, caller, request) => replyOf(services.mirrors.call(caller, kind, request));
}
