/**
 * No file that the product writes shows a word of anybody: words are planted wherever something can be written, the
 * product is used in every way, killed in the middle of it, and then every file is searched for every word.
 */

import { createReadStream } from 'node:fs'
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { chromiumMissing, launchChromiumWithProfile } from '../kit/browser/chromium.ts'
import { goTo, showFilters } from '../kit/browser/navigate.ts'
import { fileFolder } from '../kit/cleanup.ts'
import { type Needles, needlesOf } from '../kit/exports/needles.ts'
import { allPlants, plant, plantedChatgpt, plantedClaude, plantedClaudeCode, plantsOf } from '../kit/exports/planted.ts'
import { type ExportFormat, exportFormats, wordsIn, writeExport } from '../kit/exports/written-exports.ts'
import { type Machine, newMachine, type Serving } from '../kit/nodes/machine.ts'
import { importEnds, type PlainHttp, signIn } from '../kit/nodes/plain-http.ts'
import { requires } from '../kit/requires.ts'
import { soak } from '../kit/soak.ts'
import { lookInto, openedStore } from '../kit/store/opened-store.ts'

/** Marker words that the user sends directly to the node. */
const own = [
  'note',
  'unit-note',
  'tag',
  'message-tag',
  'edited-title',
  'search',
  'prefix',
  'bad-query',
  'session',
  'account',
  'upload-name',
  'path-name',
  'folder-name',
  'no-export',
  'broken-name',
  'passing-note',
  'removed-tag',
] as const
const word = (place: (typeof own)[number]): string => plant(`own/${place}`)

let machine: Machine
let node: Serving
let http: PlainHttp
let needles: Needles
/** The exports: not the product's, so apart from what it writes. */
const exports = fileFolder()
const secrets: string[] = []
beforeAll(async () => {
  machine = await newMachine()
  await machine.done(['config', 'set', 'logRequests', 'true'])
  node = await machine.serve()
  http = await signIn(node.link)
})
afterAll(() => machine?.[Symbol.asyncDispose]())

const upload = async (name: string, path: string) => {
  const run = await http.json('imports.upload', { name }, { body: createReadStream(path) })
  return (await importEnds(http, run.id)).report
}
const inFiles = async () => [
  ...(await needles.searchFolder(machine.folder)),
  ...needles.search(Buffer.from(node.output())).map(({ word }) => `what the node printed: ${word}`),
]

describe('unique marker words planted in user data', () => {
  it('are found by their owner’s search after the exports that contain the words are imported', async () => {
    const paths: Record<string, string> = {}
    for (const [name, bytes] of Object.entries({
      chatgpt: await plantedChatgpt(),
      claude: await plantedClaude(),
      'claude-code': await plantedClaudeCode(),
    })) {
      paths[name] = join(exports, `planted-${name}.zip`)
      await writeFile(paths[name], bytes)
    }
    expect(await upload(`${word('upload-name')}.zip`, paths['chatgpt'] ?? '')).toMatchObject({
      state: 'done',
      conversations: { imported: 1, unreadableTotal: 1 },
    })
    const folder = join(exports, word('folder-name'))
    await mkdir(folder)
    await writeFile(join(folder, `${word('path-name')}.zip`), await readFile(paths['claude'] ?? ''))
    for (const path of [join(folder, `${word('path-name')}.zip`), paths['claude-code'] ?? ''])
      await machine.done(['import', path])

    const made: string[] = []
    let bare = ''
    // `imported-words.test.ts` has every format. These are the kinds of container: a nested archive, a folder and a bare file.
    const formats = Object.keys(exportFormats) as ExportFormat[]
    for (const [index, format] of formats.entries()) {
      if (!soak && !['chatgpt-nested', 'claude-parts', 'openwebui'].includes(format)) continue
      const { path } = writeExport(exports, format, { seed: 900 + index, conversations: 4 })
      if (format === 'openwebui') bare = path
      made.push(...(await wordsIn(path)).slice(0, 15))
      expect((await machine.vivim(['import', path])).code).toBe(format === 'chatgpt' ? 3 : 0)
    }
    needles = needlesOf([...allPlants(), ...own.map(word), ...made])
    // Control: the scan finds the words in unencrypted data.
    expect(needles.search(await readFile(bare)).length).toBeGreaterThanOrEqual(15)
    for (const hidden of ['utf16le', 'hex', 'base64'] as const) {
      const bytes =
        hidden === 'utf16le'
          ? Buffer.from(`x${word('note')}y`, hidden)
          : Buffer.from(Buffer.from(`x${word('note')}y`).toString(hidden))
      expect(
        needles.search(bytes).map((found) => found.word),
        hidden,
      ).toEqual([word('note')])
    }

    for (const name of ['chatgpt', 'claude', 'claude-code'] as const) {
      for (const place of ['prose', 'tool-result', 'output', 'title'].filter((place) => place in plantsOf(name))) {
        const { total } = await http.json('search.find', { q: plantsOf(name)[place], prefix: false })
        expect(total, `${name}/${place}`).toBeGreaterThan(0)
      }
    }
    expect((await http.json('search.find', { q: made[20], prefix: false })).total).toBeGreaterThan(0)
  })

  it('are entered in notes, tags, titles, searches and file names (setup for the tests below, which look for leaks)', async () => {
    const [hit] = (await http.json('search.find', { q: plantsOf('chatgpt')['code'], prefix: false })).items
    const conversation = hit.conversation.id
    await http.json('notes.create', { target: conversation, text: `I think ${word('note')}` })
    await http.json('notes.create', { target: hit.unit, text: `and ${word('unit-note')}` })
    const passing = await http.json('notes.create', { text: word('passing-note') })
    expect((await http.ask('notes.delete', { note: passing.id })).status).toBe(200)
    await http.json('tags.add', { target: conversation, tag: word('tag') })
    await http.json('tags.add', { target: hit.message, tag: word('message-tag') })
    await http.json('tags.add', { target: conversation, tag: word('removed-tag') })
    await http.json('tags.remove', { target: conversation, tag: word('removed-tag') })
    await http.json('conversations.edit', { conversation, title: `Mine: ${word('edited-title')}` })
    expect((await http.json('notes.list')).items.length).toBe(2)

    await http.ask('search.find', { q: `${word('search')} "${word('search')} ${word('search')}"` })
    await http.ask('search.find', { q: word('prefix').slice(0, 9), tag: [word('search')], project: [word('search')] })
    expect((await http.ask('search.find', { q: word('bad-query'), limit: word('bad-query') })).status).toBe(400)
    expect((await http.ask('conversations.get', { conversation: word('bad-query') })).status).toBe(400)
    const broken = join(exports, 'broken.zip')
    await writeFile(broken, (await plantedClaude()).subarray(0, -200))
    expect(await upload(`${word('broken-name')}.zip`, broken)).toMatchObject({ state: 'failed' })
    const none = join(exports, 'none.json')
    await writeFile(none, JSON.stringify({ [word('no-export')]: [word('no-export')] }))
    expect(await upload(`${word('no-export')}.json`, none)).toMatchObject({ state: 'failed' })

    const { link } = await http.json('links.create', {})
    secrets.push(link.slice('/#link='.length), http.token)
    const { accessToken } = await http.json('auth.link', { secret: link.slice('/#link='.length), name: word('session') })
    secrets.push(accessToken)
    const { did } = (await machine.done(['account', 'new', '--json', '--name', word('account')])).json()
    const other = (await machine.done(['link', '--json', '--account', did])).json()
    expect(other.link).toMatch(/#link=/)
    for (const line of [
      ['backup', join(machine.folder, 'whole.backup')],
      ['doctor', '--verify'],
      ['doctor', '--rebuild'],
    ])
      await machine.done(line)
  })

  it('appear in no URL, page title, history state or Web Storage while a user searches and reads in a browser', async (test) => {
    await requires(test, 'chromium')
    expect(await chromiumMissing()).toBe(undefined)
    const { items } = (await machine.done(['account', 'list', '--json'])).json()
    const named = items.find(({ name }: { name: string | null }) => name === word('account'))
    const { link } = (await machine.done(['link', '--json', '--account', named.did])).json()
    const profile = await launchChromiumWithProfile(join(machine.folder, 'profile'))
    try {
      const page = await profile.newPage()
      await page.goto(link)
      await page.getByLabel('Display name').waitFor()
      // Fetches API responses as the page does.
      const text = await page.evaluate(
        async ([token, found]) => {
          const ask = async (path: string) => await (await fetch(path, { headers: { authorization: `Bearer ${token}` } })).text()
          return (
            (await ask('/api/v1/conversations?limit=200')) +
            (await ask(`/api/v1/search?q=${found}`)) +
            (await ask('/api/v1/notes'))
          )
        },
        [http.token, plantsOf('claude')['prose']],
      )
      expect(text).toContain(plantsOf('claude')['prose'])
      expect(text).toContain(word('note'))
      await page.reload()
      await page.getByLabel('Display name').waitFor()
      await usedByAPerson(page, (await machine.done(['link', '--json', '--account', http.account])).json().link)
    } finally {
      await profile.close()
    }
    const kept = await readdir(join(machine.folder, 'profile'), { recursive: true })
    expect(kept.some((path) => path.includes('IndexedDB'))).toBe(true)
  })

  it('appear unencrypted in no file on disk and in no log output while the node runs', async () => {
    expect(node.output()).toContain('"method":"search.find"')
    expect(await inFiles()).toEqual([])
  })

  it('appear unencrypted in no file after the node is killed during an upload or during an import', async () => {
    const { path } = writeExport(exports, 'chatgpt-json', { seed: 77, conversations: 900 })
    const bytes = await readFile(path)
    const words = await wordsIn(path)
    needles = needlesOf([...allPlants(), ...own.map(word), ...words.slice(0, 300)])

    // Kills the node halfway through an upload.
    const half = Promise.withResolvers<void>()
    const uploading = http.json(
      'imports.upload',
      { name: `${word('upload-name')}.json` },
      {
        body: (async function* () {
          yield bytes.subarray(0, bytes.length >> 1)
          await half.promise
        })(),
      },
    )
    const cut = uploading.catch(() => undefined)
    await stagedBytes(machine.data, bytes.length >> 2)
    await node.kill()
    half.resolve()
    await cut
    expect(await inFiles()).toEqual([])

    // Kills the node while a complete upload is being imported.
    node = await machine.serve(['--account', await firstAccount()])
    http = await signIn(node.link)
    const run = await http.json('imports.upload', { name: 'x.json' }, { body: createReadStream(path) })
    let seen = false
    for await (const { event, data } of http.events('imports.events', { import: run.id })) {
      seen = event === 'progress' && data.phase === 'importing' && data.conversations > 100
      if (seen || event === 'done') break
    }
    await node.kill()
    expect(seen).toBe(true)
    expect(await inFiles()).toEqual([])

    node = await machine.serve(['--account', await firstAccount()])
    http = await signIn(node.link)
    const { report } = await importEnds(http, run.id)
    expect(report).toMatchObject({ state: 'done', conversations: { unreadableTotal: 0 } })
    expect(await inFiles()).toEqual([])
  })

  it('are gone from the database, even when it is decrypted, once their conversation is deleted', async () => {
    const w = plantsOf('chatgpt')
    const places = [
      'title',
      'prose',
      'code',
      'reasoning',
      'tool-call',
      'tool-result',
      'hidden',
      'branch',
      'file-name',
      'unknown-type',
      'unknown-field',
      'model',
      'model-of-message',
    ]
    const sought = needlesOf([
      ...places.map((place) => `${w[place]}`),
      word('note'),
      word('unit-note'),
      word('tag'),
      word('message-tag'),
      word('edited-title'),
    ])
    const [hit] = (await http.json('search.find', { q: w['code'], prefix: false })).items
    const files = (await blobFiles(machine.data)).length
    await node.stop()
    const before = await holding(sought)
    // Control: before the deletion, every word is found, also in the search index.
    expect(new Set(before.flatMap(({ words }) => words)).size).toBe(18)
    // The cache has some of them only if the node has been idle.
    expect(new Set(before.map(({ table }) => table).filter((table) => table !== 'cached'))).toEqual(
      new Set(['chunk', 'conversation', 'conversation_tree', 'facet', 'search_block', 'note']),
    )

    node = await machine.serve(['--account', await firstAccount()])
    http = await signIn(node.link)
    expect((await http.ask('conversations.delete', { conversation: hit.conversation.id })).status).toBe(200)
    expect((await http.json('search.find', { q: w['code'], prefix: false })).total).toBe(0)
    await erased(machine.data)
    await node.stop()
    expect((await holding(sought)).map(({ table, words }) => `${table}: ${words}`)).toEqual([])
    // Their ciphertext is gone too.
    const store = await Promise.all(
      ['store.db', 'store.db-wal'].map((name) => readFile(join(machine.data, name)).catch(() => Buffer.alloc(0))),
    )
    for (const { table, sealed } of before)
      expect(
        store.some((bytes) => bytes.includes(Buffer.from(sealed.subarray(0, 48)))),
        table,
      ).toBe(false)
    expect((await blobFiles(machine.data)).length).toBe(files - 1)
  })

  it('appear in no data file when the words are credentials (sign-in secrets, access tokens or the passphrase)', async () => {
    for (const entry of await readdir(machine.folder, { withFileTypes: true, recursive: true })) {
      if (!entry.isFile() || entry.parentPath.includes('profile')) continue
      const bytes = await readFile(join(entry.parentPath, entry.name))
      for (const secret of secrets) expect(bytes.includes(secret), entry.name).toBe(false)
      if (entry.name !== 'passphrase') expect(bytes.includes('correct horse'), entry.name).toBe(false)
    }
  })
})

/** Searches, reads, filters and looks things up, all in words that must come to rest nowhere. */
async function usedByAPerson(page: Page, link: string): Promise<void> {
  const prose = plantsOf('claude')['prose'] ?? ''
  // The entries that a browser would add to its history. The test browser keeps none.
  const written = async () => {
    const kept = await page.evaluate(() =>
      JSON.stringify([location.href, document.title, history.state, { ...localStorage }, { ...sessionStorage }]),
    )
    expect(needles.search(Buffer.from(decodeURIComponent(kept))).map(({ word: found }) => found)).toEqual([])
  }
  await page.goto(link)
  await goTo(page, 'Search')
  await page.getByRole('main').getByRole('searchbox').or(page.getByRole('main').getByRole('combobox')).first().fill(prose)
  await page.locator(`[data-results-for="${prose}"]`).waitFor()
  await written()
  await page.locator(`[data-results-for="${prose}"] a`).first().click()
  await page.locator('[data-unit]', { hasText: prose }).first().waitFor()
  await written()
  await page.keyboard.press('Control+f')
  await page.keyboard.type(word('search'))
  await written()
  await page.keyboard.press('Escape')
  await page.getByRole('navigation').getByRole('link', { name: 'Library' }).click()
  await showFilters(page)
  await page.getByRole('searchbox', { name: 'Filter by title' }).fill(word('edited-title'))
  await page.locator('[data-conversation]', { hasText: word('edited-title') }).click()
  await page.locator('[data-unit]').first().waitFor()
  await written()
  await page.keyboard.press('Control+k')
  await page.getByRole('dialog').getByRole('combobox').fill(word('note'))
  await page.getByRole('dialog').getByRole('option').first().waitFor()
  await written()
  await page.goBack()
  await page.reload()
  await page.getByRole('navigation').first().waitFor()
}

/** The sealed cells that show one of the words to whoever has the keys. */
async function holding(sought: Needles) {
  const cells = await openedStore(machine.data, machine.passphraseFile)
  return cells
    .map(({ table, column, sealed, plain }) => ({ table, column, sealed, words: sought.search(plain).map(({ word }) => word) }))
    .filter(({ words }) => words.length > 0)
}

const firstAccount = async (): Promise<string> => http.account

/** Waits until so many bytes of an upload are on the disk. */
async function stagedBytes(data: string, bytes: number): Promise<void> {
  for (;;) {
    const folder = join(data, 'staging')
    const names = await readdir(folder).catch(() => [])
    const sizes = await Promise.all(
      names.map(async (name) => (await readFile(join(folder, name)).catch(() => Buffer.alloc(0))).length),
    )
    if (sizes.some((size) => size >= bytes)) return
  }
}

/** Waits until the eraser's checkpoint has passed every deleted conversation. */
async function erased(data: string): Promise<void> {
  const db = lookInto(data)
  const behind = db.prepare<[], { n: number }>(
    `SELECT count(*) AS n FROM event e WHERE type = 'library.conversation-deleted' AND position >
     coalesce((SELECT position FROM follower f WHERE f.account = e.account AND f.name = 'eraser'), 0)`,
  )
  await expect.poll(() => behind.get()?.n).toBe(0)
  db.close()
}

async function blobFiles(data: string): Promise<string[]> {
  const entries = await readdir(join(data, 'blobs'), { withFileTypes: true, recursive: true })
  return entries.filter((entry) => entry.isFile()).map((entry) => entry.name)
}
