/** Ada has revoked her home server, which still runs. It holds Cy's account, and a copy of hers that lacks the revocation. */
import { randomBytes } from 'node:crypto'
import { entropyToMnemonic } from '@scure/bip39'
import { wordlist } from '@scure/bip39/wordlists/english.js'
import { expect, it } from 'vitest'
import { soon, until } from '../../kit/mail/nodes.ts'
import { pairedWith } from '../../kit/nodes/restores.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'

it('sends a reply to the owner’s laptop, and not to the copy of her account on the revoked server', async () => {
  await using laptop = await socialNode({ handle: 'ada' })
  await using server = await socialNode({ prepare: pairedWith(laptop, { name: 'NAS', kind: 'server' }) })
  await server.call('delivery.set-home', {})
  await until(async () => !(await laptop.delivery.isHome(laptop.did)))
  const { code } = await server.call('hosting.create-invite', {})
  const { did } = await server.call('hosting.sign-up', { code, phrase: entropyToMnemonic(randomBytes(32), wordlist) })
  const cy = server.client(did)
  await cy.call('profile.set', { handle: 'cy' })
  await cy.call('invites.accept', { text: (await server.call('invites.create', {})).link })
  await soon(() => laptop.call('people.get', { person: did })).toMatchObject({ follower: 'accepted' })
  const share = async (comment: string) => (await laptop.call('shares.create', { comment, policy: { people: [did] } })).id
  const id = await share('Before')
  await soon(() => feedIds(cy)).toContain(id)
  await settled(laptop, server)

  await laptop.call('devices.revoke', { device: server.context.accountOf(server.did).device })
  const later = await share('After')
  await soon(() => feedIds(cy)).toContain(later)
  expect(await server.delivery.isHome(server.did)).toBe(true)

  await cy.call('feed.reply', { id, text: 'Still here' })
  await until(async () => (await Promise.all([laptop, server].map((node) => replyTexts(node, id)))).flat().length > 0)
  expect(await replyTexts(server, id)).toEqual([])
  expect(await replyTexts(laptop, id)).toEqual(['Still here'])
})
