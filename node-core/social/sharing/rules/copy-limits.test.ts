import { expect, it } from 'vitest'
import { defaultPermissions } from '../../../contract/social/policy.ts'
import { copiedTextOf, readersPermissions, withinOriginal } from './copy-limits.ts'
import { ownerOnly } from './policy.ts'

const all = defaultPermissions(true)
const noCopying = { ...all, save: false, quote: false, reshare: false }

it('forbids copies of a private post with an exception', () => {
  const policy = { ...ownerOnly, permissions: all, except: ['cy'] }
  expect(readersPermissions(policy)).toEqual(noCopying)
  expect(readersPermissions({ ...policy, except: [] })).toEqual(all)
  expect(readersPermissions({ ...policy, public: true })).toEqual(all)
})

it('gives a post the stricter permissions, end and epoch of its original', () => {
  const share = { policy: { ...ownerOnly, permissions: all, expires: 9 }, epochs: { family: 5 } }
  const original = { circle: 'family', epoch: 2, permissions: { ...all, comment: false }, expires: 7 }
  expect(withinOriginal(share, original)).toMatchObject({
    holdsCopy: true,
    epochs: { family: 2 },
    policy: { expires: 7, permissions: { ...noCopying, comment: false } },
  })
  expect(withinOriginal(share, { ...original, expires: undefined }).policy.expires).toBe(9)
})

it('recognizes copied text in a post that has grown, but not in one that has changed', () => {
  const post = (...texts) => ({ title: 'Tides', units: texts.map((text) => ({ text })), attachments: [] })
  const copied = copiedTextOf(post('Why?', 'The moon.'))
  expect(copiedTextOf(post('Why?', 'The moon.', 'More'), copied)).toEqual(copied)
  for (const changed of [post('Why?'), post('Why?', 'The sun.'), { ...post('Why?', 'The moon.'), title: 'Sea' }])
    expect(copiedTextOf(changed, copied)).not.toEqual(copied)
})
