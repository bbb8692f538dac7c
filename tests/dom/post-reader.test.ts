/** Posts in the reader and in chats, and what the node keeps for them. `e2e/post-reader` has the scrolling. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { z } from 'zod'
import { createCache } from '../../node-core/base/cache/index.ts'
import { defineCollection, lastWriter } from '../../node-core/base/records/index.ts'
import type { InputOf } from '../../node-core/bin/client/client.ts'
import { unitAtOffset } from '../../renderer/screens/reader/shared/units.ts'
import { testFolder } from '../kit/cleanup.ts'
import { done, fill, hides, loaded, navigate, openApp, press, screen, shows, user } from '../kit/dom/app.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { feedIds, follow, publish } from '../kit/social/feed.ts'
import { claudeSession } from '../kit/social/sessions.ts'

const all = await Promise.all(['ada', 'bo', 'cy'].map((handle) => socialNode({ handle })))
const [ada, bo, cy] = all
afterAll(() => Promise.all(all.map((node) => node.close())))
await follow(bo, ada)

async function conversation(answer = 'The moon pulls the sea.') {
  const session = claudeSession(testFolder())
  session.turn('Why are there tides?', answer)
  session.turn('How often?', 'Twice a day.')
  return [await session.importInto(ada)]
}
const share = async (policy: InputOf<'shares.create'>['policy'] = {}, more: InputOf<'shares.create'> = {}) =>
  publish(ada, 'Look', { people: [bo.did], ...policy }, { items: more.items ?? (await conversation()), title: 'Tides', ...more })
const positionIn = async (id: string) => (await bo.call('feed.thread', { id, stored: true })).position

it('moves a kept position with its unit when the author trims the post', async () => {
  const items = await conversation()
  const id = await share({}, { items })
  await bo.call('feed.set-position', { id, index: 3, above: 12 })
  const [first] = (await ada.call('conversations.units', { conversation: items[0] })).items
  await ada.call('shares.edit', { share: id, omit: [first.message] })
  await expect.poll(() => positionIn(id)).toEqual({ index: 2, above: 12 })
})

const replyField = () => screen.findByRole<HTMLTextAreaElement>('textbox', { name: 'Your reply' })
async function draftReply(id: string): Promise<string> {
  const stored = async () => (await bo.call('drafts.get', { place: `reply ${id}` })).text
  await openApp(bo, `/post/${id}`)
  await press('Quote a passage')
  await fill(screen.findByRole('textbox', { name: 'Quoted passage' }), 'pulls the sea')
  await fill(replyField(), 'How strongly?')
  await expect.poll(stored).toContain('How strongly?')
  return await stored()
}

it('restores an unsent reply with its passage, of which the draft holds only the position', async () => {
  const id = await share()
  expect(await draftReply(id)).not.toContain('pulls')
  await openApp(bo, `/post/${id}`)
  await press('Send')
  const { replies } = await bo.call('feed.thread', { id, stored: true })
  expect(replies).toMatchObject([{ text: 'How strongly?', passage: { text: 'pulls the sea' } }])
})

it('says so if the passage of an unsent reply is no longer in the post', async () => {
  const id = await share()
  await draftReply(id)
  await ada.call('shares.edit', { share: id, redact: ['pulls the sea'] })
  await settled(ada, bo)
  await openApp(bo, `/post/${id}`)
  await shows('The passage that you chose is no longer in the post.')
  expect(screen.getByRole<HTMLButtonElement>('button', { name: 'Send' }).disabled).toBe(true)
})

it('keeps what is typed while a reply is sent', async () => {
  const typed = Promise.withResolvers<void>()
  await openApp(bo, `/post/${await share()}`, {
    intercept: (route, send) => (/^POST .*replies$/.test(route) ? typed.promise.then(send) : send()),
  })
  await fill(replyField(), 'First.')
  await user.keyboard('{Enter} And more')
  typed.resolve()
  await done()
  expect((await replyField()).value).toBe('And more')
})

it('leaves neither text nor a position when an open post is revoked', async () => {
  const id = await share()
  const stored = createCache(bo.context, {
    name: 'feed.position',
    source: 'none',
    subject: 'none',
    time: () => 0,
    limits: () => ({ items: 200, bytes: Infinity }),
  })
  await bo.call('feed.set-position', { id, index: 2 })
  await openApp(bo, `/post/${id}`)
  await shows('Twice a day.')
  expect(await stored.get(bo.did, id)).toBeDefined()
  await ada.call('shares.revoke', { share: id })
  await hides('Twice a day.')
  await expect(bo.call('feed.set-position', { id, index: 1 })).rejects.toMatchObject({ code: 'not-found' })
  expect(await stored.get(bo.did, id)).toBeUndefined()
})

it('spends a view only on the press that says so', async () => {
  const id = await share({ maxViews: 5 })
  const views = async () => (await ada.call('shares.get', { share: id })).views
  await openApp(bo, `/post/${id}`)
  expect(await views()).toBe(0)
  await press('Open (uses one view)')
  await shows('Twice a day.')
  await press('Like')
  await screen.findByRole('button', { name: /^Like/, pressed: true })
  await loaded()
  expect(await views()).toBe(1)
  expect(screen.queryByRole('button', { name: 'Reply to this passage' })).toBe(null)
})

it('shows nothing under a content warning until it is opened', async () => {
  await openApp(bo, `/post/${await share({}, { warning: 'Floods' })}`)
  await shows('Content warning: Floods')
  expect(document.body.textContent).not.toMatch(/tides|moon/i)
  await press('Show the conversation')
  await shows('The moon pulls the sea.')
})

it('offers only what the policy permits', async () => {
  const offered = () =>
    ['Like', 'Save to library', /^Continue/, 'Send', 'Reply to this passage'].filter(
      (name) => screen.queryAllByRole('button', { name })[0],
    )
  await openApp(bo, `/post/${await share()}`)
  await shows('Twice a day.')
  expect(offered()).toHaveLength(5)
  await openApp(bo, `/post/${await share({ permissions: { react: false, comment: false, save: false } })}`)
  await shows('Twice a day.')
  expect(offered()).toEqual([])
})

it('puts a reply beside the passage on which N was pressed', async () => {
  await openApp(bo, `/post/${await share()}`)
  const row = (await screen.findByText('Twice a day.')).closest('article')
  await user.click(row)
  await user.keyboard('n')
  await fill(screen.getByRole('textbox', { name: 'Your reply' }), 'Not everywhere')
  await press('Send')
  await shows('Not everywhere', row)
})

it('places a search hit in its unit', async () => {
  const id = await share({}, { items: await conversation('The moon.\n\nAlso the sun, at syzygy.') })
  const found = async () => (await bo.call('search.find', { q: 'syzygy', in: 'all' })).items[0]?.social?.found
  await expect.poll(found).toHaveLength(1)
  expect(unitAtOffset(await bo.call('posts.open', { post: id }), (await found())[0][0])).toBe(2)
})

it('transfers only the card that got a reply', async () => {
  const id = await share()
  await share()
  const sent = new Set<string>()
  async function intercept(route: string, send: () => Promise<Response>): Promise<Response> {
    const response = await send()
    if (route.includes('/feed?')) for (const item of (await response.clone().json()).items) sent.add(item.id)
    return response
  }
  await settled(...all)
  await openApp(bo, '/feed', { intercept })
  expect(sent.size).toBeGreaterThan(1)
  sent.clear()
  await ada.call('feed.reply', { id, text: 'One more thing' })
  await shows('One more thing')
  expect([...sent]).toEqual([id])
})

it('lists a direct share only with the person who got it', async () => {
  const id = await share({ people: [cy.address] })
  await share()
  await publish(ada, 'For everyone')
  expect(await feedIds(ada, { with: cy.did })).toEqual([id])
  expect(await feedIds(ada, { with: bo.did })).not.toContain(id)
})

it('shows a direct share in the chat until it is revoked', async () => {
  const id = await share({}, { title: 'Spring tides' })
  await openApp(bo, `/messages/${(await bo.call('chats.open', { who: ada.did })).id}`)
  await shows('Spring tides', screen.getByRole('log'))
  await ada.call('shares.revoke', { share: id })
  await hides('Spring tides')
})

it('opens library content from its card in a chat', async () => {
  const { id: chat } = await ada.call('chats.create', { name: 'Notes', members: [] })
  await ada.call('chats.send', { chat, share: { items: await conversation('The moon\ufffc pulls the sea.') } })
  await openApp(ada, `/messages/${chat}`)
  await shows('4 messages', screen.getByRole('log'))
  await user.click(screen.getByRole('link', { name: 'Why are there tides?' }))
  await shows(/The moon pulls the sea.*Twice a day/, await screen.findByRole('feed'))
})

it('keeps the position in a chat’s library content until the message is deleted', async () => {
  const { id: chat } = await ada.call('chats.create', { name: 'Reading', members: [] })
  const { id: message } = await ada.call('chats.send', { chat, share: { items: await conversation() } })
  await ada.call('chats.set-position', { chat, message, index: 2, above: 8 })
  expect(await ada.call('chats.position', { chat, message })).toEqual({ position: { index: 2, above: 8 } })
  await ada.call('chats.delete-message', { chat, message })
  await expect(ada.call('chats.position', { chat, message })).rejects.toMatchObject({ code: 'not-found' })
})

it('lists a direct share that was stored without its listing, as 0.6.0 did', async () => {
  await follow(cy, ada)
  const id = await share({ people: [cy.did] })
  const listings = defineCollection({
    name: 'feed.listing',
    source: 'none',
    subject: 'timeline',
    schema: z.unknown(),
    merge: lastWriter,
    repeated: 'bookkeeping',
  })
  await cy.context.records(cy.did).update(async (batch) => {
    expect(await batch.get(listings, `${id} direct ${ada.did}`)).toBeDefined()
    batch.delete(listings, `${id} direct ${ada.did}`)
  })
  expect(await feedIds(cy, { with: ada.did })).toContain(id)
})

it('takes the answer to a consent request in the reader', async () => {
  const input = { items: await conversation(), stakeholders: [bo.did], policy: { public: true } }
  const { id } = await ada.call('shares.create', { ...input, rule: 'unanimous' })
  await settled(...all)
  await openApp(bo, '/notifications')
  await user.click(await screen.findByRole('link', { name: 'Read all' }))
  await shows(/The moon pulls the sea.*Twice a day/, await screen.findByRole('feed'))
  await press('Give consent')
  await expect.poll(async () => (await ada.call('shares.get', { share: id })).state).toBe('active')
})

it('gives a chat with a system prompt the same length in the library as in its post', async () => {
  const file = join(testFolder(), 'chat.jsonl')
  const messages = ['system', 'user', 'assistant'].map((role) => ({ role, content: `Words of the ${role}.` }))
  writeFileSync(file, JSON.stringify({ messages }))
  await ada.call('imports.open', { paths: [file] })
  const imported = async () => (await ada.call('conversations.list', {})).items.find((one) => one.messages === 3)
  await expect.poll(imported, { timeout: 30_000 }).toMatchObject({ length: 2 })
  await openApp(bo, `/post/${await share({}, { items: [(await imported()).id] })}`)
  await shows('2 messages')
})

it('repeats the author’s comment where a post opens at its highlight', async () => {
  await openApp(bo, `/post/${await share({}, { highlight: 'Twice a day.' })}`)
  await shows(/ada Look.*Twice a day\./)
})

it('goes to the passage of a reply that came after the post was last open', async () => {
  const id = await share()
  await openApp(bo, `/post/${id}`)
  await navigate('/notes')
  const reply = await ada.call('feed.reply', { id, text: 'Roughly', quote: 'Twice a day' })
  await settled(ada, bo)
  await navigate(`/post/${id}#${reply.id}`)
  await expect.poll(() => document.querySelector('article[data-marked=true]')?.textContent).toContain('Twice a day.')
})
