import { base58 } from '@scure/base'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { findInvite } from '../../../contract/social/invite-text.ts'
import { didOf } from '../../../crypto/ed25519.ts'
import { readShortInvite, shortLink } from './short-invite.ts'

const bytes = (length: number) => fc.uint8Array({ minLength: length, maxLength: length })
const socket = fc
  .tuple(
    fc.oneof(
      fc.ipV4().map((ip) => `/ip4/${ip}`),
      fc.ipV6().map((ip) => `/ip6/${ip}`),
      fc.domain().map((name) => `/dns/${name}`),
    ),
    fc.nat(65_535),
  )
  .map(([host, port]) => `${host}/tcp/${port}`)
const relayId = fc
  .tuple(fc.constantFrom('002408011220', '1220'), bytes(32))
  .map(([prefix, key]) => base58.encode(Buffer.concat([Buffer.from(prefix, 'hex'), key])))
const invites = fc.record({
  account: bytes(32).map((key) => didOf(key)),
  instance: bytes(32).map((key) => didOf(key)),
  peers: fc.array(
    fc.oneof(
      socket,
      fc.tuple(socket, relayId).map(([at, id]) => `${at}/p2p/${id}/p2p-circuit`),
    ),
  ),
  urls: fc.constantFrom<string[]>([], ['https://ada.example.org']),
  once: fc.option(fc.record({ secret: bytes(12), expires: fc.nat(2 ** 31).map((minutes) => minutes * 60_000) }), {
    nil: undefined,
  }),
})
function read(text: string) {
  const found = findInvite(text)
  return found && readShortInvite(found)
}

it('creates an invite link of at most 250 characters, and parses it out of a longer message', () =>
  fc.assert(
    fc.property(invites, fc.boolean(), (invite, hasPage) => {
      const link = shortLink(invite, hasPage ? invite.urls.map((url) => `${url}/invite/ada`)[0] : undefined)
      expect(link.length).toBeLessThanOrEqual(250)
      const { peers = [], ...rest } = read(`Hello!\n<${link}>. Bye`) ?? {}
      expect({ ...rest, peers: invite.peers }).toEqual(invite)
      expect(invite.peers).toEqual(expect.arrayContaining([...peers]))
    }),
  ))

it('fits two relay addresses and a local address into an invite link', async () => {
  const [invite] = await fc.sample(invites, { numRuns: 1 })
  const peers = [
    ...(await fc.sample(relayId, { numRuns: 2 })).map((id) => `/ip4/11.0.0.1/tcp/4001/p2p/${id}/p2p-circuit`),
    '/ip4/192.168.1.2/tcp/20000',
  ]
  const once = { secret: new Uint8Array(12), expires: 0 }
  expect(invite && read(shortLink({ ...invite, urls: [], peers, once, handle: 'adelaide' }))?.peers).toEqual(peers)
})

it('still includes the inviter’s user name in an invite link when not all of their network addresses fit', async () => {
  const [invite] = await fc.sample(invites, { numRuns: 1 })
  const peers = Array.from({ length: 16 }, (_, n) => `/ip4/192.168.1.${n}/tcp/20000`)
  const once = { secret: new Uint8Array(12), expires: 0 }
  expect(invite && read(shortLink({ ...invite, urls: [], peers, once, handle: 'adelaide' }))).toMatchObject({
    handle: 'adelaide',
    urls: [],
  })
})

it('throws “invite-incomplete” for a truncated invite link, and “invite-damaged” for one with a changed character', () =>
  fc.assert(
    fc.property(invites, fc.nat(), (invite, seed) => {
      const link = shortLink(invite)
      const at = 18 + (seed % (link.length - 19))
      expect(() => read(link.slice(0, at))).toThrow(expect.objectContaining({ code: 'invite-incomplete' }))
      const altered = link.slice(0, at) + (link[at] === 'A' ? 'B' : 'A') + link.slice(at + 1)
      expect(() => read(altered)).toThrow(expect.objectContaining({ code: 'invite-damaged' }))
    }),
  ))

it('adds the mail key and addresses within 320 characters, and keeps the first address if both are very long', async () => {
  const address = fc.domain({ size: 'small' }).map((host) => `abcdefghi@${host.slice(-40).replace(/^[.-]+/, '')}`)
  const mails = fc.record({ key: bytes(32), addresses: fc.array(address, { minLength: 1, maxLength: 2 }) })
  await fc.assert(
    fc.property(invites, mails, (invite, mail) => {
      const link = shortLink({ ...invite, mail }, invite.urls.map((url) => `${url}/invite/ada`)[0])
      expect(link.length).toBeLessThanOrEqual(320)
      expect(read(link)).toMatchObject({ account: invite.account, once: invite.once, mail })
    }),
  )
  const [invite] = await fc.sample(invites, { numRuns: 1 })
  const addresses = ['a', 'b'].map((letter) => `abcdefghi@${letter.repeat(60)}.org`)
  const link = invite && shortLink({ ...invite, mail: { key: new Uint8Array(32), addresses } })
  expect(read(link ?? '')?.mail?.addresses).toEqual(addresses.slice(0, 1))
})

it('carries a prekey in 47 more characters, and notices when it is cut off or changed', () =>
  fc.assert(
    fc.property(invites, bytes(32), fc.integer({ min: 2, max: 47 }), (invite, prekey, back) => {
      const link = shortLink({ ...invite, prekey })
      expect(link.length).toBeLessThanOrEqual(250 + 47)
      expect(read(link)?.prekey).toEqual(prekey)
      expect(() => read(link.slice(0, -back))).toThrow(expect.objectContaining({ code: 'invite-incomplete' }))
      const altered = link.slice(0, -back) + (link.at(-back) === 'A' ? 'B' : 'A') + link.slice(1 - back)
      expect(() => read(altered)).toThrow(expect.objectContaining({ code: 'invite-damaged' }))
    }),
  ))
