import { generateKeyPairSync, type KeyObject } from 'node:crypto'
import * as fc from 'fast-check'
import { beforeEach, describe, expect, it } from 'vitest'
import { fakeClock, seededRandom } from '../../../tests/kit/clock.ts'
import { codeOf } from '../../../tests/kit/error-code.ts'
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Grant } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import { fingerprintOf, pairingCode, readCode, showCode } from '../../contract/pairing.ts'
import { didOf } from '../../crypto/ed25519.ts'
import { signFor } from '../../crypto/signing.ts'
import {
  backupKeyBytes,
  type Claim,
  claimBytes,
  createPairings,
  MAX_WRONG_CODES,
  type OpenPairing,
  pairingLifetime,
} from './pairings.ts'

const alice = didOf(generateKeyPairSync('ed25519').publicKey)
const bob = didOf(generateKeyPairSync('ed25519').publicKey)
const newKey = (): KeyObject => generateKeyPairSync('ed25519').privateKey
const claimOf = (key: KeyObject, name = 'Phone'): Claim => ({
  device: didOf(key),
  encryption: 'A'.repeat(43),
  name,
  kind: 'phone',
})
const numberOf = ({ device, encryption }: Claim): string => fingerprintOf(device, encryption)

const setUp = () => {
  const clock = fakeClock()
  const pairings = createPairings({
    isRevoked: () => false,
    clock,
    random: seededRandom(1),
    isForked: (_, device) => forked.has(device),
    isVoid: (_, { device }) => revoked.has(device),
  })
  const granted: Claim[] = []
  const forked = new Set<Did>()
  const revoked = new Set<string>()
  return {
    clock,
    pairings,
    granted,
    forked,
    revoked,
    claim: (secret: string | undefined, key: KeyObject, name?: string, grant?: Grant) => {
      const claim = claimOf(key, name)
      return pairings.claim(secret ?? '', claim, signFor('pairing', claimBytes(secret ?? '', claim), key), grant)
    },
    confirm: (account: Did, id: string, number: string) =>
      pairings.confirm(account, id, number, async (claim) => {
        granted.push(claim)
        return { grant: 'signed' }
      }),
  }
}
let at: ReturnType<typeof setUp>
let open: OpenPairing
let secret: string
let code: string
const key = newKey()
beforeEach(() => {
  at = setUp()
  open = at.pairings.create(alice)
  secret = open.secret ?? ''
  code = open.code ?? ''
})

describe('a device pairing invitation', () => {
  it.each(['link', 'code'] as const)(
    'gives a device that joins by %s a signed authorization only after the user confirms',
    async (way) => {
      const { ticket, account } = at.claim(way === 'link' ? secret : code, key)
      expect(account).toBe(alice)
      expect(at.pairings.progress(ticket)).toMatchObject({ state: 'waiting' })
      expect(at.pairings.list(alice)).toMatchObject([
        { id: open.id, secret: undefined, code: undefined, claim: { name: 'Phone', fingerprint: numberOf(claimOf(key)) } },
      ])
      expect(at.granted).toEqual([])
      expect(await at.confirm(alice, open.id, numberOf(claimOf(key)))).toEqual({ grant: 'signed' })
      expect(at.granted).toEqual([claimOf(key)])
      expect(at.pairings.progress(ticket)).toMatchObject({ state: 'confirmed', grant: 'signed' })
      expect(at.pairings.list(alice)).toEqual([])
    },
  )

  it('accepts a repeated join request from the same device, but rejects a second device by link or by code', async () => {
    const first = at.claim(secret, key)
    expect(at.claim(secret, key)).toEqual(first)
    expect(await codeOf(() => at.claim(secret, newKey()))).toBe('pairing-invalid')
    expect(await codeOf(() => at.claim(code, newKey()))).toBe('pairing-invalid')
    // Neither another name nor the code allows a second claim.
    expect(await codeOf(() => at.claim(secret, key, 'Other'))).toBe('pairing-invalid')
    expect(await codeOf(() => at.claim(code, key))).toBe('pairing-invalid')
  })

  it('rejects a device whose event log has forked (“device-forked”), but accepts a retry with a new device key', async () => {
    at.forked.add(claimOf(key).device)
    expect(await codeOf(() => at.claim(secret, key))).toBe('device-forked')
    const fresh = newKey()
    at.claim(secret, fresh)
    expect(at.pairings.list(alice)[0]?.claim?.device).toBe(claimOf(fresh).device)
  })

  it('rejects a join request signed with a revoked key (“device-revoked”), but accepts a retry with a new key', async () => {
    const { device } = claimOf(key)
    at.revoked.add(device)
    const grant: Grant = {
      account: alice,
      device,
      name: 'Node',
      kind: 'server',
      capabilities: ['read'],
      notBefore: 0,
      expires: null,
      encryption: new Uint8Array(32),
      issuer: alice,
      sig: new Uint8Array(64),
    }
    expect(await codeOf(() => at.claim(secret, key, undefined, grant))).toBe('device-revoked')
    const fresh = newKey()
    at.claim(secret, fresh, undefined, grant)
    expect(at.pairings.list(alice)[0]?.claim?.device).toBe(claimOf(fresh).device)
  })

  it('rejects a join request whose signature was made for another invitation, device or purpose', async () => {
    const claim = claimOf(key)
    const right = signFor('pairing', claimBytes(secret, claim), key)
    const other = at.pairings.create(alice).secret ?? ''
    const wrong: [string, Claim, Uint8Array][] = [
      [other, claim, right],
      [code, claim, right],
      [secret, { ...claim, name: 'Other' }, right],
      [secret, { ...claim, encryption: `${'A'.repeat(42)}E` }, right],
      [secret, { ...claim, kind: 'server' }, right],
      [secret, { ...claim, device: didOf(newKey()) }, right],
      [secret, claim, signFor('challenge', claimBytes(secret, claim), key)],
      [secret, claim, new Uint8Array(64)],
    ]
    for (const one of wrong) expect(await codeOf(() => at.pairings.claim(...one))).toBe('event-signature')
    expect(at.pairings.claim(secret, claim, right).account).toBe(alice)
  })

  it('can be confirmed only once, only by the inviting account, and only with the joining device’s verification number', async () => {
    expect(await codeOf(() => at.confirm(alice, open.id, numberOf(claimOf(key))))).toBe('conflict')
    at.claim(secret, key)
    const number = numberOf(claimOf(key))
    expect(await codeOf(() => at.confirm(bob, open.id, number))).toBe('not-found')
    expect(await codeOf(() => at.confirm(alice, 'a'.repeat(26), number))).toBe('not-found')
    expect(await codeOf(() => at.confirm(alice, open.id, numberOf(claimOf(newKey()))))).toBe('conflict')
    const outcomes = await Promise.all([1, 2, 3].map(() => codeOf(() => at.confirm(alice, open.id, number))))
    expect(outcomes).toEqual(['none', 'conflict', 'conflict'])
    expect(at.granted).toHaveLength(1)
    expect(await codeOf(() => at.confirm(alice, open.id, number))).toBe('not-found')
  })

  it('cannot be cancelled while a confirmation is in progress, and can be confirmed again if that confirmation fails', async () => {
    const { ticket } = at.claim(secret, key)
    const number = numberOf(claimOf(key))
    const stuck = Promise.withResolvers<{ grant: string }>()
    const first = codeOf(() => at.pairings.confirm(alice, open.id, number, () => stuck.promise))
    expect(await codeOf(() => at.pairings.cancel(alice, open.id))).toBe('conflict')
    stuck.reject(new VivimError('storage-full'))
    expect(await first).toBe('storage-full')
    expect(at.pairings.progress(ticket).state).toBe('waiting')
    await at.confirm(alice, open.id, number)
    expect(at.pairings.progress(ticket).state).toBe('confirmed')
  })

  it('shows “refused” to the joining device once cancelled, and can no longer be confirmed or used', async () => {
    const { ticket } = at.claim(secret, key)
    expect(await codeOf(() => at.pairings.cancel(bob, open.id))).toBe('not-found')
    at.pairings.cancel(alice, open.id)
    expect(at.pairings.progress(ticket).state).toBe('refused')
    expect(await codeOf(() => at.confirm(alice, open.id, numberOf(claimOf(key))))).toBe('not-found')
    expect(await codeOf(() => at.claim(secret, newKey()))).toBe('pairing-invalid')
  })

  it('expires after a time limit, which restarts when a device asks to join and again when the user confirms', async () => {
    at.clock.advance(pairingLifetime - 1)
    const { ticket } = at.claim(secret, key)
    at.clock.advance(pairingLifetime - 1)
    await at.confirm(alice, open.id, numberOf(claimOf(key)))
    at.clock.advance(pairingLifetime - 1)
    expect(at.pairings.progress(ticket).state).toBe('confirmed')
    at.clock.advance(1)
    expect(await codeOf(() => at.pairings.progress(ticket))).toBe('pairing-invalid')

    const late = at.pairings.create(alice)
    at.clock.advance(pairingLifetime)
    expect(await codeOf(() => at.claim(late.secret, newKey()))).toBe('pairing-invalid')
    expect(await codeOf(() => at.claim(late.code, newKey()))).toBe('pairing-invalid')
    const slow = at.pairings.create(alice)
    const waiting = newKey()
    at.claim(slow.secret, waiting)
    at.clock.advance(pairingLifetime)
    expect(await codeOf(() => at.confirm(alice, slow.id, numberOf(claimOf(waiting))))).toBe('not-found')
    expect(at.granted).toHaveLength(1)
  })

  it('rejects its correct short code after too many wrong guesses, but still accepts its link', async () => {
    for (let n = 1; n < MAX_WRONG_CODES; n++) expect(await codeOf(() => at.claim('aaaaaaaa', newKey()))).toBe('pairing-invalid')
    expect(at.pairings.list(alice)[0]?.code).toBe(code)
    expect(await codeOf(() => at.claim('bbbbbbbb', newKey()))).toBe('pairing-invalid')
    expect(at.pairings.list(alice)[0]).toMatchObject({ code: undefined, secret })
    expect(await codeOf(() => at.claim(code, key))).toBe('pairing-invalid')
    expect(at.claim(secret, key).account).toBe(alice)
    const next = at.pairings.create(bob)
    expect(at.claim(next.code, newKey()).account).toBe(bob)
  })

  it('counts toward a limit of eight open invitations per account, so creating 20 leaves only eight', () => {
    const theirs = at.pairings.create(bob)
    for (let n = 0; n < 20; n++) at.pairings.create(alice)
    expect(at.pairings.list(alice)).toHaveLength(8)
    expect(at.pairings.list(bob)).toEqual([theirs])
  })
})

describe('a pairing code', () => {
  it('is parsed regardless of letter case, spaces, dashes and look-alike digits, and rejected when malformed', async () => {
    const bytes = fc.stringMatching(/^[a-z2-7]{8}$/)
    const between = fc.constantFrom('', ' ', '-', ' – ', '\t')
    await fc.assert(
      fc.property(bytes, between, between, (right, before, middle) => {
        const written = `${before}${right.slice(0, 4)}${middle}${right.slice(4)}`
        expect(readCode(written)).toBe(right)
        expect(readCode(written.toUpperCase())).toBe(right)
        expect(readCode(showCode(right).replaceAll('O', '0').replaceAll('I', '1').replaceAll('B', '8'))).toBe(right)
      }),
    )
    for (const wrong of ['', 'abcd', 'abcd-efgh-i', 'äbcd-efgh', 'abcd-efg9']) expect(readCode(wrong)).toBeUndefined()
    expect(code).toMatch(pairingCode)
  })
})

describe('a device’s verification number', () => {
  it('has twelve digits, and changes when the device’s encryption key changes', () => {
    const { device, encryption } = claimOf(key)
    expect(fingerprintOf(device, encryption)).toMatch(/^\d{4} \d{4} \d{4}$/)
    expect(fingerprintOf(device, `${'A'.repeat(42)}E`)).not.toBe(fingerprintOf(device, encryption))
    expect(fingerprintOf('did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK', 'A'.repeat(43))).toMatchInlineSnapshot(
      `"6473 7048 0217"`,
    )
  })
})

describe('a pairing for a home server', () => {
  function setUpServer(restore = false) {
    const world = setUp()
    const { secret = '', code, id } = world.pairings.create(alice, 'nas.local:4747', restore)
    function join(key: KeyObject) {
      const claim = { ...claimOf(key), kind: 'server' } as const
      return world.pairings.claim(secret, claim, signFor('pairing', claimBytes(secret, claim), key))
    }
    return { ...world, secret, code, id, join }
  }
  const invalid = expect.objectContaining({ code: 'pairing-invalid' })

  it('lasts a day, whatever else is paired', () => {
    const { pairings, clock, join } = setUpServer()
    const { ticket } = join(newKey())
    for (let count = 0; count < 20; count++) pairings.create(alice)
    clock.advance(DAY - 1)
    expect(pairings.progress(ticket).state).toBe('waiting')
    clock.advance(1)
    expect(() => pairings.progress(ticket)).toThrow(invalid)
  })

  it('stays with the first key, although that server stops waiting', () => {
    const { pairings, join } = setUpServer()
    const key = newKey()
    const { ticket } = join(key)
    pairings.withdraw(ticket)
    expect(() => join(newKey())).toThrow(invalid)
    expect(join(key).ticket).toBe(ticket)
  })

  it('takes neither a short code nor a phone', () => {
    const { claim, secret, code } = setUpServer()
    expect(code).toBeUndefined()
    expect(() => claim(secret, newKey())).toThrow(invalid)
  })

  it('gives the key of the backups only to the approved device, until that device has joined', async () => {
    const { pairings, secret, id, join } = setUpServer(true)
    const stored: unknown[] = []
    pairings.onChange((_, entry) => stored.push(entry))
    const [key, backupKey] = [newKey(), new Uint8Array(32).fill(7)]
    const { ticket } = join(key)
    const ask = (signer: KeyObject, signed = 'its key') =>
      pairings.backupKey(ticket, 'its key', signFor('pairing', backupKeyBytes(ticket, signed), signer))
    const forged = expect.objectContaining({ code: 'event-signature' })
    expect(() => ask(key)).toThrow(invalid)
    await pairings.confirm(alice, id, numberOf(claimOf(key)), async () => ({ grant: 'signed' }), backupKey)
    expect(() => ask(newKey())).toThrow(forged)
    expect(() => ask(key, 'another key')).toThrow(forged)
    expect(ask(key)).toBe(backupKey)
    expect(JSON.stringify(stored)).not.toContain(JSON.stringify(backupKey))
    pairings.forgetBackupKey(alice, secret)
    expect(() => ask(key)).toThrow(invalid)
  })

  it.each([
    ['a restore without', true, undefined],
    ['another pairing with', false, new Uint8Array(32)],
  ])('refuses to confirm %s the key of the backups', async (_, restore, backupKey) => {
    const { pairings, id, join } = setUpServer(restore)
    const key = newKey()
    join(key)
    const confirming = pairings.confirm(alice, id, numberOf(claimOf(key)), async () => ({ grant: 'signed' }), backupKey)
    await expect(confirming).rejects.toMatchObject({ code: 'bad-request' })
  })

  it('ends with the next one', () => {
    const { pairings, join } = setUpServer()
    pairings.create(alice, 'nas.local:4747')
    expect(() => join(newKey())).toThrow(invalid)
  })
})
