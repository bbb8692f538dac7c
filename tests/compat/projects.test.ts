/** Projects, stars and growing sessions from every release that recorded them. See `projects-scenario.ts`. */
import { execFileSync } from 'node:child_process'
import { appendFileSync, globSync, mkdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { openQuickKeychain } from '../kit/nodes/quick-keychain.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { readableTitles } from './agents-scenario.ts'
import { projectsSnapshot } from './projects-scenario.ts'

describe.for(globSync('*/projects', { cwd: import.meta.dirname }))('the store of %s', (folder) => {
  const fixture = (name: string) => join(import.meta.dirname, folder, name)
  const made = JSON.parse(gunzipSync(readFileSync(fixture('made.json.gz'))).toString())
  const { conversation, path } = made.growing
  let ada: SocialNode

  beforeAll(async () => {
    vi.useFakeTimers({ toFake: ['Date'], now: made.time + 60_000, shouldAdvanceTime: true })
    // The sessions name this folder, and the store watches it.
    mkdirSync(made.work, { recursive: true })
    execFileSync('tar', ['-xzf', fixture('work.tar.gz'), '-C', made.work])
    ada = await socialNode({
      prepare: async (data) => execFileSync('tar', ['-xzf', fixture('ada.tar.gz'), '-C', data]),
      keychain: openQuickKeychain,
    })
  })
  afterAll(async () => {
    await ada.close()
    rmSync(made.work, { recursive: true })
    vi.useRealTimers()
    expect(ada.errors).toEqual([])
  })

  it('keeps its projects, their rules and its stars', async () => {
    expect(await projectsSnapshot(ada)).toMatchObject(made.shows)
  })

  it('keeps its reading position', async () => {
    expect(await ada.call('positions.get', { conversation })).toEqual(made.position)
  })

  it('keeps its draft', async () => {
    expect(await ada.call('drafts.get', { place: made.post })).toEqual({ text: 'An unsent reply' })
  })

  it('offers the same sessions', async () => {
    expect((await ada.call('offers.list', {})).items).toMatchObject(made.offers)
  })

  it('lists the post about the project', async () => {
    expect((await ada.call('feed.of-project', { project: made.shop })).items).toMatchObject([{ id: made.post }])
  })

  it('lets a token read what it could before', async () => {
    expect(await readableTitles(ada.url, made.token.token, made.shows.conversations)).toEqual(made.token.reads)
  })

  it('shows the same work of a session', async () => {
    expect(await ada.call('conversations.work', { conversation })).toMatchObject(made.growing.work)
  })

  it('is restored from its backup with the same projects and stars', async () => {
    await using machine = await warmMachine({ bare: true })
    await machine.done(['restore', fixture('backup.vivim'), '--phrase-file', fixture('phrase.txt')])
    await machine.serve()
    const client = socketClient(socketOf(machine), undefined)
    await expect.poll(() => projectsSnapshot(client)).toMatchObject(made.shows)
  })

  it('adds a turn to the session that was read by appending', async () => {
    const last = JSON.parse(readFileSync(path, 'utf8').trimEnd().split('\n').at(-1) ?? '')
    const message = { role: 'user', content: 'Add a medlar' }
    const timestamp = new Date(made.time).toISOString()
    appendFileSync(
      path,
      `${JSON.stringify({ ...last, type: 'user', uuid: 'next', parentUuid: last.uuid, timestamp, message })}\n`,
    )
    for (const q of ['medlar', 'gooseberry'])
      await expect.poll(async () => (await ada.call('search.find', { q })).items[0]?.conversation?.id).toBe(conversation)
    expect((await ada.call('conversations.list', {})).items).toHaveLength(made.shows.conversations.length)
  })
})
