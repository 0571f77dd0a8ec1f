// CommonJS without recent syntax, like the launcher: this file must run on the Node.js versions that it rejects.

const { fail } = require('./fail.js');

/** `engines.node` has the form `>=major.minor.0`. */
const [LEAST_MAJOR, LEAST_MINOR] = require('../package.json').engines.node.match(/\d+/g).map(Number);

/** Exits with NODE_VERSION_UNSUPPORTED unless `engines.node` admits the running Node.js. */
exports.requireSupportedNode = () => {
  const version = process.versions.node;
  const [major, minor] = version.split('.').map(Number);
  if (major > LEAST_MAJOR || (major === LEAST_MAJOR && minor >= LEAST_MINOR)) return;
  fail(
    'NODE_VERSION_UNSUPPORTED',
    `Potoroo needs Node.js ${LEAST_MAJOR}.${LEAST_MINOR} or later, but ${process.execPath} is ${version}. ` +
      `Install the latest Node.js ${LEAST_MAJOR} from https://nodejs.org.`,
  );
};
