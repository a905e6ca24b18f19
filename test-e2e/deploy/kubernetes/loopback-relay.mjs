/** Preloaded in a container: a port of its loopback interface leads to a server of the suite, as with a sidecar. */
import { connect, createServer } from 'node:net';

const { port, target } = JSON.parse(process.env.E2E_RELAY);

const relay = createServer((from) => {
  const to = connect(target).unref();
  from.on('error', () => to.destroy());
  to.on('error', () => from.destroy());
  from.unref().pipe(to).pipe(from);
});
// Another process of the container has the port already.
relay.on('error', () => undefined);
relay.listen(port, '127.0.0.1').unref();
