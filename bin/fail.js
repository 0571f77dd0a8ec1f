// CommonJS without recent syntax, like the launcher: this file must run on the Node.js versions that it rejects.

// biome-ignore lint/style/useNodejsImportProtocol: old versions lack the prefix
const { fstatSync } = require('fs');

/** Exits with a coded error. The journal gets its priority, as in runtime/logging/journal.ts, which may not be built. */
exports.fail = (code, message) => {
  const { dev, ino } = fstatSync(2, { bigint: true });
  const line = `error ${code}: ${message}`;
  console.error(process.env.JOURNAL_STREAM === `${dev}:${ino}` ? line.replace(/^/gm, '<3>') : line);
  process.exit(1);
};
