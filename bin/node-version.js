// CommonJS without recent syntax, like the launcher: this file must run on the Node.js versions that it rejects.

const { fail } = require('./fail.js');

const SUPPORTED = require('../package.json').engines.node;

/** Evaluates one alternative of `engines.node`: `^major.minor.0` or `>=major.minor.0`. */
function satisfies(version, range) {
  const [major, minor] = version.split('.').map(Number);
  const [leastMajor, leastMinor] = range.match(/\d+/g).map(Number);
  return major === leastMajor ? minor >= leastMinor : major > leastMajor && range.startsWith('>=');
}

/** Exits with NODE_VERSION_UNSUPPORTED unless `engines.node` admits the running Node.js. */
exports.requireSupportedNode = () => {
  const version = process.versions.node;
  if (SUPPORTED.split(' || ').some((range) => satisfies(version, range))) return;
  fail(
    'NODE_VERSION_UNSUPPORTED',
    `Potoroo needs Node.js ${SUPPORTED}, but ${process.execPath} is ${version}. Install a current LTS release.`,
  );
};
