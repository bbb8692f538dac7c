/** Hidden words, saved copies, blocks and tokens, from every release that recorded them. See `restrictions-scenario.ts`. */
// This file needs a process of its own, because it sets the date.
import { globSync } from 'node:fs'
import { beforeAll, describe, expect, it } from 'vitest'
import type { SocialNode } from '../kit/nodes/social-node.ts'
import { recordedFriends } from './recorded-friends.ts'
import { socialSnapshot } from './snapshot.ts'

describe.for(globSync('*/restrictions', { cwd: import.meta.dirname }))('the stores of %s', (folder) => {
  const { made, start } = recordedFriends(folder)
  let ada: SocialNode
  let bo: SocialNode

  beforeAll(async () => {
    const friends = await start()
    ;({ ada, bo } = friends)
    return friends.close
  })

  it('shows the friend the same posts and messages', async () => {
    const { threads, messages } = made.bo.shows
    expect(await socialSnapshot(bo)).toMatchObject({ threads, messages })
  })

  it('keeps the hidden words and own names', async () => {
    expect(await ada.call('shares.get-words', {})).toMatchObject(made.words)
  })

  it('shows no more of a share with hidden words', async () => {
    const { content } = await ada.call('shares.get', { share: made.hidden.id })
    expect(content).toEqual(made.hidden.content)
    expect(JSON.stringify(content)).not.toMatch(/Marguerite|Larkfield|quince/)
  })

  it('lets a token read messages and secret links only if it read them before', async () => {
    const get = async (path: string) =>
      await (await fetch(`${ada.url}/api/v1/${path}`, { headers: { authorization: `Bearer ${made.token}` } })).text()
    // Up to 0.9.0, the scope `read` included both.
    const readsBoth = folder.startsWith('0.9.0')
    const token = readsBoth ? { scopes: ['read', 'messages'], secretLinks: true } : { scopes: ['read'] }
    expect((await ada.call('tokens.list', {})).items).toMatchObject([token])
    expect((await get('chats/messages')).includes('The honey is ready')).toBe(readsBoth)
    expect((await get(`shares/${made.link.id}`)).includes(made.link.link.split('#')[1])).toBe(readsBoth)
  })

  it('keeps a share scheduled', async () => {
    expect((await ada.call('shares.get', { share: made.scheduled })).state).toBe('scheduled')
  })
})
