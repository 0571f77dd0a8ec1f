/** The import rules of docs/architecture.md. */

const NODE_AND_THREADS =
  '^(node:|fs$|path$|worker_threads$|piscina$|comlink$|postgres$|fastify$|libp2p$|pino$|prom-client$)';

/** Pure npm packages that formats may use. */
const PURE_PACKAGES = 'node_modules/(@bufbuild/protobuf|@noble/(curves|hashes)|zod)/';

export default {
  forbidden: [
    {
      name: 'runtime-and-wasm-know-no-actor',
      severity: 'error',
      from: { path: '^(runtime|wasm)/' },
      to: { path: '^(actors|net|sql|http|cli|bench|config|test|docs)/' },
    },
    {
      name: 'wasm-stands-alone',
      comment: 'kernels report errors in the one coded class; nothing else of the runtime',
      severity: 'error',
      from: { path: '^wasm/' },
      to: { path: '^runtime/', pathNot: '^runtime/errors\\.ts$' },
    },
    {
      name: 'net-sql-and-http-know-no-actor',
      comment:
        'what p2p and the remote signer share of libp2p, persistence and rpc of PostgreSQL, and those who relay of HTTP',
      severity: 'error',
      from: { path: '^(net|sql|http)/' },
      to: { path: '^(actors|cli|bench|config|test|docs)/' },
    },
    {
      name: 'sql-and-http-need-no-kernels',
      severity: 'error',
      from: { path: '^(sql|http)/' },
      to: { path: '^wasm/' },
    },
    {
      name: 'chain-is-pure',
      severity: 'error',
      from: { path: '^actors/[^/]+/chain/', pathNot: '\\.test\\.ts$' },
      to: { pathNot: `^actors/[^/]+/chain/|^wasm/|^runtime/errors\\.ts$|${PURE_PACKAGES}` },
    },
    {
      name: 'actors-meet-at-protocols',
      comment:
        "an actor imports another actor's protocol.ts and what has no thread, chain/ and the ledger of Byron; never another's insides",
      severity: 'error',
      from: { path: '^actors/([^/]+)/([^/]+)/', pathNot: '\\.test\\.ts$|/chain/|^actors/pocket/signer/' },
      to: {
        path: '^actors/[^/]+/[^/]+/',
        pathNot: '^actors/$1/$2/|/protocol\\.ts$|^actors/$1/chain/|^actors/byron/ledger/core/',
      },
    },
    {
      name: 'protocols-do-not-know-each-other',
      comment: 'host/ is for any protocol; only the signer knows a chain/, because it encodes what it signs',
      severity: 'error',
      from: { path: '^actors/(pocket|byron|host)/', pathNot: '^actors/pocket/signer/' },
      to: { path: '^actors/(pocket|byron)/', pathNot: '^actors/$1/' },
    },
    {
      name: 'signer-knows-formats-only',
      severity: 'error',
      from: { path: '^actors/pocket/signer/' },
      to: { path: '^actors/(pocket|byron)/', pathNot: '/chain/' },
    },
    {
      name: 'core-does-no-io',
      severity: 'error',
      from: { path: '/core/', pathNot: '\\.test\\.ts$' },
      to: { path: `${NODE_AND_THREADS}|/io/` },
    },
    {
      name: 'core-has-no-node-api',
      severity: 'error',
      from: { path: '/core/', pathNot: '\\.test\\.ts$' },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'the-top-is-not-imported',
      severity: 'error',
      from: { path: '^(actors|runtime|net|sql|http|wasm|config)/', pathNot: '\\.test\\.ts$' },
      to: { path: '^(cli|bench|test|docs|web)/|^actors/[^/]+/node\\.ts$' },
    },
    {
      name: 'the-page-knows-the-api',
      comment:
        'the web page is built from what the API answers and what a light client runs, never from a part of the node',
      severity: 'error',
      from: { path: '^web/' },
      to: {
        path: '^(actors|runtime|net|sql|http|cli|bench|config|test|docs)/',
        pathNot: '^actors/pocket/(chain|rpc/core)/|^runtime/(errors|crash-report)\\.ts$',
      },
    },
    { name: 'no-cycles', severity: 'error', from: {}, to: { circular: true, dependencyTypesNot: ['type-only'] } },
    {
      name: 'no-unresolved',
      severity: 'error',
      from: {},
      to: { couldNotResolve: true, pathNot: '^comlink/dist/esm/node-adapter\\.mjs$' },
    },
  ],
  options: {
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    doNotFollow: { path: 'node_modules' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'node', 'default', 'types'] },
    // The clients have packages of their own, which only their trial installs.
    exclude: { path: '^(wasm/assembly|test/relays/clients)/' },
  },
};
