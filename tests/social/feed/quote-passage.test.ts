/** Quoting one passage of a friend's post. */
import { afterAll, expect, it } from 'vitest'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'

const [ada, bo] = [await socialNode({ handle: 'ada' }), await socialNode({ handle: 'bo' })]
afterAll(() => Promise.all([ada.close(), bo.close()]))
await bo.call('people.follow', { who: await ada.invite() })
await settled(ada, bo)

async function received(source: { warning?: string } = {}, paragraphs = 1500): Promise<string> {
  const text = `${'Walnuts ripen in October.\n\n'.repeat(paragraphs)}Dry them **for two weeks**.`
  const { id: conversation } = await ada.call('library.capture', { text })
  const policy = { people: [bo.did], permissions: { quote: true } }
  const { id } = await ada.call('shares.create', { items: [conversation], policy, ...source })
  await settled(ada, bo)
  return id
}

it('shows the passage, even one that is beyond the excerpt, and keeps it through an edit', async () => {
  const quote = await received()
  const { id: share } = await bo.call('shares.create', {
    quote,
    quotePassage: 'Dry them for two weeks.',
    comment: 'Look',
    policy: { people: [ada.did] },
  })
  await bo.call('shares.edit', { share, comment: 'Good to know' })
  const { content, source } = await bo.call('shares.get', { share })
  expect(content?.quote?.text).toBe('Dry them **for two weeks**.')
  expect(source).not.toHaveProperty('quotePassage')
})

it.each([
  [1, true],
  [1500, false],
])('shows the passage to a reader who has the post of %i paragraphs, as verified: %s', async (paragraphs, quoteVerified) => {
  await ada.call('people.follow', { who: await bo.invite() })
  const source = { quote: await received({}, paragraphs), quotePassage: 'for two weeks', comment: 'Look' }
  const { id } = await bo.call('shares.create', { ...source, policy: { people: [ada.did] } })
  await settled(ada, bo)
  expect((await ada.call('feed.thread', { id })).post).toMatchObject({
    content: { quote: { text: '**for two weeks**' } },
    quoteVerified,
  })
})

it('refuses a passage that the author did not write', async () => {
  await expect(
    bo.call('shares.preview', { quote: await received(), quotePassage: 'Walnuts are poisonous.' }),
  ).rejects.toMatchObject({
    code: 'bad-request',
  })
})

it('shows a content warning instead of the passage', async () => {
  const { content } = await bo.call('shares.preview', { quote: await received({ warning: 'Nuts' }), quotePassage: 'Dry them' })
  expect(content.quote?.text).toBe('Nuts')
})

it('withdraws the request for consent when the quote is removed', async () => {
  const quote = await received({}, 1)
  const { id } = await bo.call('shares.create', { quote, comment: 'Look', policy: { people: [ada.did] } })
  await settled(ada, bo)
  await ada.call('consents.answer', { share: id, answer: 'granted' })
  await ada.call('shares.revoke', { share: quote })
  await settled(ada, bo)
  expect((await bo.call('shares.get', { share: id })).content?.quote).toBeUndefined()
  expect((await ada.call('consents.list', {})).items.map((request) => request.id)).not.toContain(id)
})
