/**
 * One spelling for each IP address. Java writes `0:0:0:0:0:0:0:1` for `::1`, and a socket that accepts both families
 * reports `::ffff:10.0.0.1` for `10.0.0.1`. A deny rule must apply to all of them.
 */
export function canonicalHost(host: string): string {
  if (!host.includes(':')) return host;
  const bare = host.toLowerCase().replace(/^\[|\]$|%.*$/g, '');
  const mapped = /^[0:]+:ffff:(\d+\.\d+\.\d+\.\d+)$/.exec(bare)?.[1];
  if (mapped !== undefined) return mapped;
  const [head = [], tail = []] = bare.split('::').map((half) => half.split(':').filter((group) => group !== ''));
  const zeros = new Array<string>(Math.max(0, 8 - head.length - tail.length)).fill('0');
  return [...head, ...zeros, ...tail].map((group) => group.replace(/^0+(?=.)/, '')).join(':');
}
