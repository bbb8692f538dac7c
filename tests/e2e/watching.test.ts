/** Watched folders as people use them: from the command line, and across restarts. */

import { appendFileSync } from 'node:fs'
import { appendFile, cp, mkdir, rm, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { toImportStep } from '../kit/browser/first-run.ts'
import { goTo } from '../kit/browser/navigate.ts'
import { signedInBrowser } from '../kit/browser/signed-in.ts'
import { type Machine, newMachine, type Serving } from '../kit/nodes/machine.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { signIn } from '../kit/nodes/plain-http.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { requires } from '../kit/requires.ts'
import { sized } from '../kit/soak.ts'
import { session, turn } from '../kit/store/folders.ts'

let machine: Machine
let node: Serving
let project: string
beforeAll(async () => {
  machine = await newMachine()
  project = join(machine.folder, 'home', '.claude', 'projects', '-home-ada-loom')
  await mkdir(project, { recursive: true })
  await mkdir(join(machine.folder, 'home', 'Downloads'))
  await writeFile(join(project, 's1.jsonl'), session('s1', 'Warp the loom'))
  await rested('s1.jsonl')
  node = await machine.serve()
})
afterAll(async () => {
  await node?.stop()
  await machine?.[Symbol.asyncDispose]()
})
const json = async (...args: string[]) => (await machine.done([...args, '--json'])).json()
/** Dates a session an hour back. */
const rested = (name: string) => utimes(join(project, name), Date.now() / 1000 - 3600, Date.now() / 1000 - 3600)
/** Asks again until it is so; the test's own time ends it. */
async function until<T>(ask: () => Promise<T>, met: (answer: T) => boolean): Promise<T> {
  for (;;) {
    const answer = await ask()
    if (met(answer)) return answer
  }
}
const titles = async () => (await json('list')).items.map(({ title }: { title: string }) => title).sort()

describe('automatic import from watched folders', () => {
  it('suggests the Claude Code and Downloads folders, but imports nothing before the user adds a folder', async () => {
    const { items, suggestions } = await json('watch')
    expect(items).toEqual([])
    expect(suggestions).toMatchObject([
      { program: 'claude-code', files: 1, watched: false },
      { program: 'downloads', files: 0, watched: false },
    ])
    expect(await titles()).toEqual([])
  })

  it('creates a separate import, which can be undone alone, for each existing or new Claude Code session file', async () => {
    expect(await json('watch', 'add', 'claude-code')).toMatchObject({ path: join(project, '..'), kind: 'sessions' })
    expect(await until(titles, (now) => now.length === 1)).toEqual(['Warp the loom'])
    await writeFile(join(project, 's2.jsonl'), session('s2', 'Weft and shed'))
    await rested('s2.jsonl')
    await until(titles, (now) => now.length === 2)
    const { items } = await json('imports')
    expect(items).toMatchObject([
      { name: 's2.jsonl', watched: true, format: 'claude-code' },
      { name: 's1.jsonl', watched: true, format: 'claude-code' },
    ])
    await machine.done(['imports', 'undo', items[0].id])
    expect(await titles()).toEqual(['Warp the loom'])
    expect((await machine.done(['watch'])).stdout).toMatch(/^(watching|importing) +\S+projects {2}\(2 sessions\)\n/)
  })

  it('imports at the next start the messages that were appended to a session file while the node was stopped', async () => {
    await node.stop()
    await appendFile(join(project, 's1.jsonl'), turn('s1', 2, 'And the selvedge?'))
    await rested('s1.jsonl')
    node = await machine.serve()
    const messages = async () => (await json('list')).items[0].messages
    await until(messages, (count) => count === 4)
    expect((await json('imports')).items).toHaveLength(3)
    await machine.done(['watch', 'remove', 'claude-code'])
    expect((await json('watch')).items).toEqual([])
  })

  it('has each turn of a busy session once after the node was killed while following it', async () => {
    await using own = await newMachine()
    const folder = join(own.folder, 'sessions')
    await mkdir(folder)
    const file = join(folder, 'busy.jsonl')
    await writeFile(file, turn('busy', 0, 'Warp the loom. '.repeat(5000)))
    const { call } = socketClient(socketOf(own), undefined)
    const messages = async () => (await call('conversations.list', {})).items[0]?.messages ?? 0
    let turns = 1
    for (let kills = 0; kills < sized(1, 10); kills++) {
      await using serving = await own.serve()
      if (kills === 0) await call('watching.set', { path: folder, kind: 'sessions' })
      using _writing = setInterval(() => appendFileSync(file, turn('busy', 2 * turns++, 'And the selvedge?')), 100)
      for (let reads = 0; reads < 2; reads++) {
        const written = 2 * turns
        await expect.poll(messages, longPoll).toBeGreaterThan(written)
      }
      await serving.kill()
    }
    await using _again = await own.serve()
    await expect.poll(messages, longPoll).toBe(2 * turns)
    expect((await call('search.find', { q: 'selvedge' })).total).toBe(turns - 1)
  })

  it('starts and stops watching a folder when the user clicks that folder’s buttons on the Import page', async (test) => {
    await requires(test, 'chromium')
    const browser = await launchChromium()
    try {
      const page = await browser.newPage()
      await page.goto((await json('link')).link)
      await goTo(page, 'Import')
      const offer = page.getByRole('region', { name: 'Auto-import' })
      await offer.getByRole('listitem').filter({ hasText: '2 sessions' }).waitFor()
      await offer.getByRole('button', { name: 'Watch: Downloads' }).waitFor()
      expect(await axeFindings(page)).toEqual([])
      await offer.getByRole('button', { name: 'Import and watch: Claude Code' }).click()
      await offer.getByText('Watching', { exact: true }).waitFor()
      expect((await json('watch')).items).toMatchObject([{ path: join(project, '..'), kind: 'sessions' }])
      await offer.getByRole('button', { name: 'Stop watching: Claude Code' }).click()
      await offer.getByRole('button', { name: 'Import and watch: Claude Code' }).waitFor()
      await offer.getByText('Another folder').click()
      await offer.getByRole('textbox').fill('/no/such/folder')
      await offer.getByRole('button', { name: 'Watch', exact: true }).click()
      await offer.getByRole('alert').waitFor()
    } finally {
      await browser.close()
    }
  })

  it('refuses to watch the node’s data folder or a whole disk, and answers 403 to browsers on a two-account node', async () => {
    for (const folder of [machine.data, '/', machine.folder])
      expect(await machine.vivim(['watch', 'add', folder])).toMatchObject({ code: 2 })
    const page = await signIn((await machine.done(['link', '--json'])).json().link)
    const input = { path: project, kind: 'sessions' }
    expect((await page.json('watching.set', input)).path).toBe(project)
    await machine.done(['account', 'new', '--json', '--name', 'B'])
    for (const [method, more] of [
      ['watching.set', input],
      ['watching.list', {}],
      ['watching.suggest', {}],
      ['watching.remove', { path: project }],
    ] as const)
      expect((await page.ask(method, more)).status).toBe(403)
  })
})

it('keeps the sessions of all agents with one press at first run, and names a folder that has gone', async (context) => {
  await requires(context, 'chromium')
  await using fresh = await newMachine()
  const [claude, codex] = [join(fresh.folder, 'home/.claude/projects'), join(fresh.folder, 'home/.codex/sessions')]
  for (const [folder, name] of [
    [claude, 'cc-retry.jsonl'],
    [codex, 'codex-goal.jsonl'],
  ] as const) {
    await cp(join(import.meta.dirname, '../fixtures/formats', name), join(folder, name))
    await utimes(join(folder, name), 1e9, 1e9)
  }
  await using browser = await signedInBrowser(fresh)
  const { page } = browser
  await toImportStep(page)
  await page.getByText('VIVIM found 2 sessions of Claude Code and Codex.').waitFor()
  await page.getByText('delete their sessions after 30 days').waitFor()
  await page.getByRole('button', { name: 'Keep my sessions' }).click()
  await page.getByText('VIVIM imports the sessions of Claude Code and Codex').waitFor()
  const api = await signIn((await fresh.done(['link', '--json'])).json().link)
  const sources = () => expect.poll(() => api.json('sources.list', {}), longPoll)
  await sources().toMatchObject({ items: [{}, {}], stoppedFolders: [] })
  await rm(codex, { recursive: true })
  await sources().toMatchObject({ stoppedFolders: [{ name: 'Codex' }] })
  await page.goto(browser.node.origin)
  await page.getByRole('button', { name: /^\d problems?$/ }).click()
  await page.getByText(`The watched folder ${codex} cannot be read.`).waitFor()
  expect(await axeFindings(page)).toEqual([])
  await page.getByRole('link', { name: 'Check the folder' }).click()
  await expect.poll(() => page.getByText('Last added').count()).toBe(2)
})
