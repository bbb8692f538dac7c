/** Copies that Private and deletion must reach: ChatGPT's branches, the share dialog's draft, and quotes in consent requests. */
import { beforeEach, describe, expect, it } from 'vitest'
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { forTest } from '../kit/cleanup.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { answerOf } from '../kit/nodes/token-calls.ts'
import { importTurns } from '../kit/social/turns.ts'

let ada: SocialNode
beforeEach(async () => {
  ada = forTest(await socialNode({ handle: 'ada' }))
})

const turns = ['When do medlars ripen?', 'Pick medlars after the first frost.']
const closings = {
  'made private': (conversation: ConversationId) =>
    ada.call('projects.set-private', { conversations: [conversation], private: true }),
  'deleted': (conversation: ConversationId) => ada.call('conversations.delete', { conversation }),
}
const tool = async (name: 'search' | 'read_conversation', input: object): Promise<string> =>
  JSON.stringify(await ada.call('assistant.call', { name: 'test', reads: 'all', tool: name, input: { ...input } }))
const importBranch = () => importTurns(ada, [...turns, 'And sorbs?', 'Sorbs soften in straw.'], { branchOf: 'original' })

describe.each(Object.entries(closings))('a chat that is %s', (_, close) => {
  it('closes its branch to assistants, but not to its owner', async () => {
    const original = await importTurns(ada, turns, { id: 'original' })
    const branch = await importBranch()
    expect(await tool('read_conversation', { conversation: branch.id })).toContain('first frost')

    await close(original.id)
    await ada.node.idle()
    expect(await tool('search', { query: 'medlars' })).not.toContain('edlars')
    await expect(tool('read_conversation', { conversation: branch.id })).rejects.toMatchObject({ code: 'not-found' })
    expect((await ada.call('conversations.units', { conversation: branch.id })).total).toBe(4)
  })

  it.each(['opened with', 'attached to'])('closes the draft of a dialog that it was %s', async (way) => {
    const { id, messages } = await importTurns(ada, turns)
    const changes = { highlight: 'after the first frost' }
    const draft =
      way === 'opened with'
        ? { changes, opening: { source: { items: [messages[1]] } } }
        : { changes: { ...changes, items: [id] }, attached: id, opening: { source: {} } }
    const place = 'share 0'
    await ada.call('drafts.set', { place, text: JSON.stringify(draft) })
    expect((await answerOf(ada, 'drafts.get', { place })).text).toContain('frost')

    await close(id)
    expect((await answerOf(ada, 'drafts.get', { place })).text).not.toContain('frost')
  })

  it('closes a friend’s request to quote its post', async () => {
    const bo = forTest(await socialNode({ handle: 'bo' }))
    await bo.call('people.follow', { who: await ada.invite() })
    await settled(ada, bo)
    const { id } = await importTurns(ada, turns)
    const post = await ada.call('shares.create', { items: [id], policy: { people: [bo.did], permissions: { quote: true } } })
    await settled(ada, bo)
    const quote = await bo.call('shares.create', { comment: 'See', quote: post.id, rule: 'unanimous', policy: { link: true } })
    await settled(ada, bo)
    expect((await answerOf(ada, 'consents.list', {})).text).toContain('medlars')

    await close(id)
    expect(JSON.parse((await answerOf(ada, 'consents.list', {})).text).items).toEqual([])
    expect((await answerOf(ada, 'consents.answer', { share: quote.id, answer: 'granted' })).code).toBe('not-found')
    expect((await ada.call('consents.list', {})).items).toMatchObject([{ id: quote.id, answer: null }])
  })
})

it('lists a branch among the copies of its original', async () => {
  const branch = await importBranch()
  const original = await importTurns(ada, turns, { id: 'original' })
  expect((await ada.call('conversations.remains', { conversations: [original.id] })).conversations).toMatchObject([
    { id: branch.id },
  ])
})

it('asks about a branch whose original was deleted', async () => {
  const original = await importTurns(ada, turns, { id: 'original' })
  await importBranch()
  await closings.deleted(original.id)
  expect((await ada.call('projects.questions', {})).items).toMatchObject([{ reason: 'deleted' }])
})

it('treats a branch whose original is unknown as an ordinary chat', async () => {
  const branch = await importBranch()
  await closings['made private']((await importTurns(ada, ['Another', 'chat'])).id)
  await closings.deleted((await importTurns(ada, ['A third', 'chat'])).id)
  expect(await tool('read_conversation', { conversation: branch.id })).toContain('first frost')
  expect((await ada.call('projects.questions', {})).items).toEqual([])
})

describe('the share dialog’s draft', () => {
  const place = 'share 1'
  async function drafted(): Promise<ConversationId> {
    const { id } = await importTurns(ada, turns)
    await ada.call('drafts.set', {
      place,
      text: JSON.stringify({ changes: { redact: ['frost'] }, opening: { source: { items: [id] } } }),
    })
    return id
  }

  it('is erased with its chat', async () => {
    await closings.deleted(await drafted())
    await ada.node.idle()
    expect((await ada.call('drafts.get', { place })).text).toBe('')
  })

  it('cannot be replaced by a token once its chat is private', async () => {
    await closings['made private'](await drafted())
    expect((await answerOf(ada, 'drafts.set', { place, text: '' })).code).toBe('not-found')
    expect((await ada.call('drafts.get', { place })).text).toContain('frost')
  })
})
