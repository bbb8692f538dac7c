import { randomBytes } from 'node:crypto'
import { expect, it, onTestFinished } from 'vitest'
import { fakeClock, testScheduler } from '../../../tests/kit/clock.ts'
import { codeOf } from '../../../tests/kit/error-code.ts'
import { newKey, stranger } from '../../../tests/kit/social/strangers.ts'
import { claimBytes, createPairings } from '../../account/devices/pairings.ts'
import { HOUR } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { fingerprintOf } from '../../contract/pairing.ts'
import { didOf } from '../../crypto/ed25519.ts'
import { signFor } from '../../crypto/signing.ts'
import { parseComputerLink } from './link.ts'
import { createPairingServer } from './server.ts'
import { type Answer, MAX_PIECES, PIECE_BYTES, parsePiece, paths, type Request, sealRequest } from './wire.ts'

const mailboxes = { key: new Uint8Array(32), addresses: ['ada@relay.example'] }
const { card } = stranger({ mail: mailboxes })
const [ada, bo] = [card.account, didOf(newKey())]
const OK = { status: 200, body: new Uint8Array() }

/** The first computer, with an open link for Ada. `respond` stands for its HTTP server. */
async function setUp(respond: () => Promise<Answer> = async () => OK) {
  const clock = fakeClock()
  const { scheduler, errors } = testScheduler(clock)
  onTestFinished(() => scheduler.stop().then(() => expect(errors).toEqual([])))
  const never = () => false
  const pairings = createPairings({ clock, random: randomBytes, isForked: never, isRevoked: never, isVoid: never })
  const state = { isHome: true, usedLink: undefined as string | undefined }
  /** The paths that reached the HTTP server, the pieces that were mailed back, and the callbacks that ran. */
  const [forwarded, mailed, notified] = [[] as string[], [] as ReturnType<typeof parsePiece>[], [] as string[]]
  let receive = async (_account: Did, _bytes: Uint8Array, _arrived: number): Promise<void> => {}
  function forward(path: string): Promise<Answer> {
    forwarded.push(path)
    return respond()
  }
  const privateKey = newKey()
  const server = createPairingServer(
    { clock, scheduler, instance: { did: didOf(privateKey), privateKey } },
    {
      pairings,
      delivery: { card: async () => card, isHome: async () => state.isHome },
      mail: {
        status: () => ({ state: 'ready', named: false }) as never,
        introduce: async (_account, _to, bytes) => void mailed.push(parsePiece(bytes)),
        onIntroduction(handler) {
          receive = handler
        },
      },
      own: { post: forward, transport: () => ({ ask: forward, connect: () => expect.unreachable() }) },
      details: async () => ({ url: 'https://ada.example', relays: [], direct: null }),
      usedLink: () => state.usedLink,
      onRejoining: async () => void notified.push('rejoining'),
      onCopying: async () => void notified.push('copying'),
      onCopied: async () => void notified.push('copied'),
    },
  )
  const pairing = pairings.create(ada)
  const linkWith = (secret = pairing.secret ?? '') => server.linkFor(ada, secret, pairing.expires)
  const { secret, key } = parseComputerLink((await linkWith()) ?? '')

  const seal = (changes: Partial<Request> = {}): Promise<Uint8Array> => {
    const id = randomBytes(16).toString('hex')
    return sealRequest(
      { id, secret, replyTo: mailboxes, isNew: true, path: paths.claim, token: null, body: null, ...changes },
      key,
    )
  }
  const arrive = (request: Uint8Array, to = ada) => receive(to, request, clock.now())
  /** The pieces that were mailed since the last call. */
  const answers = () => scheduler.idle().then(() => mailed.splice(0))
  const deliver = (request: Uint8Array, to = ada) => arrive(request, to).then(answers)
  async function approve(): Promise<void> {
    const deviceKey = newKey()
    const claim = { device: didOf(deviceKey), encryption: 'A'.repeat(43), name: 'laptop', kind: 'desktop' } as const
    pairings.claim(secret, claim, signFor('pairing', claimBytes(secret, claim), deviceKey))
    await pairings.confirm(ada, pairing.id, fingerprintOf(claim.device, claim.encryption), async () => ({ grant: '' }))
  }
  return {
    clock,
    pairings,
    state,
    forwarded,
    notified,
    linkWith,
    seal,
    arrive,
    answers,
    deliver,
    approve,
    ask: async (changes?: Partial<Request>) => await deliver(await seal(changes)),
    /** Delivers one request `times` times, and counts the answers. */
    async answersTo(times: number, changes?: Partial<Request>): Promise<number> {
      const request = await seal(changes)
      let count = 0
      for (let sent = 0; sent < times; sent++) count += (await deliver(request)).length
      return count
    },
  }
}
const newSecret = (): string => randomBytes(32).toString('base64url')
const refusalsIn = (pieces: ReturnType<typeof parsePiece>[]): string[] =>
  pieces.map((piece) => JSON.parse(Buffer.from(piece?.bytes ?? []).toString()).code)

it('refuses a request with an unknown secret, or with the secret of another account’s link', async () => {
  const { ask, pairings, forwarded } = await setUp()
  for (const secret of [newSecret(), pairings.create(bo).secret ?? ''])
    expect(refusalsIn(await ask({ secret }))).toEqual(['pairing-invalid'])
  expect(forwarded).toEqual([])
})

it('ignores a request that is encrypted to the link of another account on the node', async () => {
  const { seal, deliver, pairings } = await setUp()
  expect(await deliver(await seal({ secret: pairings.create(bo).secret ?? '' }), bo)).toEqual([])
})

it('ignores a request that names several addresses for the answer', async () => {
  const { ask } = await setUp()
  expect(await ask({ replyTo: { ...mailboxes, addresses: ['a@relay.example', 'b@relay.example'] } })).toEqual([])
})

it.each(['/api/v1/conversations', `${paths.account}/phrase`, `${paths.exchange}/../notes`])(
  'refuses the route %s even for an approved computer',
  async (path) => {
    const { ask, approve, forwarded } = await setUp()
    await approve()
    expect([refusalsIn(await ask({ path, token: 'token' })), forwarded]).toEqual([['not-found'], []])
  },
)

it('answers 20 requests an hour for all invalid links together, and still answers an open link', async () => {
  const { ask, answersTo, clock } = await setUp()
  expect([await answersTo(15, { secret: newSecret() }), await answersTo(15, { secret: newSecret() })]).toEqual([15, 5])
  expect(await ask()).toHaveLength(1)
  clock.advance(HOUR)
  expect(await ask({ secret: newSecret() })).toHaveLength(1)
})

it('stops answering a link after 120 requests until the user approves it', async () => {
  const { answersTo, approve } = await setUp()
  expect(await answersTo(121)).toBe(120)
  await approve()
  expect(await answersTo(1)).toBe(1)
})

it('runs a repeated request once, and repeats its answer', async () => {
  const { answersTo, forwarded } = await setUp()
  expect([await answersTo(2), forwarded]).toEqual([2, [paths.claim]])
})

it('ignores the copy of a request that is still running', async () => {
  const { promise, resolve } = Promise.withResolvers<Answer>()
  const { seal, arrive, answers, forwarded } = await setUp(() => promise)
  const request = await seal()
  await arrive(request)
  await arrive(request)
  resolve(OK)
  expect([(await answers()).length, forwarded]).toEqual([1, [paths.claim]])
})

it('refuses to mail an answer of more than 64 pieces', async () => {
  const { ask } = await setUp(async () => ({ status: 200, body: new Uint8Array(MAX_PIECES * PIECE_BYTES + 1) }))
  expect(refusalsIn(await ask())).toEqual(['too-large'])
})

it('answers “unavailable” if its own server fails', async () => {
  const { ask } = await setUp(() => Promise.reject(new VivimError('unavailable')))
  expect(refusalsIn(await ask())).toEqual(['unavailable'])
})

it.each([
  [200, { url: 'https://ada.example', notified: ['rejoining'] }],
  [404, { url: undefined, notified: [] }],
])('reveals its address and renews its home role only for an accepted claim (HTTP %i)', async (status, expected) => {
  const { ask, notified } = await setUp(async () => ({ ...OK, status }))
  const [piece] = await ask({ isNew: false })
  expect({ url: piece?.details?.url, notified }).toEqual(expected)
})

it('leaves a request in the mailbox if this node sent it, as a copy of the data folder does', async () => {
  const { ask, state, linkWith } = await setUp()
  const secret = newSecret()
  state.usedLink = (await linkWith(secret)) ?? ''
  expect(await codeOf(ask({ secret }))).toBe('unavailable')
  expect(refusalsIn(await ask({ secret: newSecret() }))).toEqual(['pairing-invalid'])
})

it('makes no link unless it is the home node', async () => {
  const { state, linkWith } = await setUp()
  state.isHome = false
  expect(await linkWith()).toBeNull()
})
