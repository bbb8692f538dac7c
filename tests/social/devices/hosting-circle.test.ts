/** Ada hosts accounts, and invites people into her circle with one code. */
import { randomBytes } from 'node:crypto'
import { afterAll, expect, it } from 'vitest'
import { newPhrase } from '../../../node-core/crypto/phrase.ts'
import { soon } from '../../kit/mail/nodes.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, feedIds, publish } from '../../kit/social/feed.ts'

const node = await socialNode({ handle: 'ada' })
afterAll(() => node.close())
const ada = node.client(node.did)
const circle = await circleOf(node, 'Family', [])
const earlier = await publish(node, 'Before anyone joined', { circles: [circle] })
const { code } = await ada.call('hosting.create-invite', { circle, uses: 5 })
const signUp = async (code: string, name?: string) =>
  (await ada.call('hosting.sign-up', { code, phrase: newPhrase(randomBytes), ...(name && { name }) })).did
const membersOf = async (did: typeof node.did) =>
  (await node.client(did).call('circles.get', { circle })).members.map(({ person }) => person.name)

it('brings everyone who uses the code into the circle, with the operator’s earlier posts', async () => {
  expect(await ada.call('hosting.check-code', { code })).toEqual({ circle: { name: 'Family' } })
  for (const did of [await signUp(code, 'Bo'), await signUp(code, 'Cy')]) {
    await soon(() => feedIds(node.client(did))).toEqual([earlier])
    await soon(() => membersOf(did)).toEqual(expect.arrayContaining(['Bo', 'Cy']))
  }
})

it('gives no circle or profile with an ordinary code, or without a name', async () => {
  const plain = await ada.call('hosting.create-invite', {})
  expect(await ada.call('hosting.check-code', { code: plain.code })).toEqual({})
  for (const did of [await signUp(plain.code, 'Di'), await signUp(code)])
    expect(await node.client(did).call('profile.get', {})).toEqual({ profile: null })
})

it('lists the accounts with their handles', async () => {
  const { items } = await ada.call('hosting.accounts', {})
  expect(items.map(({ handle }) => handle)).toEqual(['ada', 'bo', 'cy', null, null])
})

it('makes no code for a circle that the operator does not own', async () => {
  const bo = node.client((await ada.call('hosting.accounts', {})).items[1].did)
  const { id } = await bo.call('circles.create', { name: 'Chess' })
  const before = await ada.call('hosting.invites', {})
  await expect(ada.call('hosting.create-invite', { circle: id })).rejects.toMatchObject({ code: 'not-found' })
  expect(await ada.call('hosting.invites', {})).toEqual(before)
})
