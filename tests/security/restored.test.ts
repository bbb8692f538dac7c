/** A backup lacks the restrictions that were made after it. `tests/social/sharing/closing.test.ts` has the links. */

import { describe, expect, it } from 'vitest'
import { soon } from '../kit/mail/nodes.ts'
import { signIn } from '../kit/nodes/plain-http.ts'
import { backUp } from '../kit/nodes/restores.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { feedIds, follow, publish } from '../kit/social/feed.ts'
import { visit } from '../kit/social/link-host.ts'
import { plantedChat } from '../kit/social/planted-chat.ts'
import { plainDevice } from '../kit/sync/plain-device.ts'

type Phone = ReturnType<typeof plainDevice>

async function pair(node: SocialNode, phone: Phone): Promise<Phone> {
  const { pairing, code } = await node.call('pairings.create', {})
  await phone.claim(code ?? '')
  const fingerprint = (await node.call('pairings.list', {})).items[0]?.device?.fingerprint ?? ''
  await node.call('pairings.confirm', { pairing, fingerprint })
  return phone
}
const httpOf = async (node: SocialNode) => signIn(node.url + (await node.call('links.create', {})).link)
const newPhone = async (node: SocialNode, name: string) => pair(node, plainDevice(await httpOf(node), name))
/** A connection from before a restart may be dead. */
const signsIn = (node: SocialNode, phone: Phone) => soon(async () => (await phone.signIn(node.did)).code ?? 'accepted')
const stateOf = async (node: SocialNode, { did }: Phone) =>
  (await node.call('devices.list', {})).items.find((device) => device.did === did)?.state
const warnedOf = async (node: SocialNode) =>
  (await node.call('problems.list', {})).items.flatMap(({ kind, subject }) => (kind === 'device-unconfirmed' ? subject : []))

describe('a phone in a backup', () => {
  it('is refused and listed after a restore, because it may have been revoked', async () => {
    await using ada = await socialNode()
    const lost = await newPhone(ada, 'Lost')
    await using backup = await backUp(ada)
    await ada.call('devices.revoke', { device: lost.did })
    await backup.restore()
    await signsIn(ada, lost).toBe('device-unconfirmed')
    expect([await stateOf(ada, lost), await warnedOf(ada)]).toEqual(['unconfirmed', ['Lost']])
    await ada.call('shares.keep-links', {})
    await ada.stop()
    await ada.start()
    await signsIn(ada, lost).toBe('device-unconfirmed')
    await ada.call('devices.revoke', { device: lost.did })
    expect([await stateOf(ada, lost), await warnedOf(ada)]).toEqual(['revoked', []])
  })

  it('is accepted once it is confirmed or paired again, until the next restore', async () => {
    await using ada = await socialNode()
    const [confirmed, paired] = [await newPhone(ada, 'Confirmed'), await newPhone(ada, 'Paired')]
    await using first = await backUp(ada)
    await first.restore()
    await ada.call('devices.confirm', { device: confirmed.did })
    await signsIn(ada, paired).toBe('device-unconfirmed')
    const phones = [confirmed, await pair(ada, paired), await newPhone(ada, 'New')]
    for (const phone of phones) await signsIn(ada, phone).toBe('accepted')
    expect(await warnedOf(ada)).toEqual([])
    await using second = await backUp(ada, first.phrase)
    await second.restore()
    for (const phone of phones) await signsIn(ada, phone).toBe('device-unconfirmed')
  })
})

it('gives a restored computer another name than the lost one', async () => {
  await using ada = await socialNode()
  await using backup = await backUp(ada)
  await backup.restore('test node')
  expect((await ada.call('devices.list', {})).items.map(({ name }) => name)).toEqual(['test node', 'test node (2)'])
})

it('ends every session of a phone that signs out, and refuses its key', async () => {
  await using ada = await socialNode()
  const [phone, other] = [await newPhone(ada, 'Phone'), await newPhone(ada, 'Other')]
  const http = await httpOf(ada)
  const tabs = []
  for (const one of [phone, phone, other])
    tabs.push({ headers: { authorization: `Bearer ${(await one.signIn(ada.did)).accessToken}` } })
  await http.json('devices.sign-out', {}, tabs[0])
  const answers = await Promise.all(tabs.map((tab) => http.ask('conversations.list', {}, tab)))
  expect(answers.map(({ status }) => status)).toEqual([401, 401, 200])
  await signsIn(ada, phone).toBe('device-revoked')
  expect(await stateOf(ada, phone)).toBe('signed-out')
  await expect(ada.call('devices.sign-out', {})).rejects.toMatchObject({ code: 'bad-request' })
})

describe('a restore that merges the same account', () => {
  it('sends nothing to someone who was blocked after the backup', async () => {
    await using ada = await socialNode({ handle: 'ada' })
    await using bo = await socialNode({ handle: 'bo' })
    await using cy = await socialNode({ handle: 'cy' })
    for (const follower of [bo, cy]) await follow(follower, ada)
    await using backup = await backUp(ada)
    await ada.call('people.block', { who: bo.did })
    await backup.merge()
    const post = await publish(ada, 'After the restore')
    await soon(() => feedIds(cy)).toEqual([post])
    await settled(ada, bo)
    expect(await feedIds(bo)).toEqual([])
    expect((await ada.call('people.list', { relation: 'followers' })).items.map(({ id }) => id)).toEqual([cy.did])
  })

  it('keeps a word hidden that was hidden in a share after the backup', async () => {
    await using ada = await socialNode({ handle: 'ada' })
    await using bo = await socialNode({ handle: 'bo' })
    await follow(bo, ada)
    const { word, importInto } = plantedChat('kudu')
    const items = [(await importInto(ada)).conversation]
    const { id: share, link } = await ada.call('shares.create', { items, policy: { link: true } })
    await using backup = await backUp(ada)
    await ada.call('shares.edit', { share, redact: [word.answer] })
    await backup.merge()
    await ada.call('shares.keep-links', {})
    const again = await ada.call('shares.create', { from: share, policy: { people: [bo.address] } })
    await soon(() => feedIds(bo)).toEqual([again.id])
    for (const read of [
      await ada.call('shares.get', { share }).then(({ content }) => content),
      await visit(link),
      await bo.call('feed.list', {}),
    ]) {
      expect(JSON.stringify(read)).toContain(word.prompt)
      expect(JSON.stringify(read)).not.toContain(word.answer)
    }
  })

  it('repeats a narrowed audience, hidden words and a revoked invite, and no grant', async () => {
    await using ada = await socialNode({ handle: 'ada' })
    await using bo = await socialNode({ handle: 'bo' })
    await using cy = await socialNode({ handle: 'cy' })
    const share = await publish(ada, 'For two', { people: [bo.address, cy.address], link: true })
    await ada.call('shares.set-words', { words: ['earlier'] })
    const invite = await ada.call('invites.create', {})
    await using backup = await backUp(ada)
    await ada.call('shares.edit', { share, policy: { people: [cy.did], link: false, permissions: { reshare: true } } })
    await ada.call('shares.set-words', { words: ['later'] })
    await ada.call('invites.revoke', { id: invite.id })
    const later = await publish(ada, 'Only in the replaced store', { link: true })
    await backup.merge()
    expect((await ada.call('shares.get', { share })).policy).toMatchObject({
      people: [cy.did],
      link: false,
      permissions: { reshare: false },
    })
    expect((await ada.call('shares.get-words', {})).words).toEqual(['earlier', 'later'])
    expect((await ada.call('invites.list', {})).items).toMatchObject([{ state: 'revoked' }])
    await expect(ada.call('shares.get', { share: later })).rejects.toMatchObject({ code: 'not-found' })
  })
})
