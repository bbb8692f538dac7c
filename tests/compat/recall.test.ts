/** What assistants may read, and long posts, from every release that recorded them. See `recall-scenario.ts`. */
import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { type ConnectorNode, connectorNode } from '../kit/nodes/connector-node.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { openQuickKeychain } from '../kit/nodes/quick-keychain.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { standInModel } from '../kit/stand-in-model.ts'
import { readableTitles } from './agents-scenario.ts'
import { socialSnapshot } from './snapshot.ts'

describe.for(globSync('*/recall', { cwd: import.meta.dirname }))('the store of %s', (folder) => {
  const fixture = (name: string) => join(import.meta.dirname, folder, name)
  const made = JSON.parse(gunzipSync(readFileSync(fixture('made.json.gz'))).toString())
  const stored = (name: string) => ({
    prepare: async (data: string) => execFileSync('tar', ['-xzf', fixture(name), '-C', data]),
    keychain: openQuickKeychain,
  })
  const searchModel = standInModel()
  let ada: ConnectorNode
  let bo: SocialNode

  beforeAll(async () => {
    vi.useFakeTimers({ toFake: ['Date'], now: made.time + 60_000, shouldAdvanceTime: true })
    ada = await connectorNode({ ...stored('ada.tar.gz'), searchModel })
    bo = await socialNode({ ...stored('bo.tar.gz'), settings: { publicUrl: made.friend.origin } })
  })
  afterAll(async () => {
    await Promise.all([ada[Symbol.asyncDispose](), bo.close()])
    vi.useRealTimers()
    expect([...ada.node.errors, ...bo.errors]).toEqual([])
  })

  it('lets each token read what it could read before', async () => {
    for (const { token, reads } of made.tokens)
      expect(await readableTitles(ada.node.url, token, made.conversations)).toEqual(reads)
  })

  it('gives the same summary of a session', async () => {
    expect(await ada.node.call('conversations.summary', { conversation: made.session })).toMatchObject(made.summary)
  })

  it('keeps the vectors of its chats', async () => {
    await ada.node.node.idle()
    expect((await ada.node.call('search.find', { q: 'honey', meaning: true })).meaning).toEqual({ state: 'ready' })
    expect(searchModel.texts.join()).not.toContain('swarm')
  })

  it('refreshes the token of a connected app', async () => {
    const { access_token } = await ada.refresh(made.grant.refresh_token, { client_id: made.grant.client_id })
    expect(await (await ada.callTool(access_token, 'search', { query: 'swarm' })).text()).toContain('Bees')
  })

  it('shows the friend the same long posts and chat', async () => {
    expect(await socialSnapshot(bo)).toMatchObject(made.friend.shows)
  })

  it('finds the last words of a long post for the friend', async () => {
    await expect
      .poll(async () => JSON.stringify(await bo.call('search.find', { q: 'salsify', in: 'posts' })))
      .toContain(made.longPost)
  })

  it('keeps a private import private when its backup is restored', async () => {
    await using machine = await warmMachine({ bare: true })
    await machine.done(['restore', fixture('backup.vivim'), '--phrase-file', fixture('phrase.txt')])
    expect((await machine.done(['list', '--json'])).json().items).toMatchObject(made.conversations)
  })
})
