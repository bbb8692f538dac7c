/** A post has one audience, and “Share again” takes its content to another. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { DAY } from '../../../node-core/contract/durations.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, follow } from '../../kit/social/feed.ts'
import { importTurns } from '../../kit/social/turns.ts'

const [ada, bo, cy] = await Promise.all(['ada', 'bo', 'cy'].map((handle) => socialNode({ handle })))
let [family, team] = ['', '']
beforeAll(async () => {
  for (const friend of [bo, cy]) await follow(friend, ada)
  family = await circleOf(ada, 'Family', [bo, cy])
  team = await circleOf(ada, 'Team', [cy])
})
afterAll(async () => {
  await Promise.all([ada, bo, cy].map((node) => node.close()))
  expect([ada, bo, cy].flatMap(({ errors }) => errors)).toEqual([])
})
const refused = { code: 'one-audience', detail: expect.stringContaining('Share again') }
const done = async (action) => action.finally(() => settled(ada, bo, cy))
const textsOf = async (reader, post) => (await reader.call('posts.open', { post })).units.map(({ text }) => text.trim())

it('refuses a post to two circles, or to a circle and a person', async () => {
  for (const policy of [{ circles: [family, team] }, { circles: [team], people: [bo.did] }])
    await expect(ada.call('shares.create', { comment: 'Hello', policy })).rejects.toMatchObject(refused)
  await expect(ada.call('shares.invite', { comment: 'Hello', policy: { circles: [team] } })).rejects.toMatchObject(refused)
  expect((await ada.call('shares.list', {})).items).toEqual([])
})

it('keeps a reply to a post for one friend from a circle', async () => {
  const { id } = await done(ada.call('shares.create', { comment: 'How are you?', policy: { people: [bo.did] } }))
  await done(bo.call('feed.reply', { id, text: 'Between us: not well' }))
  for (const policy of [{ circles: [family] }, { people: [bo.did, cy.did] }, { public: true }])
    await expect(ada.call('shares.edit', { share: id, policy })).rejects.toMatchObject(refused)
  const again = await done(ada.call('shares.create', { from: id, policy: { circles: [family] } }))
  expect(await cy.call('feed.thread', { id: again.id })).toMatchObject({
    post: { content: { comment: 'How are you?' } },
    replies: [],
  })
  await expect(cy.call('feed.thread', { id })).rejects.toMatchObject({ code: 'not-found' })
})

it('lets a post gain a link, and lose an exception', async () => {
  const { id } = await done(ada.call('shares.create', { comment: 'Party', policy: { circles: [family], except: [cy.did] } }))
  const edited = await done(ada.call('shares.edit', { share: id, policy: { circles: [family], link: true, except: [] } }))
  expect(edited.link).toContain('#')
  expect((await cy.call('feed.thread', { id })).post.content.comment).toBe('Party')
})

describe('sharing again', () => {
  const turns = ['When does Larkfield open?', 'At nine.\n\nExcept on Sundays.']

  it('takes the same content and choices, without later messages', async () => {
    const key = { id: crypto.randomUUID() }
    const chat = await importTurns(ada, turns, key)
    const policy = { circles: [team], expires: Date.now() + DAY, permissions: { comment: false } }
    const source = { items: [chat.id], omit: [chat.units[2]], redact: ['Larkfield'], comment: 'Look', highlight: 'At nine.' }
    const first = await done(ada.call('shares.create', { ...source, policy }))
    await importTurns(ada, [...turns, 'And my test results?', 'They are fine.'], key)

    const { digest } = await ada.call('shares.preview', { from: first.id })
    const again = await done(ada.call('shares.create', { from: first.id, digest, policy: { people: [bo.did] } }))
    expect(again.policy).toMatchObject({ ...policy, circles: [], people: [bo.did], link: false })
    expect(await textsOf(bo, again.id)).toEqual(['When does [redacted] open?', 'At nine.'])
    expect((await ada.call('shares.get', { share: again.id })).highlight).toEqual(
      (await ada.call('shares.get', { share: first.id })).highlight,
    )
    expect((await ada.call('shares.of-conversations', { conversations: [chat.id] })).items).toHaveLength(2)
  })

  it('hides a word that was put on the list since', async () => {
    const chat = await importTurns(ada, turns)
    const { id: from } = await ada.call('shares.create', { items: [chat.id], policy: { circles: [team] } })
    await ada.call('shares.set-words', { words: ['Sundays'] })
    const again = await done(ada.call('shares.create', { from, policy: { people: [bo.did] } }))
    await ada.call('shares.set-words', { words: [] })
    expect((await textsOf(bo, again.id)).join()).not.toContain('Sundays')
  })

  it('does not keep a post public', async () => {
    const { id: from } = await ada.call('shares.create', { comment: 'News', policy: { public: true } })
    expect((await ada.call('shares.create', { from, policy: { link: true } })).policy).toMatchObject({
      public: false,
      permissions: { quote: false },
    })
  })

  it.each([
    [
      'private',
      (conversation) => ada.call('projects.set-private', { conversations: [conversation], private: true }),
      'private-conversation',
    ],
    ['deleted', (conversation) => ada.call('conversations.delete', { conversation }), 'not-found'],
  ])('is refused once the conversation is %s', async (_, close, code) => {
    const chat = await importTurns(ada, turns)
    const { id: from } = await ada.call('shares.create', { items: [chat.id], policy: { circles: [team] } })
    await close(chat.id)
    await expect(ada.call('shares.preview', { from })).rejects.toMatchObject({ code })
    await expect(ada.call('shares.create', { from, policy: { public: true } })).rejects.toMatchObject({ code })
  })
})
