/** A new computer's requests while it pairs by mail, and its checks of the answers. The relays are in memory. */
import { randomBytes } from 'node:crypto'
import { decode, encode } from '@ipld/dag-cbor'
import { expect, it, vi } from 'vitest'
import { systemClock as clock } from '../../../node-core/adapters/clock.ts'
import { decrypt, encrypt } from '../../../node-core/adapters/mail/openpgp.ts'
import { x25519Of } from '../../../node-core/crypto/x25519.ts'
import { cipherTextIn, composeMail, packItems, unpackItems } from '../../../node-core/network/mail/format.ts'
import { openMailChannel } from '../../../node-core/network/pairing/client.ts'
import { formatComputerLink } from '../../../node-core/network/pairing/link.ts'
import { openRequest, PIECE_BYTES, paths, splitAnswer } from '../../../node-core/network/pairing/wire.ts'
import { forTest } from '../../kit/cleanup.ts'
import { createMailRelays } from '../simulator/mail-relays.ts'

const { signal } = new AbortController()
const status = 200

/** Starts a sync exchange with these events. The test plays the first computer. */
async function exchange(changes: object[], restore = false) {
  const relays = createMailRelays(clock.now, () => {})
  const [linkKeys, mailKeys] = [x25519Of(randomBytes(32)), x25519Of(randomBytes(32))]
  const link = formatComputerLink({
    secret: randomBytes(32).toString('base64url'),
    key: linkKeys.publicKey,
    mail: { key: mailKeys.publicKey, addresses: ['ada@relay.example'] },
    named: false,
    expires: clock.now(),
    ...(restore && { restore }),
  })
  const deps = { network: relays.networkOf('laptop', () => true), clock, random: randomBytes, seed: randomBytes(32), isNew: true }
  const { peer } = forTest(await openMailChannel(link, deps, signal))
  const answer = peer.transport(async () => 'token').ask(paths.exchange, encode({ changes }), signal)

  const { bytes: mail } = await vi.waitUntil(() => relays.submitted[0], 20_000)
  const [item] = await unpackItems((await decrypt(cipherTextIn(mail) ?? mail, [mailKeys])) ?? expect.unreachable())
  const { id, body, replyTo } = (item && (await openRequest(item.bytes, linkKeys.privateKey))) ?? expect.unreachable()
  return {
    id,
    sent: decode<{ changes: object[]; scope?: object }>(body ?? new Uint8Array()),
    /** Mails these pieces, and returns the body of the answer that the new computer takes. */
    async answerWith(pieces: Uint8Array[]): Promise<Buffer> {
      for (const bytes of pieces) {
        const cipherText = await encrypt(await packItems([{ kind: 'introduction', bytes }]), [replyTo.key])
        relays.deliver(replyTo.addresses, {
          sender: 'desktop',
          isOwn: false,
          bytes: Buffer.from(composeMail(cipherText, clock.now())),
        })
      }
      return Buffer.from((await answer).body)
    },
  }
}
const eventOf = (size: number, id: number) => ({ id, chunks: [new Uint8Array(size)] })
const fourLarge = [1, 2, 3, 4].map((id) => eventOf(PIECE_BYTES * 0.3, id))

it.each([
  ['all changes if they fit in a mail', [eventOf(1, 1), eventOf(1, 2)], false, [{ id: 1 }, { id: 2 }]],
  ['no changes if they do not fit in a mail', fourLarge, false, []],
  ['the first changes of a restored server if not all fit', fourLarge, true, [{ id: 1 }]],
  ['a restored server’s oversized event without its chunks', [eventOf(PIECE_BYTES, 1)], true, [{ id: 1, chunks: [null] }]],
])('mails %s, and asks for no imported content', async (_, changes, restore, expected) => {
  const { id, sent, answerWith } = await exchange(changes, restore)
  await answerWith(splitAnswer(id, { status, body: new Uint8Array() }))
  expect(sent.changes).toMatchObject(expected)
  expect(sent.scope).toEqual({})
})

it('ignores an answer that does not repeat the request’s id', async () => {
  const { id, answerWith } = await exchange([])
  const forged = splitAnswer('0'.repeat(32), { status, body: Buffer.from('forged') })
  expect(String(await answerWith([...forged, ...splitAnswer(id, { status, body: Buffer.from('genuine') })]))).toBe('genuine')
})

it('joins the pieces of an answer that arrive repeated and out of order', async () => {
  const { id, answerWith } = await exchange([])
  const body = Buffer.concat([Buffer.alloc(PIECE_BYTES), Buffer.from('end')])
  const [first, second] = splitAnswer(id, { status, body }) as [Uint8Array, Uint8Array]
  expect((await answerWith([second, second, first])).equals(body)).toBe(true)
})
