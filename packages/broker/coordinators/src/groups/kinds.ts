/** The kinds of groups. A further kind is a folder with its `GroupKind`, and an entry here. */
import type { ClassicGroup } from './classic/classic-group.ts';
import { classicKind } from './classic/classic-kind.ts';
import type { ConsumerGroup } from './consumer/consumer-group.ts';
import { consumerKind } from './consumer/consumer-kind.ts';
import type { GroupKind } from './group-kind.ts';
import type { ShareGroup } from './share/share-group.ts';
import { shareKind } from './share/share-kind.ts';

/** The members of a group of any kind. */
export type Membership = ClassicGroup | ConsumerGroup | ShareGroup;

export const groupKinds: { readonly [State in Membership as State['type']]: GroupKind<State> } = {
  classic: classicKind,
  consumer: consumerKind,
  share: shareKind,
};

/** The rules for these members. */
export function kindOf({ type }: Pick<Membership, 'type'>): GroupKind<Membership> {
  return groupKinds[type];
}
