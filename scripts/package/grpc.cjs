// Loads grpc-js for the files of `dist/`. In an ES module that esbuild has bundled, grpc-js finds the modules of Node only through a global
// `require`. It gets one while it loads.
const lends = typeof module.require !== 'function' && globalThis.require === undefined;
if (lends) globalThis.require = process.getBuiltinModule;
try {
  module.exports = require('@grpc/grpc-js');
} finally {
  if (lends) delete globalThis.require;
}
