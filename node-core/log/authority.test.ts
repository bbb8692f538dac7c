import type { KeyObject } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { codeOfSync } from '../../tests/kit/error-code.ts'
import { keyOf, type Made, signedHistory, take, takeAll } from '../../tests/kit/sync/devices.ts'
import type { ErrorCode } from '../contract/errors.ts'
import { didOf } from '../crypto/ed25519.ts'
import { cutoffOf, isEventValid, rootsOf } from './authority.ts'
import type { Chains } from './chain.ts'
import { signEnvelope } from './encoding/envelope.ts'

const [laptop, phone, tablet, thief] = [keyOf(2), keyOf(3), keyOf(4), keyOf(5)]
const placeOf = ({ signed: { envelope, id } }: Made) => ({ device: envelope.device, seq: envelope.seq, id })
const accepted = ({ authority }: Chains, events: readonly Made[]) =>
  events.map((event) => isEventValid(authority, placeOf(event)))
/** The root granted the laptop, the laptop the phone. */
function started() {
  const history = signedHistory()
  history.genesis()
  history.grant(history.root, laptop)
  history.grant(laptop, phone)
  const chains = () => takeAll(history.owner, history.made).chains
  return { ...history, chains }
}

describe('device authorizations (grants)', () => {
  it('can be issued by a device that another device authorized', () => {
    const history = started()
    history.grant(phone, tablet, { capabilities: ['read'] })
    const { chains, left } = takeAll(history.owner, history.made)
    expect(left).toEqual([])
    expect(chains.heads.get(didOf(tablet))?.grant?.issuer).toBe(didOf(phone))
    expect(cutoffOf(chains.authority, didOf(tablet))).toBeUndefined()
  })

  it.each<[string, Parameters<ReturnType<typeof started>['grantOf']>[2]]>([
    ['with more capabilities than the issuer has', { capabilities: ['read', 'share'] }],
    ['for longer than the issuer’s own grant', { expires: null }],
    ['in another device’s name', { issuer: didOf(laptop) }],
    ['for another account', { account: didOf(thief) }],
    ['to the root', { device: didOf(keyOf(1)) }],
    ['to the issuer itself', { device: didOf(phone) }],
  ])('are rejected with “event-not-granted” when issued %s', (_, fields) => {
    const history = signedHistory()
    history.genesis()
    history.grant(history.root, laptop)
    history.grant(laptop, phone, { capabilities: ['read', 'write', 'grant'], expires: 50_000 })
    const chains = takeAll(history.owner, history.made).chains
    const sound = { capabilities: ['read' as const], expires: 40_000 }
    const wrong = history.grantOf(phone, tablet, { ...sound, ...fields })
    const output = history.sign(phone, 'device.granted', wrong)
    expect(codeOfSync(() => take(chains, output, false))).toBe('event-not-granted')
    const other = signedHistory()
    other.genesis()
    other.grant(other.root, laptop)
    other.grant(laptop, phone, { capabilities: ['read', 'write', 'grant'], expires: 50_000 })
    const right = other.sign(phone, 'device.granted', other.grantOf(phone, tablet, sound))
    expect(codeOfSync(() => take(takeAll(other.owner, other.made.slice(0, -1)).chains, right, false))).toBe('none')
  })

  it('are rejected when the issuing device has only read and write rights', () => {
    const history = started()
    history.grant(phone, tablet, { capabilities: ['read', 'write'] })
    const chains = history.chains()
    const [output, first] = history.grant(tablet, thief, { capabilities: ['read'] })
    expect(codeOfSync(() => output && take(chains, output, false))).toBe('event-not-granted')
    expect(codeOfSync(() => first && take(chains, first, false))).toBe('event-missing-cause')
    const renamed = history.sign(keyOf(9), 'device.renamed', { device: didOf(phone), name: 'mine' })
    expect(codeOfSync(() => take(chains, renamed, false))).toBe('event-not-granted')
  })

  it('are rejected with “event-schema” when the payload of a grant or of a revocation is malformed', () => {
    const history = started()
    const chains = history.chains()
    expect(codeOfSync(() => take(chains, history.sign(laptop, 'device.granted', { device: 1 }), false))).toBe('event-schema')
    const again = started()
    const wrong = again.sign(laptop, 'device.revoked', { device: didOf(phone), seq: 0, id: new Uint8Array(32) })
    expect(codeOfSync(() => take(started().chains(), wrong, false))).toBe('event-schema')
  })
})

describe('an event about keys or devices', () => {
  type History = ReturnType<typeof started>
  /** The same event with a second part, which no rule would read. */
  function withSecondPart({ signed: { envelope }, first }: Made, key: KeyObject): Made {
    return { signed: signEnvelope({ ...envelope, chunks: [...envelope.chunks, new Uint8Array(32)] }, key), first }
  }
  const succession = (history: History) => history.succeed(1, history.root, thief, history.made[0] as Made, [])
  const cut = { seq: 0, id: null }

  it.each<[string, ErrorCode, (history: History) => Made]>([
    ['a second genesis', 'event-not-granted', ({ sign }) => sign(laptop, 'account.created', {})],
    ['a succession within a chain', 'event-not-granted', ({ sign }) => sign(laptop, 'account.succeeded', {})],
    ['a succession with two parts', 'event-schema', (history) => withSecondPart(succession(history), thief)],
    ['a first grant with two parts', 'event-schema', ({ grant, root }) => withSecondPart(grant(root, thief)[0] as Made, thief)],
    ['a revocation with two parts', 'event-schema', ({ revoke }) => withSecondPart(revoke(laptop, phone, cut), laptop)],
    ['a malformed fork report', 'event-schema', ({ sign }) => sign(laptop, 'device.forked', { device: didOf(phone) })],
  ])('is rejected when it is %s', (_, code, make) => {
    const history = started()
    const chains = history.chains()
    expect(codeOfSync(() => take(chains, make(history)))).toBe(code)
  })
})

describe('a device revocation', () => {
  it('invalidates the device’s events past a cutoff sequence number, whether they arrive before or after the revocation', () => {
    const history = started()
    const kept = history.write(phone)
    const cut = history.headOf(phone)
    const late = history.write(phone)
    const revoked = history.revoke(laptop, phone, cut)
    const later = history.write(phone)
    const chains = takeAll(history.owner, history.made.slice(0, -1)).chains
    expect(accepted(chains, [kept, late, revoked])).toEqual([true, false, true])
    expect(codeOfSync(() => take(chains, later, false))).toBe('event-revoked')
    expect(codeOfSync(() => take(chains, later))).toBe('none')
    const without = takeAll(
      history.owner,
      history.made.filter((one) => one !== late && one !== later),
    ).chains
    expect(codeOfSync(() => take(without, late, false))).toBe('event-revoked')
    expect(cutoffOf(without.authority, didOf(phone))).toEqual(cutoffOf(chains.authority, didOf(phone)))
  })

  it('makes the revoked device’s next event fail with event-revoked, even if earlier events were just accepted', () => {
    const history = started()
    const chains = history.chains()
    take(chains, history.write(phone), false)
    const cut = history.headOf(phone)
    expect(cutoffOf(chains.authority, didOf(phone))).toBeUndefined()
    take(chains, history.revoke(laptop, phone, cut), false)
    expect(codeOfSync(() => take(chains, history.write(phone), false))).toBe('event-revoked')
  })

  it('uses the earliest of the cutoff sequence numbers when the same device is revoked several times', () => {
    const history = started()
    history.write(phone)
    const low = history.headOf(phone)
    history.write(phone)
    history.revoke(laptop, phone, history.headOf(phone))
    history.revoke(history.root, phone, low)
    history.revoke(laptop, phone, { seq: 9, id: new Uint8Array(32) })
    expect(cutoffOf(history.chains().authority, didOf(phone))).toEqual(low)
  })

  it('is ignored when a device revokes itself, the device that authorized it, a sibling device or the account’s root key', () => {
    const history = started()
    history.grant(laptop, tablet)
    history.revoke(phone, laptop, { seq: 0, id: null })
    history.revoke(phone, tablet, { seq: 0, id: null })
    history.revoke(phone, phone, { seq: 0, id: null })
    history.revoke(phone, history.root, { seq: 0, id: null })
    const { authority } = history.chains()
    for (const key of [history.root, laptop, phone, tablet]) expect(cutoffOf(authority, didOf(key))).toBeUndefined()
  })

  it('also invalidates devices that the revoked device authorized after its last valid event, but not earlier ones', () => {
    const history = started()
    const [before] = history.grant(phone, tablet)
    const cut = history.headOf(phone)
    const [, after] = history.grant(phone, thief)
    history.revoke(laptop, phone, cut)
    const chains = history.chains()
    expect(before && after && accepted(chains, [before, after])).toEqual([true, false])
    expect(cutoffOf(chains.authority, didOf(tablet))).toBeUndefined()
    expect(cutoffOf(chains.authority, didOf(thief))).toEqual({ seq: 0, id: null })
    // A revoked device cannot revoke others.
    history.grant(thief, keyOf(6))
    history.revoke(thief, keyOf(6), { seq: 0, id: null })
    history.revoke(phone, tablet, { seq: 0, id: null })
    expect(cutoffOf(history.chains().authority, didOf(tablet))).toBeUndefined()
  })

  it('is rejected when the revoking device lacks the right to authorize devices', () => {
    const history = signedHistory()
    history.genesis()
    history.grant(history.root, laptop, { capabilities: ['read', 'write'] })
    const chains = takeAll(history.owner, history.made).chains
    expect(codeOfSync(() => take(chains, history.revoke(laptop, phone, { seq: 0, id: null }), false))).toBe('event-not-granted')
  })
})

describe('replacing an account’s root key', () => {
  it('invalidates the old root key’s later events, while the devices listed in the replacement stay authorized', () => {
    const history = started()
    const [genesis] = history.made
    if (!genesis) throw new Error('genesis')
    const newRoot = keyOf(100)
    history.grant(history.root, thief)
    const revoked = history.revoke(history.root, laptop, { seq: 0, id: null })
    history.succeed(1, history.root, newRoot, genesis, [laptop])
    history.sign(newRoot, 'device.granted', history.grantOf(newRoot, tablet))
    history.sign(tablet, 'device.granted', history.grantOf(newRoot, tablet))
    const { chains, left } = takeAll(history.owner, history.made)
    expect(left).toEqual([])
    expect(rootsOf(chains.authority).map(({ did }) => did)).toEqual([history.owner, didOf(newRoot)])
    expect(accepted(chains, [genesis, revoked])).toEqual([true, false])
    const cuts = [laptop, phone, tablet].map((key) => cutoffOf(chains.authority, didOf(key)))
    expect(cuts).toEqual([undefined, undefined, undefined])
    expect(cutoffOf(chains.authority, didOf(thief))).toEqual({ seq: 0, id: null })
    history.revoke(newRoot, laptop, { seq: 0, id: null })
    expect(cutoffOf(history.chains().authority, didOf(laptop))).toEqual({ seq: 0, id: null })
    expect(cutoffOf(history.chains().authority, didOf(phone))).toEqual({ seq: 0, id: null })
  })

  it('results in the same history of root keys whichever of two competing replacements arrives first', () => {
    const history = started()
    const [genesis] = history.made
    if (!genesis) throw new Error('genesis')
    const second = history.succeed(1, history.root, keyOf(100), genesis, [laptop])
    history.succeed(1, history.root, keyOf(101), genesis, [])
    history.succeed(2, keyOf(100), keyOf(102), second, [])
    const forth = takeAll(history.owner, history.made)
    const [head, ...rest] = history.made
    const back = takeAll(history.owner, head ? [head, ...rest.reverse()] : [])
    expect([forth.left, back.left]).toEqual([[], []])
    expect(rootsOf(back.chains.authority)).toEqual(rootsOf(forth.chains.authority))
  })

  it('is rejected unless the replacement is signed by the key designated in advance as the successor', () => {
    const history = started()
    const [genesis] = history.made
    if (!genesis) throw new Error('genesis')
    const chains = history.chains()
    for (const wrong of [
      history.succeed(2, history.root, keyOf(100), genesis, []),
      history.succeed(1, history.root, keyOf(101), genesis, [], { root: didOf(keyOf(102)) }),
      history.succeed(1, history.root, keyOf(103), genesis, [], { account: didOf(laptop) }),
    ])
      expect(codeOfSync(() => take(chains, wrong, false))).toBe('event-not-granted')
    const forged = history.succeed(1, history.root, keyOf(104), genesis, [])
    const changed = { ...forged, first: { ...(forged.first as object), devices: [didOf(thief)] } }
    expect(codeOfSync(() => take(chains, changed, false))).toBe('event-not-granted')
    expect(codeOfSync(() => take(chains, forged, false))).toBe('none')
  })
})

it('treats the same events as valid whatever the order in which grants, revocations and key replacements arrive', async () => {
  const step = fc.record({
    what: fc.constantFrom('grant', 'write', 'revoke', 'succeed'),
    by: fc.nat(9),
    on: fc.nat(9),
    cut: fc.nat(5),
  })
  await fc.assert(
    fc.property(
      fc.array(step, { minLength: 5, maxLength: 40 }),
      fc.array(fc.nat(), { minLength: 60, maxLength: 60 }),
      (steps, mix) => {
        const history = signedHistory()
        const genesis = history.genesis()
        const keys = [history.root]
        const ids = new Map<string, Uint8Array>([[`${history.owner}/1`, genesis.signed.id]])
        let roots = 0
        for (const { what, by, on, cut } of steps) {
          const signer = keys[by % keys.length] ?? history.root
          const target = keys[on % keys.length] ?? history.root
          if (what === 'grant' && keys.length < 10) {
            const device = keyOf(10 + keys.length)
            history.grant(signer, device)
            keys.push(device)
          } else if (what === 'write' && signer !== history.root) history.write(signer)
          else if (what === 'revoke') {
            const id = ids.get(`${didOf(target)}/${cut}`) ?? null
            history.revoke(signer, target, id ? { seq: cut, id } : { seq: 0, id: null })
          } else if (what === 'succeed' && roots < 3) {
            roots++
            history.succeed(1, history.root, keyOf(100 + roots), genesis, keys.slice(1, 1 + (on % 4)))
          }
          for (const { signed } of history.made) ids.set(`${signed.envelope.device}/${signed.envelope.seq}`, signed.id)
        }
        const forth = takeAll(history.owner, history.made)
        const order = history.made.map((event, n) => ({ event, key: mix[n % mix.length] ?? 0 })).sort((a, b) => a.key - b.key)
        const mixed = takeAll(
          history.owner,
          order.map(({ event }) => event),
        )
        expect(new Set(mixed.left)).toEqual(new Set(forth.left))
        expect(accepted(mixed.chains, history.made)).toEqual(accepted(forth.chains, history.made))
      },
    ),
    { numRuns: 60 },
  )
})
