/** The import rules of docs/internals/architecture.md. */

/** From top to bottom. A layer may import only the layers below it. */
const LAYERS = [
  '^(bench|test)/',
  '^scripts/',
  '^cli/',
  '^local-network/',
  '^load/',
  '^operator/',
  '^web/',
  '^sdk/',
  '^nodes/',
  '^config/(?!home-layout)',
  '^actors/pocket/',
  '^api/',
  '^keys/',
  '^chain/',
  '^actors/byron/',
  '^actors/telemetry/',
  '^config/home-layout',
  '^wasm/',
  '^runtime/io/',
  '^runtime/(?!io/)',
];

/** The same for the subdirectories of a module. */
const SUBDIRECTORIES = {
  cli: 'commands relays chain client process terminal log',
  api: 'client routes text',
  chain: 'proofs genesis transactions sync activation ibc relays blocks consensus state pricing governance encoding',
  'chain/state': 'referenda delegation groups',
  'actors/pocket/gateway': 'subscriptions filters events cache routing tracker io accounts transport core',
  'actors/pocket/p2p/io': 'wiring sentries gossip discovery consensus connections',
  'actors/pocket/relay': 'backend chain status shared-log wire',
  'actors/pocket/rpc/io': 'routes live holders explorer queries',
  'actors/pocket/utility/core': 'reads mempool ledger',
  'actors/pocket/utility/core/ledger':
    'referenda growth groups governance relays ibc delegation batch checkpoints overlays',
  runtime: 'library supervision actor messaging logging metrics tracing formats util',
};

const TEST_CODE = '\\.test\\.ts$|/testing/';

/** Modules without a thread, which every actor of the same protocol may import. */
const LIBRARIES = '(relay|chain|ledger|peering)';

const NODE_AND_THREADS =
  '^(node:|fs$|path$|worker_threads$|piscina$|comlink$|postgres$|fastify$|libp2p$|pino$|prom-client$)';

/** The npm packages that chain formats may use. */
const PURE_PACKAGES = 'node_modules/(@bufbuild/protobuf|@noble/(curves|hashes)|@scure/base|zod)/';

const KUBERNETES_CLIENT = '@kubernetes/client-node';

function importsPointDown(layers) {
  return layers.slice(1).map((layer, index) => ({
    name: 'imports-point-down',
    from: { path: layer, pathNot: TEST_CODE },
    to: { path: layers.slice(0, index + 1) },
  }));
}

const rules = [
  ...importsPointDown(LAYERS),
  ...Object.entries(SUBDIRECTORIES).flatMap(([parent, names]) =>
    importsPointDown(names.split(' ').map((name) => `^${parent}/${name}/`)),
  ),
  {
    name: 'protocols-are-independent',
    from: { path: '^actors/(pocket|byron)/' },
    to: { path: '^actors/(pocket|byron)/', pathNot: '^actors/$1/' },
  },
  {
    name: 'pocket-libraries-import-no-actor',
    from: { path: '^(api|keys|chain)/', pathNot: TEST_CODE },
    to: { path: '^actors/' },
  },
  {
    name: 'actors-import-only-protocols',
    from: { path: '^actors/(pocket|byron)/([^/]+)/', pathNot: TEST_CODE },
    to: {
      path: '^actors/',
      pathNot: `^actors/$1/$2/|/(protocol|shared-tip)\\.ts$|^actors/$1/${LIBRARIES}/|^actors/$1/[^/]+$`,
    },
  },
  {
    name: 'chain-is-pure',
    from: { path: '^(chain|actors/byron/chain)/', pathNot: TEST_CODE },
    to: { pathNot: `^$1/|^wasm/|^runtime/errors\\.ts$|${PURE_PACKAGES}` },
  },
  {
    name: 'relay-wire-is-pure',
    from: { path: '^actors/pocket/relay/wire/', pathNot: TEST_CODE },
    to: { pathNot: `^actors/pocket/relay/wire/|^chain/|^wasm/|^runtime/errors\\.ts$|${PURE_PACKAGES}` },
  },
  {
    name: 'api-runs-in-a-browser',
    from: { path: '^api/', pathNot: TEST_CODE },
    to: {
      pathNot: `^(api|chain)/|^wasm/|^runtime/(util/backoff|errors|logging/secrets)\\.ts$|${PURE_PACKAGES}`,
    },
  },
  {
    name: 'wasm-imports-only-errors-clock-and-paths',
    from: { path: '^wasm/', pathNot: TEST_CODE },
    to: { path: '^runtime/', pathNot: '^runtime/(errors|clock|built|build-identity)\\.ts$' },
  },
  {
    name: 'core-does-no-io',
    from: { path: '/core/', pathNot: '\\.test\\.ts$' },
    to: { path: `${NODE_AND_THREADS}|/io/` },
  },
  {
    name: 'core-uses-no-node-api',
    from: { path: '/core/', pathNot: '\\.test\\.ts$' },
    to: { dependencyTypes: ['core'] },
  },
  {
    name: 'page-imports-only-formats',
    comment: 'The page runs in a browser. It may use chain formats, the API library and the health advice.',
    from: { path: '^web/' },
    to: {
      path: '^(actors|keys|nodes|runtime|config)/',
      pathNot:
        '^actors/pocket/rpc/core/health/advice\\.ts$|^runtime/(errors|logging/printable|supervision/records/crash-report)\\.ts$',
    },
  },
  {
    name: 'other-top-directories-are-imported-from-the-root',
    comment: 'Write #chain/…, not ../../chain/…. The operator is a package of its own, and cannot.',
    from: { path: '^([^/]+)/.*\\.tsx?$', pathNot: '^operator/' },
    to: { path: '\\.tsx?$', pathNot: '^($1|node_modules)/', dependencyTypesNot: ['aliased-subpath-import'] },
  },
  {
    name: 'simulators-share-only-the-kit',
    from: { path: '^test/simulators/([^/]+)/' },
    to: { path: '^test/simulators/', pathNot: '^test/simulators/($1|kit)/' },
  },
  { name: 'no-cycles', from: {}, to: { circular: true } },
  {
    name: 'no-unresolved',
    from: {},
    // The operator's package need not be installed.
    to: { couldNotResolve: true, pathNot: ['^comlink/dist/esm/node-adapter\\.mjs$', KUBERNETES_CLIENT] },
  },
  {
    name: 'only-the-operator-uses-the-kubernetes-client',
    from: { pathNot: '^operator/io/' },
    to: { path: KUBERNETES_CLIENT },
  },
];

export default {
  forbidden: rules.map((rule) => ({ ...rule, severity: 'error' })),
  options: {
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    doNotFollow: { path: 'node_modules' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'node', 'default', 'types'] },
    // The relay clients have their own packages, which only the relay scenarios install.
    exclude: { path: '^(wasm/assembly|test/scenarios/relays/clients)/' },
  },
};
