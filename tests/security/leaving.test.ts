/** A share that leaves later than the user confirmed it is checked again when it leaves. */
import { beforeEach, describe, expect, it } from 'vitest'
import type { ShareSource } from '../../node-core/contract/api/social/shares.ts'
import { HOUR } from '../../node-core/contract/durations.ts'
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { forTest } from '../kit/cleanup.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { importTurns } from '../kit/social/turns.ts'

let ada: SocialNode
let bo: SocialNode
let conversation: ConversationId
const turns = ['When do the medlars at Larkfield ripen?', 'After the first frost.']

let skipped = 0
const clock = { now: () => Date.now() + skipped, monotonic: () => performance.now() + skipped }

beforeEach(async () => {
  ;[ada, bo] = (await Promise.all([socialNode({ handle: 'ada', clock }), socialNode({ handle: 'bo', clock })])).map(forTest)
  await bo.call('people.follow', { who: await ada.invite() })
  await settled(ada, bo)
  conversation = (await importTurns(ada, turns, { id: 'medlars', title: 'Medlars' })).id
})

const setPrivate = (isPrivate: boolean) =>
  ada.call('projects.set-private', { conversations: [conversation], private: isPrivate, lift: true })
const problems = async () =>
  (await ada.call('problems.list', {})).items.filter(({ subject }) => subject === 'Medlars').map(({ kind }) => kind)
const feedOfBo = async (): Promise<string> => JSON.stringify(await bo.call('feed.list', {}))
const isOnWeb = async (share: string): Promise<boolean> => (await fetch(`${ada.url}/acu/${share}`)).ok

const restrictions = {
  'private': { apply: () => setPrivate(true), lift: () => setPrivate(false) },
  'deleted': {
    apply: () => ada.call('conversations.delete', { conversation }),
    lift: (share: string) => ada.call('shares.edit', { share }),
  },
  'hidden-word': {
    apply: () => ada.call('shares.set-words', { words: ['larkfield'] }),
    lift: (share: string) => ada.call('shares.edit', { share, redact: ['Larkfield'] }),
  },
}

/** Each makes a public share that waits, and returns the step that ends the wait. */
const delays = {
  async 'its date'(source: ShareSource) {
    const { id } = await ada.call('shares.create', { ...source, policy: { public: true, starts: clock.now() + HOUR } })
    async function end(): Promise<void> {
      await ada.stop()
      skipped += HOUR
      await ada.start()
    }
    return { id, end }
  },
  async 'consent'(source: ShareSource) {
    const { id } = await ada.call('shares.create', { ...source, stakeholders: [bo.did], policy: { public: true } })
    await settled(ada, bo)
    return { id, end: () => bo.call('consents.answer', { share: id, answer: 'granted' }) }
  },
}

describe.each(Object.entries(delays))('a share that waited for %s', (_, delay) => {
  it.each(Object.entries(restrictions))('is withheld with a problem for the reason “%s”', async (reason, { apply, lift }) => {
    const { id, end } = await delay({ items: [conversation] })
    await apply()
    await end()
    await expect.poll(problems).toEqual([`share-${reason}`])
    await settled(ada, bo)
    expect(await feedOfBo()).not.toContain('frost')
    expect(await isOnWeb(id)).toBe(false)
    expect((await ada.call('shares.get', { share: id })).waitsFor).toBe(reason)

    await lift(id)
    if (reason === 'hidden-word' && delay === delays.consent) await settled(ada, bo).then(end)
    await expect.poll(feedOfBo).toContain('frost')
    expect([await isOnWeb(id), await problems()]).toEqual([true, []])
  })
})

it('sends a scheduled share with a hidden word that the user chose to keep', async () => {
  await restrictions['hidden-word'].apply()
  const keep = (await ada.call('shares.preview', { items: [conversation] })).redactions.map(({ id }) => id)
  await (await delays['its date']({ items: [conversation], keep })).end()
  await expect.poll(feedOfBo).toContain('Larkfield')
})

it('leaves a scheduled share with its readers once it has left', async () => {
  const { id, end } = await delays['its date']({ items: [conversation] })
  await end()
  await expect.poll(feedOfBo).toContain('frost')
  await setPrivate(true)
  expect([await isOnWeb(id), await problems()]).toEqual([true, []])
})

it('asks before it sends what a followed conversation gained while it was private', async () => {
  const { id } = await ada.call('shares.create', { items: [conversation], policy: { people: [bo.did] } })
  await ada.call('shares.follow', { share: id, automatic: true })
  await setPrivate(true)
  await importTurns(ada, [...turns, 'And the sorbs?', 'They soften in straw.'], { id: 'medlars', title: 'Medlars' })
  await expect.poll(problems).toEqual(['updates-private'])

  await setPrivate(false)
  await expect
    .poll(async () => (await ada.call('shares.following', {})).items)
    .toMatchObject([{ automatic: false, waiting: { turns: 1 } }])
  await settled(ada, bo)
  expect([(await feedOfBo()).includes('straw'), await problems()]).toEqual([false, []])
})
