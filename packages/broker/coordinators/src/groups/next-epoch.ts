/**
 * The epoch or generation of a group after this one. The protocol has 31 bits for it, and gives 0 and negative numbers other meanings.
 * So the last one is followed by 1, and an epoch that differs from the group's is an earlier one, even if it is higher.
 */
export function nextEpoch(epoch: number): number {
  return epoch === 0x7fff_ffff ? 1 : epoch + 1;
}
