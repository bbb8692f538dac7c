/** The files, folders and identifiers that the manual cites exist. The changelog also names those that are gone. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { settings, variableOf } from '../../node-core/config/config.ts'

const root = join(import.meta.dirname, '../..')
const read = (path) => readFileSync(join(root, path), 'utf8')
const paths = globSync(['*', '.*', '{main,node-core,preload,renderer,resources,tests,docs}/**', '.{ci,github}/**'], {
  cwd: root,
  exclude: ['tests/compat/0.*', 'package-lock.json', '**/node_modules'],
}).map((path) => `/${path.replaceAll('\\', '/')}`)
const sources = paths.filter((path) => /\.(tsx?|[mc]js|json|sh|ya?ml|css|html)$/.test(path) && !import.meta.url.endsWith(path))

const lines = globSync(['*.md', 'docs/**/*.md', 'resources/**/*.md'], { cwd: root, exclude: ['CHANGELOG.md'] }).flatMap((page) =>
  read(page)
    .replaceAll(/^ *```.*?^ *```/gms, '')
    .split('\n')
    .map((line) => ({ page, line, cited: [...line.matchAll(/`([^`]+)`/g)].map(([, code]) => code) })),
)
const missing = (pattern, exists) =>
  lines.flatMap(({ page, cited }) =>
    cited.filter((code) => pattern.test(code) && !exists(code)).map((code) => `${page}: ${code}`),
  )

const FILE = /^[\w./-]+\.(tsx?|[mc]js|sh|css)$/
const FOLDER = /^(node-core|renderer|tests|main|resources|social|library|network|contract|base|app|bin|adapters)\/[\w/-]+$/
const NAME = /^([a-z]+[A-Z]\w*|[A-Z][A-Z\d]*_\w+|[A-Z][a-z]+[A-Z]\w*)(\(.*\))?$/
const named = (code) => paths.filter((path) => path.endsWith(`/${code.replace(/^\.\/|\/$/g, '')}`))
const nameIn = (code) => code.split('(')[0]

it('cites only source files that exist', () => {
  expect(missing(FILE, (code) => named(code).length > 0)).toEqual([])
})

it('cites only folders that exist', () => {
  const inExports = ['social/posts/']
  const isTest = (code) => paths.some((path) => path.startsWith(`/tests/${code}.`))
  expect(missing(FOLDER, (code) => named(code).length > 0 || isTest(code) || inExports.includes(code))).toEqual([])
})

it('cites only identifiers that the project has', () => {
  const ofOtherPrograms = /^(F_FULLFSYNC|AZURE_\w+|publisherName|codeSigningAccountName|certificateProfileName)$/
  const words = new Set([...sources.flatMap((path) => read(path).match(/\w+/g)), ...Object.keys(settings.shape).map(variableOf)])
  expect(missing(NAME, (code) => words.has(nameIn(code)) || ofOtherPrograms.test(code))).toEqual([])
})

it('names a file that has the identifier, where a table gives both', () => {
  const rows = lines.filter(({ line, cited }) => line.startsWith('|') && cited.length === 2 && NAME.test(cited[0]))
  const pairs = rows.map(({ cited }) => cited).filter(([, file]) => FILE.test(file))
  expect(pairs.map(([name]) => name)).toContain('remoteHtmlToMarkdown')
  expect(pairs.filter(([name, file]) => !named(file).some((path) => read(path).includes(nameIn(name))))).toEqual([])
})
