/** Formats the subject of a certificate as Kafka does, such as `CN=alice,O=Shop`. ACL principals are derived from this text. */
import type { X509Certificate } from 'node:crypto';

/** One value of DER. */
interface Element {
  readonly tag: number;
  readonly content: Buffer;
  /** With tag and length. */
  readonly whole: Buffer;
}

/** The types that have a name in RFC 2253. All others are written as numbers, and their values as DER in hexadecimal. */
const keywords = new Map([
  ['2.5.4.3', 'CN'],
  ['2.5.4.6', 'C'],
  ['2.5.4.7', 'L'],
  ['2.5.4.8', 'ST'],
  ['2.5.4.9', 'STREET'],
  ['2.5.4.10', 'O'],
  ['2.5.4.11', 'OU'],
  ['0.9.2342.19200300.100.1.1', 'UID'],
  ['0.9.2342.19200300.100.1.25', 'DC'],
]);

const [versionTag, utf8Tag, bmpTag] = [0xa0, 0x0c, 0x1e];
/** PrintableString, TeletexString, IA5String and GeneralString. */
const narrowTags: readonly number[] = [0x13, 0x14, 0x16, 0x1b];

/** The subject as Java's `X500Principal`, and so Kafka, writes it. */
export function subjectOf(certificate: X509Certificate): string {
  try {
    const fields = elementsOf(first(first(certificate.raw).content).content);
    // The serial number, the algorithm, the issuer and the validity come before it.
    const subject = fields[fields[0]?.tag === versionTag ? 5 : 4];
    if (subject !== undefined) return nameText(subject.whole);
  } catch {
    // OpenSSL also reads encodings that are not DER.
  }
  return formerSubjectOf(certificate);
}

/** The subject with OpenSSL's names and escapes. Rules that were written for version 0.3 have this spelling. */
export function formerSubjectOf(certificate: X509Certificate): string {
  // Node has no subject for a certificate that has only alternative names.
  const parts = ((certificate.subject as string | undefined) ?? '').split('\n').reverse();
  return parts
    .map((part) => part.replaceAll(' + ', '+').replace(/^street=/, 'STREET='))
    .map((part) => part.replace(/^emailAddress=(.{1,127})$/, (_, address: string) => emailPart(address)))
    .join();
}

/** The text of an X.501 name in DER. Throws a `RangeError` if it is not one. */
export function nameText(der: Buffer): string {
  const parts = elementsOf(first(der).content).reverse();
  return parts.map((part) => elementsOf(part.content).map(attributeText).join('+')).join();
}

function attributeText({ content }: Element): string {
  const type = first(content);
  const value = first(content.subarray(type.whole.length));
  const id = dotted(type.content);
  const keyword = keywords.get(id);
  const text = keyword === undefined ? undefined : textOf(value);
  return `${keyword ?? id}=${text === undefined ? `#${value.whole.toString('hex')}` : escaped(text)}`;
}

/** Decodes a string by its ASN.1 type. Java 17 reads all as UTF-8, which would give different names the same text. */
function textOf({ tag, content }: Element): string | undefined {
  if (tag === bmpTag) return Buffer.from(content).swap16().toString('utf16le');
  if (tag === utf8Tag) return content.toString();
  return narrowTags.includes(tag) ? content.toString('latin1') : undefined;
}

function escaped(text: string): string {
  return text
    .replace(/[,=+<>#;"\\]/g, '\\$&')
    .replaceAll('\0', '\\00')
    .replace(/^[ \r]+|[ \r]+$/g, (blanks) => blanks.replace(/[ \r]/g, '\\$&'));
}

function dotted(bytes: Buffer): string {
  const arcs: bigint[] = [];
  let arc = 0n;
  for (const byte of bytes) {
    arc = (arc << 7n) | BigInt(byte & 0x7f);
    if (byte >= 0x80) continue;
    arcs.push(arc);
    arc = 0n;
  }
  const [both = 0n, ...rest] = arcs;
  const top = both < 80n ? both / 40n : 2n;
  return [top, both - 40n * top, ...rest].join('.');
}

function elementsOf(bytes: Buffer): Element[] {
  const elements: Element[] = [];
  for (let at = 0; at < bytes.length;) {
    const element = first(bytes.subarray(at));
    elements.push(element);
    at += element.whole.length;
  }
  return elements;
}

function first(bytes: Buffer): Element {
  const size = bytes.readUInt8(1);
  const start = size < 0x80 ? 2 : 2 + size - 0x80;
  const end = start + (size < 0x80 ? size : bytes.readUIntBE(2, start - 2));
  if (end > bytes.length) throw new RangeError('a value of DER is longer than its container');
  return { tag: bytes.readUInt8(0), content: bytes.subarray(start, end), whole: bytes.subarray(0, end) };
}

function emailPart(address: string): string {
  const bytes = Buffer.from(address);
  return `1.2.840.113549.1.9.1=#${Buffer.from([0x16, bytes.length, ...bytes]).toString('hex')}`;
}
