/** Loaded before a program: resolves host names with the file `E2E_HOSTS_FILE`, and no others. */
import dns from 'node:dns';
import { readFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';

function addressOf(name) {
  if (isIP(name) !== 0) return name;
  const address =
    name === 'localhost' ? '127.0.0.1' : JSON.parse(readFileSync(process.env.E2E_HOSTS_FILE, 'utf8'))[name];
  if (address === undefined) throw Object.assign(new Error(`getaddrinfo ENOTFOUND ${name}`), { code: 'ENOTFOUND' });
  return address;
}

async function lookup(name, options = {}) {
  const found = { address: addressOf(name), family: 4 };
  return options.all === true ? [found] : found;
}

dns.promises.lookup = lookup;
dns.lookup = (name, options, callback = options) => {
  const { all } = typeof options === 'object' ? options : {};
  lookup(name, { all }).then(
    (found) => (all === true ? callback(null, found) : callback(null, found.address, found.family)),
    (error) => callback(error),
  );
};
syncBuiltinESMExports();
