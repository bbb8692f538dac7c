/** Sending a short post skips the lists of names. That must never change what is sent. */
import { afterAll, expect, it } from 'vitest'
import type { ShareSource } from '../../../node-core/contract/api/social/shares.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'

const ada = await socialNode({ handle: 'ada' })
afterAll(() => ada.close())
await ada.call('profile.set', { handle: 'ada', name: 'Ada Quillfeather' })

/** The preview always uses the lists, and its digest makes any difference an error. */
async function sent(source: ShareSource): Promise<string> {
  const { digest } = await ada.call('shares.preview', source)
  return (await ada.call('shares.create', { ...source, digest, policy: { public: true } })).summary
}
const comment = 'Lunch with Maria Keller was good. Greetings from Quillfeather.'

it('sends the names in a short post unless the user asks to remove them', async () => {
  expect(await sent({ comment })).toBe(comment)
  const accept = (await ada.call('shares.preview', { comment })).uncertain.map(({ id }) => id)
  for (const choice of [{ accept }, { hidePersonal: true }, { anonymous: true }])
    expect(await sent({ comment, ...choice })).not.toContain('Quillfeather')
})

it('removes secrets, and every mention of a commit’s author, from a short post', async () => {
  expect(await sent({ comment: 'Ask Maria. The password: hunter2x' })).not.toContain('hunter2x')
  expect(await sent({ comment: 'Author: Maria Keller <mk@keller.dev>\nThanks to maria for it.' })).not.toMatch(/maria/i)
})
