// @ts-check
// A catalogue would be a quarter of the first screen's script. The built page loads the messages of that screen first, and
// the rest together with the first component that is loaded on demand.
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pack } from '../../renderer/messages/packed.ts'

const catalogue = /\/renderer\/messages\/(\w+)\/index\.ts(\?rest)?$/
const componentImport = /(?<!typeof )\bimport\('[^']+\.tsx'\)/g

/** The source of what can run before a component is loaded on demand: the entry with its imports, and all that is no component. */
function firstSources(/** @type {string} */ renderer) {
  const paths = new Set([join(renderer, 'main.tsx')])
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
    const changed = code.replaceAll(componentImport, 'withAllMessages($&)')
    return changed === code ? undefined : `import { withAllMessages } from '/messages/index.ts';${changed}`
  },
})
