/** A chosen highlight, from the author's request to a friend's card, a public page and a file. */

import { afterAll, expect, it } from 'vitest'
import type { InputOf } from '../../../node-core/bin/client/client.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, publish } from '../../kit/social/feed.ts'
import { importChat } from '../../kit/social/import-chat.ts'

const [ada, bo] = await Promise.all(['ada', 'bo'].map((handle) => socialNode({ handle })))
afterAll(() => Promise.all([ada.close(), bo.close()]))
const toCircle = { circles: [await circleOf(ada, 'Bakers', [bo])] }

/** The second answer lies beyond the post's excerpt. */
async function longChat(title: string) {
  const long = `${'Rye needs a sour starter to rise. '.repeat(30)}\n\n`.repeat(22)
  const point = 'It varies. Order **coarse** meal from mill@mail.example.org today.\n\n- Rest it overnight.\n- Bake it.'
  return await importChat(ada, title, [`Why ${title}?`, long, 'Which flour?', point])
}
const items = [await longChat('rye')]
const highlight = 'Order coarse meal from mill@mail.example.org today. Rest it overnight.'
const redacted = 'Order **coarse** meal from [redacted email] today.\n\n- Rest it overnight.'
const share = (more: InputOf<'shares.create'> = {}) => publish(ada, '', toCircle, { items, highlight, ...more })
const cardAt = async (id: string) => (await bo.call('feed.list', { cards: true })).items.find((item) => item.id === id)
async function edited(id: string, change: Omit<InputOf<'shares.edit'>, 'share'>) {
  await ada.call('shares.edit', { share: id, ...change })
  await settled(ada, bo)
  return (await cardAt(id))?.highlight?.text
}

it('gives a friend the redacted passage and its question, without the units', async () => {
  await share()
  const [card] = (await bo.call('feed.list', { cards: true })).items
  expect(card).toMatchObject({ highlight: { text: redacted, question: 'Which flour?' }, extent: { messages: 4 } })
  expect(JSON.stringify(card).length).toBeLessThan(1500)
  expect((await bo.call('feed.list', {})).items[0].text).toContain('sour starter')
})

it.each([{ highlight: 'Use wheat' }, { highlight: 'coarse', redact: ['coarse'] }])('refuses %j', async (more) => {
  await expect(share(more)).rejects.toMatchObject({ code: 'bad-request' })
})

it('hides a word in the highlight, also after the conversation was deleted', async () => {
  const conversation = await longChat('spelt')
  const id = await share({ items: [conversation] })
  expect(await edited(id, { redact: ['varies', 'Order'] })).toBe(redacted.replace('Order', '[redacted]'))
  await ada.call('conversations.delete', { conversation })
  expect(await edited(id, { redact: ['overnight'] })).toBe(redacted.replace(/Order|overnight/g, '[redacted]'))
  expect(JSON.stringify(await ada.call('shares.get', { share: id }))).not.toContain('mill@')
})

it('keeps what trimming leaves of the highlight', async () => {
  const id = await share()
  const ids = (await ada.call('shares.preview', { items })).unitIds?.flatMap((one) => one ?? []) ?? []
  expect(await edited(id, { omit: ids.slice(1, 3) })).toBe(redacted)
  expect(await edited(id, { omit: ids.slice(-2, -1) })).toBe('- Rest it overnight.')
  expect(await edited(id, { omit: ids.slice(-2) })).toMatch(/^Rye needs/)
})

it('sends an edit that changes only the highlight', async () => {
  const id = await share()
  expect(await edited(id, { highlight: 'Bake it.' })).toBe('- Bake it.')
  expect(await edited(id, { highlight: '' })).toMatch(/^Rye needs/)
})

it('asks for consent again when the highlight changes', async () => {
  const id = await share({ stakeholders: [bo.address] })
  await bo.call('consents.answer', { share: id, answer: 'granted' })
  await settled(ada, bo)
  expect(await edited(id, { highlight: 'Bake it.' })).toBeUndefined()
  expect((await bo.call('consents.list', {})).items).toMatchObject([{ answer: null, highlight: { text: '- Bake it.' } }])
})

it('takes no consent for a request that has changed since it was read', async () => {
  const id = await share({ stakeholders: [bo.address] })
  const { terms } = (await bo.call('consents.list', {})).items.find((request) => request.id === id) ?? expect.unreachable()
  await edited(id, { highlight: 'Bake it.' })
  await expect(bo.call('consents.answer', { share: id, answer: 'granted', terms })).rejects.toMatchObject({ code: 'conflict' })
})

it.each([{ warning: 'Food' }, { policy: { ...toCircle, maxViews: 1 } }])('shows no highlight with %j', async (more) => {
  const id = await share(more)
  expect(JSON.stringify(await cardAt(id))).not.toMatch(/coarse|starter|flour/)
  expect((await ada.call('shares.get', { share: id })).views).toBe(0)
})

it('leaves no card of a revoked post', async () => {
  const id = await share()
  await ada.call('shares.revoke', { share: id })
  await settled(ada, bo)
  expect(await cardAt(id)).toBeUndefined()
  expect((await ada.call('shares.get', { share: id })).highlight).toBeUndefined()
})

it('leads a public page and an invite’s file with the highlight and how to reply', async () => {
  const page = await (await fetch(`${ada.url}/@ada/${await share({ policy: { public: true } })}`)).text()
  const { invite } = await ada.call('shares.invite', { items, highlight })
  const { html } = await ada.call('shares.invite-file', { link: invite.link })
  for (const one of [page, html])
    expect(one.slice(one.indexOf('<body'), one.indexOf('class="v-turn'))).toMatch(/Which flour.*coarse.*To reply/s)
  expect(page).toMatch(/og:description" content="“Which flour\?” \w+: Order coarse meal/)
})
