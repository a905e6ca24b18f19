/**
 * The arguments of `npm install` for the client of S3. Its versions from 2027 on need Node 22. The date also holds back the packages that
 * it depends on.
 */
export function s3ClientFor(nodeVersion: string): string {
  return Number.parseInt(nodeVersion, 10) < 22
    ? '@aws-sdk/client-s3@3.1194.0 --before 2027-01-01'
    : '@aws-sdk/client-s3';
}
