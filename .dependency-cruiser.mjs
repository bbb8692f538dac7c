// @ts-check
// Who may import whom, as ARCHITECTURE.md says. A rule's name is what the report shows; deny by default within node-core.
const test = '\\.test\\.tsx?$'

/** Node-core's folders and what each may import beside itself; packages and Node's own modules are free. */
const layers = {
  'text': ['contract'],
  'contract': ['text'],
  'view': ['contract', 'text'],
  'render': ['contract', 'text', 'view', 'util'],
  'util': ['contract', 'ports'],
  'ports': ['contract'],
  'crypto': ['contract', 'ports'],
  'log': ['contract', 'ports', 'crypto', 'util'],
  'adapters': [
    'ports',
    'contract/backoff',
    'contract/ids',
    'contract/errors',
    'contract/content',
    'contract/tunnel',
    'crypto',
    'util',
  ],
  'http': ['contract', 'dispatch', 'ports', 'util'],
}

/** The features that delivery and its transports build on. */
const belowNetwork = 'records|cache|identity|devices'

/** @param {string[]} folders */
const within = (folders) => folders.map((folder) => `^node-core/${folder}(/|\\.ts$)`)

/** @type {import('dependency-cruiser').IConfiguration} */
export default {
  forbidden: [
    { name: 'no-cycles', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'no-unresolved',
      severity: 'error',
      comment: 'Every import leads to a file or an installed package.',
      from: {},
      to: { couldNotResolve: true },
    },
    {
      name: 'node-core-without-electron',
      severity: 'error',
      comment: 'The node runs without a screen.',
      from: { path: '^node-core/' },
      to: { path: '(^|node_modules/)(electron|electron-vite)(/|$)' },
    },
    {
      name: 'pages-and-shell-know-the-contract-only',
      severity: 'error',
      comment: 'main/keys holds the system’s keychain for the node, by the node’s own code: one place knows its traps.',
      from: { path: '^(main|preload|renderer)/', pathNot: ['^main/keys/', test] },
      to: { path: '^node-core/', pathNot: ['^node-core/(contract|text|view)/', '^node-core/util/lock\\.ts$'] },
    },
    {
      name: 'keys-know-the-keychain-only',
      severity: 'error',
      from: { path: '^main/keys/', pathNot: test },
      to: {
        path: '^node-core/',
        pathNot: ['^node-core/contract/', '^node-core/ports/(keychain|clock)\\.ts$', '^node-core/adapters/keychain-os/'],
      },
    },
    {
      name: 'environments-apart',
      severity: 'error',
      comment: 'main, preload and renderer share nothing but the contract.',
      from: { path: '^(main|preload|renderer)/' },
      to: { path: '^(main|preload|renderer)/', pathNot: '^$1/' },
    },
    {
      name: 'node-core-stands-alone',
      severity: 'error',
      from: { path: '^node-core/', pathNot: test },
      to: { path: '^(main|preload|renderer|tests|resources)/' },
    },
    {
      name: 'pages-without-node',
      severity: 'error',
      comment: 'The renderer and the contract run in browsers.',
      from: { path: '^(renderer|node-core/(contract|text|view))/', pathNot: test },
      to: { dependencyTypes: ['core'] },
    },
    ...Object.entries(layers).map(([folder, allowed]) => ({
      name: `${folder}-imports`,
      severity: /** @type {const} */ ('error'),
      comment: `${folder} imports ${allowed.join(', ') || 'nothing of the node'}.`,
      from: { path: `^node-core/${folder}/`, pathNot: test },
      to: { path: '^node-core/', pathNot: within([folder, ...allowed]) },
    })),
    {
      name: 'feature-imports',
      severity: 'error',
      comment: 'A feature imports the lower layers, and other features only through their index.ts.',
      from: { path: '^node-core/((?:features|network)/[^/]+)/', pathNot: test },
      to: {
        path: '^node-core/',
        pathNot: [
          '^node-core/$1/',
          '^node-core/(features|network)/[^/]+/index\\.ts$',
          '^node-core/features/[^/]+\\.ts$',
          ...within(['log', 'ports', 'crypto', 'contract', 'text', 'util', 'render']),
          // File helpers without a port, used for backups and account records.
          ...within([
            'adapters/(durable-file|optional-file|rename)',
            'adapters/random-access-file',
            'adapters/storage-sqlite/(free-disk|lock)',
          ]),
        ],
      },
    },
    {
      name: 'network-below-features',
      severity: 'error',
      comment: 'Delivery and its transports are below the social features. Only federation is above them.',
      from: { path: '^node-core/network/(?!federation/)', pathNot: test },
      to: { path: '^node-core/features/[^/]+/', pathNot: `^node-core/features/(${belowNetwork})/` },
    },
    {
      name: 'storage-below-network',
      severity: 'error',
      from: { path: `^node-core/features/(${belowNetwork})/`, pathNot: test },
      to: { path: '^node-core/network/' },
    },
    {
      name: 'federation-above-features',
      severity: 'error',
      from: { path: '^node-core/(features/|network/(?!federation/))', pathNot: test },
      to: { path: '^node-core/network/federation/' },
    },
    {
      name: 'rules-are-pure',
      severity: 'error',
      comment: 'A feature’s rules.ts imports the contract and the feature’s own pure files, nothing that reads or writes.',
      from: { path: '^node-core/features/([^/]+)/rules\\.ts$' },
      to: {
        path: '^node-core/',
        pathNot: [
          '^node-core/contract/',
          '^node-core/features/$1/(?!projection|handlers|store|read|prepare)[^/]+\\.ts$',
          '^node-core/features/library/store/tree-block\\.ts$',
        ],
      },
    },
    {
      name: 'no-test-in-product',
      severity: 'error',
      from: { pathNot: ['^tests/', '\\.(test|spec)\\.tsx?$', '^resources/'] },
      to: { path: ['^tests/', '\\.(test|spec)\\.tsx?$'] },
    },
    {
      name: 'no-dev-dependency-in-product',
      severity: 'error',
      from: { path: '^(node-core|renderer)/', pathNot: test },
      to: { dependencyTypes: ['npm-dev'], dependencyTypesNot: ['type-only'] },
    },
  ],
  options: {
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.base.json' },
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '\\.css$|\\?inline$' },
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'node', 'types', 'default'] },
  },
}
