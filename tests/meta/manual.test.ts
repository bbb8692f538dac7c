/** Checks the manual against the code, and its links against the files. */
import { existsSync, globSync, readFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { BACKUP_VERSION } from '../../node-core/account/backup/format.ts'
import { migrations } from '../../node-core/app/migrations.ts'
import { topics } from '../../node-core/bin/commands/index.ts'
import { settings, variableOf } from '../../node-core/config/config.ts'
import { exportVersion } from '../../node-core/contract/library/export.ts'
import { generatedLists, withCurrentList } from '../../resources/site/generated-lists.ts'
import { anchorOf, writeManual } from '../../resources/site/manual.mjs'

const root = join(import.meta.dirname, '../..')
const read = (path: string) => readFileSync(join(root, path), 'utf8')
const pages = globSync(['*.md', 'docs/**/*.md', 'resources/**/*.md'], { cwd: root })
const prose = (path: string) => read(path).replaceAll(/^ *```.*?^ *```/gms, '')
const captures = (text: string, pattern: RegExp) => [...text.matchAll(pattern)].map(([, first = '']) => first)

const links = pages.flatMap((page) =>
  captures(prose(page).replaceAll(/`[^`\n]*`/g, ''), /\]\(([^):\s]+)\)/g).map((link) => {
    const [path, anchor] = link.split('#')
    return { page, target: path ? join(dirname(page), path) : page, anchor }
  }),
)

it('links only to files and headings that exist', () => {
  const headings = (page: string) => captures(prose(page), /^#+ (.*)$/gm).map(anchorOf)
  const broken = links.filter(
    ({ target, anchor }) => !existsSync(join(root, target)) || (anchor && !headings(target).includes(anchor)),
  )
  expect(broken).toEqual([])
})

it('lists every page in the index of its folder', () => {
  const isListed = (path: string) =>
    links.some(({ page, target }) => page === join(dirname(path), 'README.md') && target === path)
  expect(pages.filter((path) => path.startsWith('docs') && !path.endsWith('README.md') && !isListed(path))).toEqual([])
})

it('names only commands that exist', () => {
  const known = new Set(['help', ...topics.flatMap(({ commands }) => commands.map(({ name }) => name.split(' ')[0]))])
  const named = pages.flatMap((page) => captures(read(page), /(?:^|`)vivim ([a-z][a-z-]*)/gm))
  expect(named.filter((name) => !known.has(name))).toEqual([])
})

it.each(Object.keys(generatedLists))('has the list that `npm run docs` writes in %s', async (page) => {
  expect(read(page)).toBe(await withCurrentList(root, page))
})

it('lists every setting with its variable', () => {
  const rows = read('docs/reference/configuration.md').matchAll(/^\| `(\w+)` +\| `(VIVIM_\w+)`/gm)
  expect(Object.fromEntries([...rows].map(([, key, variable]) => [key, variable]))).toEqual(
    Object.fromEntries(Object.keys(settings.shape).map((key) => [key, variableOf(key)])),
  )
})

it('states the current version of each stored format', () => {
  const rows = read('docs/reference/protocol.md').matchAll(/^\| ([A-Za-z ]+?) +\| (\d+)/gm)
  expect(Object.fromEntries([...rows].map(([, format, version]) => [format, Number(version)]))).toMatchObject({
    'Store schema': migrations.at(-1)?.version,
    'Backup': BACKUP_VERSION,
    'Export': exportVersion,
    'Browser database': Number(captures(read('renderer/offline/database.ts'), /\.version\((\d+)\)/g).at(-1)),
  })
})

it('publishes every page with working links and pictures', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'vivim-manual-'))
  writeManual(folder.path, { version: '1.0.0', repository: 'https://example.org/vivim' })
  const published = (name: string) => readFileSync(join(folder.path, name), 'utf8')
  expect(published('reference/index.html')).toContain('href="https://example.org/vivim/blob/v1.0.0/ARCHITECTURE.md"')
  expect(published('reference/message-types.html')).toContain('id="peoplefollow"')
  expect(published('reference/commands.html')).toContain('<code>vivim backups now</code>')
  const written = globSync('*/*.html', { cwd: folder.path })
  expect(written).toHaveLength(pages.filter((page) => page.startsWith('docs')).length)
  for (const page of written)
    for (const link of captures(published(page).split('<main>')[1], /(?:href|src)="([^":]*)"/g)) {
      const [file, anchor] = link.split('#')
      expect(published(file ? join(dirname(page), file) : page)).toContain(anchor ? `id="${anchor}"` : '')
    }
})

it('uses bold type in the guide only for labels that the app has', () => {
  const texts = globSync('{main/messages/en.json,renderer/messages/en/*.json,renderer/extension/**/*.{json,ts,html}}', {
    cwd: root,
  })
    .map(read)
    .join()
  const labels = globSync('docs/guide/*.md', { cwd: root }).flatMap((page) => captures(read(page), /\*\*(.+?)\*\*/g))
  expect(labels.filter((label) => !texts.includes(label))).toEqual([])
})

it('names only folders and tests that exist in the map of the network', () => {
  const parts = [...read('docs/reference/network.md').matchAll(/\(folder `(\S+)`, test `(\S+)`\)/g)]
  const paths = parts.flatMap(([, folder, test]) => [`node-core/${folder}`, `tests/${test}.*test.ts`])
  expect(paths).toContain('tests/network/peers/relay.*test.ts')
  expect(paths.filter((path) => globSync(path, { cwd: root }).length === 0)).toEqual([])
})
