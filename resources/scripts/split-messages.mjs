// @ts-check
// A catalogue would be a quarter of the first screen's script. The built page loads the messages of the library and the feed
// first, and the rest together with the first other component that is loaded on demand.
import { globSync, readFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { pack } from '../../renderer/messages/packed.ts'

const catalogue = /\/renderer\/messages\/(\w+)\/index\.ts(\?rest)?$/
const componentImport = /(?<!typeof )\bimport\('([^']+\.tsx)'\)/g
/** The components that are loaded on demand before the first screen shows. */
const firstParts = [
  'screens/library/library.tsx',
  'screens/feed/feed.tsx',
  'app/shell/news-start.tsx',
  'app/shell/coming-back.tsx',
  'app/shell/circle-links.tsx',
]

/** The source of what can run before the rest is loaded: the entry and `firstParts` with their imports, and all that is no component. */
function firstSources(/** @type {string} */ renderer) {
  const paths = new Set(['main.tsx', ...firstParts].map((path) => join(renderer, path)))
  for (const path of paths)
    for (const [, target = ''] of readFileSync(path, 'utf8').matchAll(
      /^(?:import|export) (?!type )[^']*from '(\.[^']+\.tsx?)'/gm,
    ))
      paths.add(join(dirname(path), target))
  for (const path of globSync('**/*.ts', { cwd: renderer, exclude: ['**/*.test.ts'] })) paths.add(join(renderer, path))
  return [...paths].map((path) => readFileSync(path, 'utf8')).join('\n')
}

/** Whether that source names a message: in full, or by the start of a template. */
function firstMessages(/** @type {string} */ renderer) {
  const source = firstSources(renderer)
  const ids = new Set([...source.matchAll(/['"]([a-z-]+(?:\.[\w-]+)*)['"]/g)].map(([, id]) => id))
  const starts = [...source.matchAll(/`([a-z-]+\.[\w.-]*)\$\{/g)].map(([, start = '']) => start)
  return (/** @type {string} */ id) => ids.has(id) || starts.some((start) => id.startsWith(start))
}

/** @type {ReturnType<typeof firstMessages> | undefined} */
let isFirst

export const splitMessages = /** @type {const} */ ({
  name: 'split-messages',
  apply: 'build',
  enforce: 'pre',
  /** @param {string} id */
  load(id) {
    const [, language, rest] = catalogue.exec(id) ?? []
    if (!language) return undefined
    const renderer = join(dirname(id), '../..')
    isFirst ??= firstMessages(renderer)
    const files = [
      `../node-core/view/messages/${language}.json`,
      ...globSync(`messages/${language}/*.json`, { cwd: renderer }).sort(),
    ]
    const all = files.flatMap((file) => Object.entries(JSON.parse(readFileSync(join(renderer, file), 'utf8'))))
    const packed = pack(Object.fromEntries(all.filter(([key]) => isFirst?.(key) === !rest)))
    const more = rest ? '' : `export const rest = () => import('./index.ts?rest')`
    return `import { unpack } from '../packed.ts'\nexport default unpack(...${JSON.stringify(packed)})\n${more}`
  },
  /** @param {string} code @param {string} id */
  transform(code, id) {
    if (!/\/renderer\/.*\.tsx?$/.test(id) || id.includes('/node_modules/')) return undefined
    const isFirstPart = (/** @type {string} */ target) =>
      firstParts.some((part) => posix.join(posix.dirname(id), target).endsWith(`/renderer/${part}`))
    const changed = code.replaceAll(componentImport, (call, target) => (isFirstPart(target) ? call : `withAllMessages(${call})`))
    return changed === code ? undefined : `import { withAllMessages } from '/messages/index.ts';${changed}`
  },
})
