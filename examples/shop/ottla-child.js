/** The command `ottla` for `fork`. It ends with its parent, even after a kill, so that it does not keep the replication slot busy. */
process.on('disconnect', () => process.exit());
if (!process.connected) process.exit();
process.channel.unref();
await import(new URL('packages/programs/cli/bin/ottla.js', import.meta.resolve('ottla/package.json')).href);
