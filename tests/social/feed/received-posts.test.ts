/** The index and the storage of posts that Ada shares with Bo. */
import { afterAll, beforeAll, expect, it } from 'vitest'
import { MINUTE } from '../../../node-core/contract/durations.ts'
import { textOf } from '../../../node-core/contract/social/post.ts'
import { neverCopied } from '../../../node-core/ports/storage.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { answerOf } from '../../kit/nodes/token-calls.ts'
import { circleOf, follow, publish } from '../../kit/social/feed.ts'

let skipped = 0
const clock = { now: () => Date.now(), monotonic: () => performance.now() + skipped }
const [ada, bo] = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo', clock })])
let team = ''
beforeAll(async () => {
  await follow(bo, ada)
  team = await circleOf(ada, 'Team', [bo])
})
afterAll(async () => {
  await Promise.all([ada.close(), bo.close()])
  expect([...ada.errors, ...bo.errors]).toEqual([])
})

const filler = `${'Plain words in between. '.repeat(1000)}`
async function share(paragraphs: string[], policy: object = { circles: [team] }): Promise<string> {
  const source = { items: [(await ada.call('library.capture', { title: 'Notes', text: paragraphs.join('\n\n') })).id] }
  const keep = (await ada.call('shares.preview', source)).redactions.map(({ id }) => id)
  const { id } = await ada.call('shares.create', { ...source, keep, policy })
  await settled(ada, bo)
  return id
}
const find = (q: string, more: object = {}) => bo.call('search.find', { q, in: 'posts', prefix: false, ...more })
const idsOf = async (q: string) => (await find(q)).items.map(({ social }) => social?.id)
const run = (sql: string) => bo.context.writer.execute([{ sql, parameters: [] }])
const count = async (from: string) => (await bo.context.reader.get<{ n: number }>(`SELECT count(*) AS n FROM ${from}`))?.n

// First, while the index is empty.
it('erases a revoked post’s words from the index without a search', async () => {
  for (const round of [1, 2]) {
    const id = await share([filler, `Cormorant ${round}`])
    expect(await count('post_search_block')).toBeGreaterThan(0)
    skipped += 10 * MINUTE
    await ada.call('shares.revoke', { share: id })
    await settled(ada, bo)
    expect(await count('post_search_block')).toBe(0)
  }
})

it('names the passage that has a misspelled word', async () => {
  const id = await share(['Harbours', filler, 'The lighthouse keeper'])
  const [hit] = (await find('lighthuose')).items
  expect(hit).toMatchObject({ social: { id, unit: 2 }, corrected: [{ typed: 'lighthuose', found: 'lighthouse' }] })
  expect(textOf(await bo.call('posts.open', { post: id })).slice(...(hit?.social?.found?.[0] ?? []))).toBe('lighthouse')
})

it('applies required and excluded words to the whole post', async () => {
  const id = await share(['Anchors', filler, 'Barnacles'])
  expect([await idsOf('anchors barnacles'), await idsOf('anchors -barnacles')]).toEqual([[id], []])
})

it('does not find a post with a view limit, even after it was opened', async () => {
  await bo.call('posts.open', { post: await share(['Albatross'], { circles: [team], maxViews: 2 }) })
  expect(await idsOf('albatross')).toEqual([])
})

it('hides a word from assistants if a later passage shows it to be a secret', async () => {
  const [right, wrong] = ['quince4417x', 'medlar9023y']
  await share([`Try ${right} at the boathouse`, filler, `DB_PASSWORD=${right}`])
  const ask = (q: string) => find(q, { withoutSecrets: true, nearest: true })
  expect(await idsOf(right)).toHaveLength(1)
  for (const query of ['?', '?z', 'boathouse ?', 'boathouse -?', '"try ?"'])
    expect(await ask(query.replace('?', right)), query).toEqual(await ask(query.replace('?', wrong)))
  expect((await ask('boathouse')).items[0]?.snippet.text).toContain('Try [redacted secret] at')
})

it('gives a token the same answer whether or not a private post has the word', async () => {
  await share(['Marmalade'])
  const ask = async (q: string) => (await answerOf(bo, 'search.find', { q, in: 'posts', prefix: false })).text.replace(q, '?')
  const { id } = await bo.call('library.capture', { text: 'Marmalada' })
  await bo.call('shares.create', { items: [id], policy: { circles: [team] } })
  await bo.call('projects.set-private', { conversations: [id], private: true })
  expect(await ask('marmalado')).toContain('Marmalade')
  expect(await ask('marmalada')).toBe(await ask('marmalado'))
})

it('keeps the library’s scores when a public post arrives', async () => {
  await bo.call('library.capture', { text: 'Samphire grows by the sea' })
  const before = await find('samphire', { in: 'library' })
  const id = await share(['Samphire, samphire'], { public: true })
  expect([await idsOf('samphire'), await find('samphire', { in: 'library' })]).toEqual([[id], before])
})

it.each([
  ['damaged', ['UPDATE post_search_block SET sealed = zeroblob(64)']],
  ['absent', neverCopied.filter((table) => table.startsWith('post_')).map((table) => `DELETE FROM ${table}`)],
])('builds the index again if it is %s', async (word, statements) => {
  const id = await share([word])
  for (const sql of statements) await run(sql)
  await bo.stop()
  await bo.start()
  expect(await idsOf(word)).toEqual([id])
})

it('does not bring a removed copy back by an edit, a reply or catching up', async () => {
  const id = await publish(ada, 'Pelicans', { circles: [team] })
  await settled(ada, bo)
  await bo.call('feed.remove-copy', { id })
  await ada.call('shares.edit', { share: id, comment: 'More pelicans' })
  await ada.call('feed.reply', { id, text: 'Pelicans again' })
  await settled(ada, bo)
  // As on a computer that has only the log.
  await run('DELETE FROM ledger')
  await bo.stop()
  await bo.start()
  expect(await bo.call('reconcile.run', {})).toMatchObject({ answered: 1 })
  await settled(ada, bo)
  await expect(bo.call('feed.thread', { id })).rejects.toMatchObject({ code: 'not-found' })
  expect([await idsOf('pelicans'), await count("cached WHERE collection = 'feed.early-update'")]).toEqual([[], 0])
})

it('frees the space of one circle’s received posts', async () => {
  const circle = await circleOf(ada, 'Family', [bo])
  const own = await publish(bo, 'Mine', { circles: [circle] })
  await settled(ada, bo)
  const [before, files] = [await bo.call('feed.storage', {}), await count('blob_ref')]
  await share([filler, 'Gannets'], { circles: [circle] })
  const used = (await bo.call('feed.storage', {})).items.find((one) => one.circle?.name === 'Family')
  expect(used?.posts).toBe(1)
  expect(used?.bytes).toBeGreaterThan(filler.length)
  expect(await bo.call('feed.remove-copies', { circle, before: 1 })).toEqual({ removed: 0 })
  expect(await bo.call('feed.remove-copies', { circle })).toEqual({ removed: 1 })
  expect([await bo.call('feed.storage', {}), await count('blob_ref')]).toEqual([before, files])
  await expect(bo.call('feed.remove-copy', { id: own })).rejects.toMatchObject({ code: 'bad-request' })
})
