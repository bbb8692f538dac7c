/** The root key kept cold, and replaced after somebody stole it. */
import { beforeEach, describe, expect, it } from 'vitest'
import { eventsOf } from '../../../tests/kit/store/replica.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { type MadeEvent, otherDevice } from '../../../tests/kit/sync/other-device.ts'
import { devices } from '../../contract/api/devices.ts'
import { roots } from '../../contract/api/roots.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { newPhrase } from '../../crypto/phrase.ts'
import { createDispatch } from '../../dispatch/dispatch.ts'
import { chunkOf, encodeValue } from '../../log/encoding/chunk.ts'
import { digestOf } from '../../log/encoding/cid.ts'
import { signEnvelope } from '../../log/encoding/envelope.ts'
import { phraseOf, rootKeyOf } from '../identity/accounts.ts'
import { recoverAccount } from '../identity/recover-account.ts'
import { deviceHandlers } from './handlers.ts'
import { rootHandlers } from './root-handlers.ts'

const { signal } = new AbortController()
const tag = (name: string) => ({ target: { conversation: new Uint8Array(16) }, tag: name, on: true })
const everything = ['read', 'write', 'share', 'publish', 'grant'] as const

/** A store with the methods that are about its devices. */
function withMethods(store: TestStore) {
  const { account, reader, clock } = store
  const keysOf = () => store.keys
  const authorization = { refresh: async () => {} }
  const dispatch = createDispatch(
    { ...roots, ...devices },
    {
      ...rootHandlers({
        accountDeps: store.accountDeps,
        keysOf,
        accountOf: () => account,
        authorization,
        renew: async () => {},
        replaceGranter: async () => {},
      }),
      ...deviceHandlers({
        reader,
        keysOf,
        clock,
        authorization,
        accountOf: () => account,
        append: store.writer.append,
        rootOf: (one) => rootKeyOf(store, one),
        signedIn: () => new Map(),
      }),
    },
    { checkOutputs: true },
  )
  const call = (name: keyof typeof roots | keyof typeof devices, input: object) =>
    dispatch.call(name, input, { kind: 'local', account: account.did }, { signal })
  return {
    call,
    code: async (name: keyof typeof roots | keyof typeof devices, input: object) => {
      try {
        await call(name, input)
      } catch (error) {
        if (isVivimError(error)) return error.code
        throw error
      }
      return undefined
    },
    async states(): Promise<Record<string, string>> {
      const { items } = (await call('devices.list', {})) as { items: { did: string; state: string }[] }
      return Object.fromEntries(items.map(({ did, state }) => [did, state]))
    },
    cuts: async () =>
      Object.fromEntries(
        (await reader.all<{ did: string; cut: number | null }>('SELECT did, cut FROM device')).map(({ did, cut }) => [did, cut]),
      ),
  }
}
let store: TestStore
let at: ReturnType<typeof withMethods>
let phrase: string
beforeEach(async () => {
  store = await testStore()
  at = withMethods(store)
  phrase = await phraseOf({ keychain: store.keychain }, store.account.device)
})
const takes = async (events: readonly MadeEvent[], by: 'any' | 'none' = 'any') =>
  (await store.writer.accept(store.account.id, events, by)).map(({ code }) => code)
const rootIsHere = async () => (await rootKeyOf(store, store.account)) !== undefined

describe('an account’s root key kept offline', () => {
  it('is removed from the keychain, so revoking a device that it authorized requires the recovery phrase', async () => {
    const phone = await otherDevice(store, 1)
    expect(await takes([phone.grant])).toEqual([undefined])
    const strangers = newPhrase(store.random)
    expect(await at.code('account.set-root', { cold: true, phrase: strangers })).toBe('phrase-mismatch')
    expect(await at.code('account.set-root', { cold: true, phrase: 'no words' })).toBe('phrase-invalid')
    expect(await rootIsHere()).toBe(true)
    await at.call('account.set-root', { cold: true, phrase })
    expect(await rootIsHere()).toBe(false)
    await expect(phraseOf({ keychain: store.keychain }, store.account.device)).rejects.toMatchObject({ code: 'phrase-confirmed' })

    expect(await at.code('devices.revoke', { device: phone.did })).toBe('keys-missing')
    expect(await at.code('account.revoke-device', { device: phone.did, phrase: strangers })).toBe('phrase-mismatch')
    expect(await at.code('account.revoke-device', { device: store.account.device, phrase })).toBe('conflict')
    expect(await at.code('account.revoke-device', { device: store.account.did, phrase })).toBe('not-found')
    await at.call('account.revoke-device', { device: phone.did, phrase })
    expect((await at.states())[phone.did]).toBe('revoked')

    await at.call('account.set-root', { cold: false, phrase })
    expect(await rootIsHere()).toBe(true)
  })
})

describe('replacing an account’s root key', () => {
  it('revokes a device that a thief authorized with the old root key, and reactivates the user’s own devices', async () => {
    const phone = await otherDevice(store, 1, [...everything])
    const sold = await otherDevice(store, 2)
    const thief = await otherDevice(store, 3, [...everything])
    const root = { did: store.account.did, key: phone.root }
    const lost = { device: sold.did, seq: 1, id: sold.grant.signed.id }
    expect(await takes([phone.grant, phone.make('library.tagged', [tag('mine')]), sold.grant])).toEqual(Array(3).fill(undefined))
    await at.call('devices.revoke', { device: sold.did })
    // The thief authorizes a device and revokes the user's own.
    expect(await takes([thief.grant, thief.make('library.tagged', [tag('of the thief')])])).toEqual([undefined, undefined])
    for (const device of [phone.did, store.account.device])
      await store.writer.append(store.account.id, [{ type: 'device.revoked', parts: [{ device, seq: 0, id: null }] }], root)
    expect(await at.states()).toMatchObject({ [phone.did]: 'revoked', [store.account.device]: 'revoked', [thief.did]: 'active' })
    await expect(
      store.writer.append(store.account.id, [{ type: 'library.tagged', parts: [tag('refused')] }]),
    ).rejects.toMatchObject({ code: 'event-revoked' })

    expect(await at.code('account.succeed', { phrase: newPhrase(store.random), keep: [] })).toBe('phrase-mismatch')
    expect(await at.code('account.succeed', { phrase, keep: [store.account.did] })).toBe('not-found')
    expect(await at.code('account.succeed', { phrase, keep: [phone.did], drop: [phone.did] })).toBe('bad-request')
    const done = (await at.call('account.succeed', { phrase, keep: [phone.did], drop: [thief.did] })) as {
      root: Did
      gone: Did[]
    }
    expect(done.gone).toEqual([thief.did])
    const after = { [phone.did]: 'active', [store.account.device]: 'active', [thief.did]: 'revoked', [sold.did]: 'revoked' }
    expect(await at.states()).toMatchObject(after)
    expect(await at.cuts()).toMatchObject({
      [phone.did]: null,
      [store.account.device]: null,
      [thief.did]: 0,
      [sold.did]: lost.seq,
    })
    expect((await rootKeyOf(store, store.account))?.did).toBe(done.root)
    await store.writer.append(store.account.id, [{ type: 'library.tagged', parts: [tag('again')] }])

    // Later events from the old root are refused, whether sent directly or relayed.
    const late = await lateEvents(root.key)
    expect(await takes(late)).toEqual(['event-revoked', 'event-missing-cause'])
    expect(await takes(late, 'none')).toEqual([undefined, undefined])
    expect(await at.states()).toMatchObject(after)
  })

  it.each([
    ['keeps the events of a forked device that the user does not name', false, null],
    ['discards the events of a forked device that the user drops', true, 0],
  ])('%s', async (_, isDropped, cut) => {
    const copied = await otherDevice(store, 1)
    const branches = ['one', 'another'].map((name) => copied.forge('library.tagged', [tag(name)]))
    expect(await takes([copied.grant, ...branches])).toEqual([undefined, undefined, 'event-fork'])
    const drop = isDropped ? [copied.did] : []
    expect(await at.call('account.succeed', { phrase, keep: [], drop })).toMatchObject({ gone: drop })
    expect((await at.cuts())[copied.did]).toBe(cut)
  })

  /** The old root revokes, and lets a further device in. */
  async function lateEvents(key: typeof store.account.deviceKey): Promise<MadeEvent[]> {
    const { did, device, id } = store.account
    const head = await store.reader.get<{ seq: number; head: Uint8Array; milliseconds: number }>(
      'SELECT seq, head, milliseconds FROM device WHERE account = ? AND did = ?',
      [id, did],
    )
    if (!head) throw new Error('no root')
    let prev = head.head
    return [1, 2].map((n) => {
      const chunk = chunkOf(encodeValue({ device, seq: 0, id: null }), store.random)
      const signed = signEnvelope(
        {
          owner: did,
          device: did,
          seq: head.seq + n,
          prev,
          deps: [],
          time: [head.milliseconds + n, 0],
          type: 'device.revoked',
          chunks: [digestOf(chunk)],
        },
        key,
      )
      prev = signed.id
      return { signed, envelope: signed.bytes, chunks: [chunk] }
    })
  }

  it('stops a second device from revoking devices with the old root key once that second device has synced', async () => {
    const second = await testStore({ replicaOf: store })
    const there = withMethods(second)
    const carried = async () => {
      const clock = Object.fromEntries(
        (await second.reader.all<{ did: string; seq: number }>('SELECT did, seq FROM device')).map(({ did, seq }) => [did, seq]),
      )
      const outcomes = await second.writer.accept(second.account.id, await eventsOf(store, clock), 'none')
      expect(outcomes.map(({ code }) => code)).toEqual(outcomes.map(() => undefined))
    }
    const back = await store.writer.accept(
      store.account.id,
      await eventsOf(second, Object.fromEntries(Object.entries(await at.cuts()).map(([did]) => [did, 1]))),
      'none',
    )
    expect(back.map(({ code }) => code)).toEqual([undefined])

    const first = (await at.call('account.succeed', { phrase, keep: [second.account.device] })) as { root: Did }
    await carried()
    expect(await there.states()).toEqual(await at.states())
    expect(Object.values(await there.states())).toEqual(['active', 'active'])
    // That node holds the old root key, which can no longer revoke devices.
    expect(await there.code('devices.revoke', { device: store.account.device })).toBe('keys-missing')
    await there.call('account.set-root', { cold: false, phrase })
    expect((await rootKeyOf(second, second.account))?.did).toBe(first.root)

    await at.call('account.set-root', { cold: true, phrase })
    const next = (await at.call('account.succeed', { phrase, keep: [] })) as { root: Did; gone: Did[] }
    expect(next.root).not.toBe(first.root)
    expect(next.gone).toEqual([second.account.device])
    // A root key that was offline stays offline.
    expect(await rootIsHere()).toBe(false)
    await carried()
    expect(await there.states()).toEqual(await at.states())
    await expect(
      second.writer.append(second.account.id, [{ type: 'library.tagged', parts: [tag('too late')] }]),
    ).rejects.toMatchObject({ code: 'event-revoked' })

    // The phrase makes it a device again, authorized by the current root.
    const again = await recoverAccount(second.accountDeps, phrase)
    expect((await rootKeyOf(second, again))?.did).toBe(next.root)
    expect((await withMethods({ ...second, account: again }).states())[again.device]).toBe('active')
  })

  it('leaves two devices with the same device list after both replace the key while disconnected and then sync', async () => {
    const second = await testStore({ replicaOf: store })
    const there = withMethods(second)
    const both = [store, second] as const
    const meet = async () => {
      for (const [from, to] of [both, both.toReversed()] as [TestStore, TestStore][])
        expect((await to.writer.accept(1, await eventsOf(from), 'none')).flatMap(({ code }) => code ?? [])).toEqual([])
      expect(await there.states()).toEqual(await at.states())
    }
    const others = await Promise.all([1, 2, 3, 4].map((n) => otherDevice(store, n)))
    const [one, two, three, four] = others.map(({ did }) => did) as [Did, Did, Did, Did]
    expect(await takes(others.map(({ grant }) => grant))).toEqual(others.map(() => undefined))
    await meet()
    await at.call('account.revoke-device', { device: one, phrase })
    await there.call('account.revoke-device', { device: two, phrase })
    await meet()
    await there.call('account.revoke-device', { device: three, phrase })
    await meet()
    expect(await at.states()).toMatchObject({ [one]: 'revoked', [two]: 'revoked', [three]: 'revoked', [four]: 'active' })

    const keep = [store.account.device, second.account.device, four]
    await at.call('account.succeed', { phrase, keep: keep.filter((did) => did !== store.account.device) })
    await there.call('account.succeed', { phrase, keep: keep.filter((did) => did !== second.account.device) })
    await meet()
    await at.call('account.revoke-device', { device: four, phrase })
    await meet()
    const { root } = (await there.call('account.succeed', { phrase, keep: [store.account.device] })) as { root: Did }
    await meet()
    expect((await rootKeyOf(second, second.account))?.did).toBe(root)
    const after = { [store.account.device]: 'active', [second.account.device]: 'active' }
    expect(await at.states()).toMatchObject({
      ...after,
      [one]: 'revoked',
      [two]: 'revoked',
      [three]: 'revoked',
      [four]: 'revoked',
    })
  })

  it('lets the user keep or discard a note written on a revoked device when that device rejoins with the recovery phrase', async () => {
    for (const vouches of [true, false]) {
      const second = await testStore({ replicaOf: store, seed: `revoked ${vouches}` })
      const { device } = second.account
      const { seq, head: id } = (await second.reader.get<{ seq: number; head: Uint8Array }>(
        'SELECT seq, head FROM device WHERE did = ?',
        [device],
      )) ?? { seq: 0, head: null }
      await second.call('notes.create', { text: 'written later' })
      const root = await rootKeyOf(store, store.account)
      if (!root) throw new Error('no root')
      await store.writer.append(store.account.id, [{ type: 'device.revoked', parts: [{ device, seq, id }] }], root)
      await second.writer.accept(second.account.id, await eventsOf(store), 'none')
      await second.rebuild()
      expect((await second.call('notes.list', {})).items).toEqual([])
      const asked: number[] = []
      await recoverAccount(second.accountDeps, phrase, async (changes) => asked.push(changes) > 0 && vouches)
      await second.rebuild()
      expect(asked).toEqual([1])
      expect((await second.call('notes.list', {})).items.map(({ text }) => text)).toEqual(vouches ? ['written later'] : [])
    }
  })

  it('hides a dropped device’s conversations until that device rejoins the account with the recovery phrase', async () => {
    const second = await testStore({ replicaOf: store })
    const talk = (key: string, text: string) => ({
      source: 'chatgpt' as const,
      key,
      title: key,
      messages: [{ id: 'm', parent: null, role: 'user' as const, parts: [{ type: 'text' as const, text }] }],
    })
    const once = await second.import([talk('twice', 'in both exports'), talk('once', 'in the first export')])
    await second.import([talk('twice', 'in both exports')])
    await second.call('notes.create', { target: second.idOf(talk('twice', '')), text: 'mine' })
    const titles = async () => (await second.call('conversations.list', {})).items.map(({ title }) => title).sort()

    await at.call('account.succeed', { phrase, keep: [] })
    await second.writer.accept(second.account.id, await eventsOf(store), 'none')
    await second.rebuild()
    expect(await titles()).toEqual([])

    await recoverAccount(second.accountDeps, phrase)
    await second.rebuild()
    expect(await titles()).toEqual(['once', 'twice'])
    expect((await second.call('notes.list', {})).items).toMatchObject([{ text: 'mine' }])
    // The second import still contains the first one's content.
    await second.undo(once.id)
    await second.rebuild()
    expect(await titles()).toEqual(['twice'])
    // The other node accepts every event.
    const outcomes = await store.writer.accept(store.account.id, await eventsOf(second), 'none')
    expect(outcomes.filter(({ code }) => code !== undefined)).toEqual([])
    await store.rebuild()
    expect((await store.call('conversations.list', {})).items.map(({ title }) => title)).toEqual(['twice'])
  })
})
