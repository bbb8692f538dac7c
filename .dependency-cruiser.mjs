// @ts-check
// Who may import whom, as ARCHITECTURE.md says. A rule's name is what the report shows; deny by default within node-core.
const test = '\\.test\\.tsx?$'

/** Node-core's folders and what each may import beside itself; packages and Node's own modules are free. */
const layers = {
  'text': [],
  'contract': ['text'],
  'view': ['contract', 'text'],
  'render': ['contract', 'text', 'view', 'util'],
  'util': ['contract', 'ports'],
  'ports': ['contract', 'text/found-credentials'],
  'crypto': ['contract', 'ports'],
  'log': ['contract', 'ports', 'crypto', 'util'],
  'adapters': ['ports', 'contract/(attempt|backoff|content|errors|ids|multiaddr|network-cause|tunnel)', 'crypto', 'util'],
  'dispatch': ['contract'],
  'http': ['contract', 'dispatch', 'ports', 'util'],
  'config': ['contract', 'util', 'http/proxies', 'adapters/durable-file'],
}

/** The folders of features, lowest first. Each may import those before it. */
const featureLayers = ['base', 'account', 'library', 'network', 'social', 'assistants', 'operations']
const belowFeatures = ['log', 'ports', 'crypto', 'contract', 'text', 'util', 'render']
// File helpers without a port, used for backups and account records.
const fileHelpers = 'adapters/(durable-file|optional-file|rename|random-access-file|storage-sqlite/(free-disk|kept-store|lock))'
const anyFeatureLayer = `(?:${featureLayers.join('|')})`

/** The folders of `social/sharing`, lowest first. */
const sharingFolders = ['rules', 'store', 'content', 'sending', 'receiving', 'editing', 'outside']

const ownerScopeUsers = [
  'dispatch/dispatch',
  'app/(library-features|sync|restore/merge)',
  'library/capture/missing-files',
  'library/conversations/(snippets|reading/search-results)',
  'library/projects/locate',
  'library/search/meaning/openings',
  'social/(feed/save|feed/views|projects/links|sharing/editing/(mixed-branches|saved-copies|end-copies|apply-merge|following))',
]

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
      to: { path: '^node-core/', pathNot: ['^node-core/(contract|text|view|util/releases)/', '^node-core/util/lock\\.ts$'] },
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
    ...featureLayers.map((folder, index) => ({
      name: `${folder}-imports`,
      severity: /** @type {const} */ ('error'),
      from: { path: `^node-core/${folder}/`, pathNot: test },
      to: {
        path: '^node-core/',
        pathNot: within([
          ...featureLayers.slice(0, index + 1),
          ...belowFeatures,
          fileHelpers,
          ...(folder === 'base' ? ['config', 'http/problems'] : []),
        ]),
      },
    })),
    {
      name: 'features-through-index',
      severity: 'error',
      comment: 'A feature imports other features only through their index.ts.',
      from: { path: `^node-core/(${anyFeatureLayer}/[^/]+)/`, pathNot: test },
      to: { path: `^node-core/${anyFeatureLayer}/[^/]+/`, pathNot: ['^node-core/$1/', '^node-core/[^/]+/[^/]+/index\\.ts$'] },
    },
    ...sharingFolders.map((folder, index) => ({
      name: `sharing-${folder}-imports`,
      severity: /** @type {const} */ ('error'),
      comment: 'A folder of sharing imports only those before it. What sends or receives never reads the library.',
      from: { path: `^node-core/social/sharing/${folder}/`, pathNot: test },
      to: {
        path: '^node-core/social/sharing/',
        pathNot: sharingFolders
          .slice(0, index + 1)
          .filter((other) => other !== 'content' || !['sending', 'receiving'].includes(folder))
          .map((other) => `^node-core/social/sharing/${other}/`),
      },
    })),
    {
      name: 'sharing-rules-are-pure',
      severity: 'error',
      comment: 'The rules of sharing store nothing. They take only types and message definitions from other features.',
      from: { path: '^node-core/social/sharing/rules/', pathNot: test },
      to: {
        path: '^node-core/',
        pathNot: within(['contract', 'text', 'crypto', 'social/sharing/rules', 'network/delivery/index']),
        dependencyTypesNot: ['type-only'],
      },
    },
    {
      name: 'owner-scope-confined',
      severity: 'error',
      comment: 'The owner’s scope reads private conversations. Add a file only if nothing that it reads so can reach a token.',
      from: { path: '^node-core/', pathNot: [...within(ownerScopeUsers), test] },
      to: { path: '^node-core/contract/owner-scope\\.ts$' },
    },
    {
      name: 'holds-behind-the-send-gate',
      severity: 'error',
      comment: 'Only the features that keep or repair member lists know of holds. The others name a group when they send.',
      from: {
        path: `^node-core/${anyFeatureLayer}/`,
        pathNot: [
          '^node-core/social/(membership|circles|stale-store|reconcile)/',
          '^node-core/social/messages/(deps|restored)\\.ts$',
          test,
        ],
      },
      to: { path: '^node-core/social/membership/' },
    },
    {
      name: 'unread-mail-behind-the-send-gate',
      severity: 'error',
      comment: 'A feature that writes to a group does not wait for delayed mail itself.',
      from: { path: '^node-core/social/(?!membership/|notifications/)', pathNot: test },
      to: { path: '^node-core/util/foreground\\.ts$' },
    },
    {
      name: 'federation-above-social',
      severity: 'error',
      from: { path: '^node-core/social/(?!federation/)', pathNot: test },
      to: { path: '^node-core/social/federation/' },
    },
    {
      name: 'app-below-bin',
      severity: 'error',
      from: { path: '^node-core/app/', pathNot: test },
      to: { path: '^node-core/bin/' },
    },
    {
      name: 'rules-are-pure',
      severity: 'error',
      comment: 'A feature’s rules.ts imports the contract and the feature’s own pure files, nothing that reads or writes.',
      from: { path: `^node-core/(${anyFeatureLayer}/[^/]+)/rules\\.ts$` },
      to: {
        path: '^node-core/',
        pathNot: [
          '^node-core/contract/',
          '^node-core/$1/(?!projection|handlers|store|read|prepare)[^/]+\\.ts$',
          '^node-core/library/conversations/store/tree-block\\.ts$',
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
