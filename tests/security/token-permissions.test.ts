/** A token reads messages only with `messages`, and secret links only with `share`. Every method is called with real tokens. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { api } from '../../node-core/contract/api/index.ts'
import type { Access } from '../../node-core/contract/api/tokens.ts'
import type { Method } from '../../node-core/contract/method.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { answerOf, callerWith, leastInput, placesFor } from '../kit/nodes/token-calls.ts'
import { follow } from '../kit/social/feed.ts'
import { liveOf, tokenOf } from '../kit/social/realtime.ts'

let ada: SocialNode
let bo: SocialNode
let chat: string
let ids: string[]
let linkSecret: string

beforeAll(async () => {
  ;[ada, bo] = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' })])
  await follow(ada, bo)
  await follow(bo, ada)
  chat = (await bo.call('chats.open', { who: ada.address })).id
  const message = (await bo.call('chats.send', { chat, text: 'The honey marmoset is ready' })).id
  await settled(bo, ada)
  await ada.call('drafts.set', { place: `chat ${chat}`, text: 'Keep the marmoset for me' })
  const conversation = (await ada.call('library.capture', { text: 'A recipe with honey' })).id
  const share = await ada.call('shares.create', { items: [conversation], policy: { link: true } })
  linkSecret = share.link?.split('#')[1] ?? ''
  ids = [chat, message, conversation, share.id]
})
afterAll(() => Promise.all([ada.close(), bo.close()]))

/** The methods whose answer to a token with these scopes holds the text. Reads that change nothing, and the drafts. */
async function methodsShowing(text: string, scopes: Access['scopes']): Promise<string[]> {
  const caller = await callerWith(ada, scopes)
  const showing = new Set<string>()
  for (const [name, { callers, capability, input }] of Object.entries<Method>(api)) {
    if (callers !== 'session' || !(capability === 'read' || ['drafts.get', 'chats.open', 'chats.mute'].includes(name))) continue
    const least = leastInput(input, ['honey', ids[2], 1, true])
    const special = {
      'search.find': ['messages', 'social', 'all'].map((scope) => ({ in: scope })),
      'drafts.get': [{ place: `chat ${chat}` }],
      'chats.open': [{ who: bo.did }],
    }[name]
    const places = ids.flatMap((id) => placesFor(input, id)).map(([field, value]) => ({ [field]: value }))
    for (const more of [{}, ...places, ...(special ?? [])])
      if ((await answerOf(ada, name, { ...least, ...more }, caller)).text.includes(text)) showing.add(name)
  }
  return [...showing].sort()
}

describe('a friend’s message', () => {
  it('reaches a token with the messages scope', async () => {
    expect(await methodsShowing('marmoset', ['messages', 'share'])).toEqual(
      expect.arrayContaining([
        'chats.list',
        'chats.messages',
        'chats.open',
        'drafts.get',
        'export.get',
        'notifications.list',
        'search.find',
      ]),
    )
  })

  it('reaches no token without that scope', async () => {
    expect(await methodsShowing('marmoset', ['write', 'share'])).toEqual([])
  })

  it('has no method that a token without that scope may call', async () => {
    const caller = await callerWith(ada, ['write', 'share'])
    for (const name of Object.keys(api).filter((one) => one.startsWith('chats.')))
      expect.soft((await answerOf(ada, name, {}, caller)).text, name).toContain('This needs the “messages” scope.')
  })

  it('is not counted among the notifications of such a token', async () => {
    const caller = await callerWith(ada, ['read'])
    await bo.call('chats.send', { chat: (await bo.call('chats.create', { name: 'Two', members: [ada.did] })).id, text: 'Hello' })
    await settled(bo, ada)
    expect((await ada.call('notifications.list', {})).elsewhere).toBeGreaterThan(0)
    expect(JSON.parse((await answerOf(ada, 'notifications.list', {}, caller)).text).elsewhere).toBe(0)
  })

  it.each([
    [['read'], 'error'],
    [['messages'], 'subscribe'],
  ])('answers a WebSocket’s subscription with the scopes %j by “%s”', async (scopes, type) => {
    using live = await liveOf(ada, [], { token: await tokenOf(ada, scopes) })
    live.send('subscribe', { topic: 'chats.stream' })
    expect((await live.next()).type).toBe(type)
  })

  it('cannot be allowed to a token that works only with MCP', async () => {
    const created = ada.call('tokens.create', { name: 'Agent', scopes: ['messages'], reads: 'sessions' })
    await expect(created).rejects.toMatchObject({ code: 'bad-request' })
  })
})

describe('a share’s secret link', () => {
  it('reaches a token with the share scope', async () => {
    expect(await methodsShowing(linkSecret, ['share'])).toEqual(['shares.get', 'shares.list', 'shares.of-conversations'])
  })

  it('reaches no token without that scope', async () => {
    expect(await methodsShowing(linkSecret, ['write', 'messages'])).toEqual([])
  })
})
