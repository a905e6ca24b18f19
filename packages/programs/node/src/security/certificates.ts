/** Creates a CA and its certificates, with keys on the curve P-256. This module loads the library, so import it on demand. */
import { createPrivateKey, webcrypto as crypto, randomBytes, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
// @peculiar/x509 throws at its import without this.
import 'reflect-metadata';
import * as x509 from '@peculiar/x509';

/** A certificate and its private key, in PEM. */
export interface KeyedCertificate {
  readonly certificate: string;
  readonly key: string;
}

export interface Validity {
  readonly notBefore: Date;
  readonly notAfter: Date;
}

export interface CertificateRequest extends Validity {
  readonly commonName: string;
  /** DNS names and IP addresses. A certificate without them is only for a client. */
  readonly hosts: readonly string[];
  /** Leaves out client authentication, as public CAs do. */
  readonly isServerOnly?: boolean;
}

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
type Keys = crypto.CryptoKeyPair;

export async function createAuthority(validity: Validity): Promise<KeyedCertificate> {
  const keys = await newKeys();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned(
    {
      ...{ ...validity, keys, serialNumber: serialNumber(), signingAlgorithm: algorithm },
      // Two CAs in one file must have different names.
      name: [{ CN: [`Ottla CA ${randomBytes(4).toString('hex')}`] }],
      extensions: [
        new x509.BasicConstraintsExtension(true, 0, true),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
        await x509.SubjectKeyIdentifierExtension.create(keys.publicKey, false, crypto),
      ],
    },
    crypto,
  );
  return keyed(certificate, keys);
}

export async function issueCertificate(
  authority: KeyedCertificate,
  request: CertificateRequest,
): Promise<KeyedCertificate> {
  const { commonName, hosts, notBefore, notAfter } = request;
  const issuer = new x509.X509Certificate(new Uint8Array(new X509Certificate(authority.certificate).raw));
  const der = createPrivateKey(authority.key).export({ type: 'pkcs8', format: 'der' });
  const keys = await newKeys();
  const { clientAuth, serverAuth } = x509.ExtendedKeyUsage;
  const names = hosts.map((value) => ({ type: isIP(value) === 0 ? ('dns' as const) : ('ip' as const), value }));
  const usages = [...(names.length === 0 ? [] : [serverAuth]), ...(request.isServerOnly === true ? [] : [clientAuth])];
  const certificate = await x509.X509CertificateGenerator.create(
    {
      ...{ notBefore, notAfter, serialNumber: serialNumber(), signingAlgorithm: algorithm },
      subject: [{ CN: [commonName] }],
      issuer: issuer.subjectName,
      publicKey: keys.publicKey,
      signingKey: await crypto.subtle.importKey('pkcs8', new Uint8Array(der), algorithm, false, ['sign']),
      extensions: [
        new x509.BasicConstraintsExtension(false, undefined, true),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
        new x509.ExtendedKeyUsageExtension(usages),
        await x509.SubjectKeyIdentifierExtension.create(keys.publicKey, false, crypto),
        await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey, false, crypto),
        ...(names.length === 0 ? [] : [new x509.SubjectAlternativeNameExtension(names)]),
      ],
    },
    crypto,
  );
  return keyed(certificate, keys);
}

function newKeys(): Promise<Keys> {
  return crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
}

/** Positive, and without a leading zero. */
function serialNumber(): string {
  return `01${randomBytes(15).toString('hex')}`;
}

async function keyed(certificate: x509.X509Certificate, { privateKey }: Keys): Promise<KeyedCertificate> {
  const key = x509.PemConverter.encode(await crypto.subtle.exportKey('pkcs8', privateKey), 'PRIVATE KEY');
  return { certificate: `${certificate.toString('pem')}\n`, key: `${key}\n` };
}
