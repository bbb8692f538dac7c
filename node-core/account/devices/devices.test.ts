import { decode } from '@ipld/dag-cbor'
import { beforeEach, describe, expect, it } from 'vitest'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { createScheduler } from '../../base/scheduler.ts'
import { devices } from '../../contract/api/devices.ts'
import { isVivimError } from '../../contract/errors.ts'
import { type Grant, grantSchema } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import type { Input, Output } from '../../contract/method.ts'
import { didOf, privateKeyOf } from '../../crypto/ed25519.ts'
import { signGrant, verifyGrant } from '../../crypto/grants.ts'
import { createDispatch } from '../../dispatch/dispatch.ts'
import { rootKeyOf } from '../identity/accounts.ts'
import { createDeviceAuthorization } from './authorization.ts'
import { createGrants } from './grants.ts'
import { deviceHandlers } from './handlers.ts'

type Methods = typeof devices
const newDevice = (n: number): Did => didOf(privateKeyOf(new Uint8Array(32).fill(n)))
const phone = newDevice(7)
const encryption = 'A'.repeat(43)
const asked = {
  device: phone,
  name: 'Phone',
  kind: 'phone' as const,
  capabilities: ['read' as const, 'write' as const],
  encryption,
}

async function setUp(store: TestStore) {
  const gone: Did[] = []
  let changes = 0
  const timers = new Map<() => void, number>()
  const cold = { root: false }
  const { account, reader, clock } = store
  const keysOf = () => store.keys
  const authorization = createDeviceAuthorization({
    reader,
    keysOf,
    clock,
    scheduler: createScheduler({
      clock,
      after: (milliseconds, run) => {
        timers.set(run, milliseconds)
        return () => timers.delete(run)
      },
      failed: () => (error) => expect(error).toBeUndefined(),
    }),
    onGone: async (_, device) => void gone.push(device),
    onChange: async () => void changes++,
    onError: (error) => {
      throw error
    },
  })
  await authorization.refresh(account)
  const seen = new Map<Did, number>()
  const beforeAppend: (() => Promise<unknown>)[] = []
  const parts = {
    reader,
    keysOf,
    clock,
    authorization,
    accountOf: () => account,
    async append(...call: Parameters<typeof store.writer.append>) {
      await beforeAppend.shift()?.()
      return await store.writer.append(...call)
    },
    signedIn: () => seen,
  }
  const dispatch = createDispatch(
    devices,
    deviceHandlers({
      ...parts,
      rootOf: async (one) => (cold.root ? undefined : rootKeyOf(store, one)),
    }),
    { checkOutputs: true },
  )
  const { signal } = new AbortController()
  const grants = createGrants(parts)
  return {
    ...store,
    authorize: (who: Parameters<typeof grants.authorize>[1]) => grants.authorize(account.did, who),
    authorization,
    gone,
    timers,
    cold,
    beforeAppend,
    seen,
    changes: () => changes,
    call: async <Name extends keyof Methods & string>(name: Name, input: Input<Methods[Name]>) =>
      (await dispatch.call(name, input, { kind: 'local', account: account.did }, { signal })) as Output<Methods[Name]>,
    code: async (name: keyof Methods & string, input: object) => {
      try {
        await dispatch.call(name, input, { kind: 'local', account: account.did }, { signal })
      } catch (error) {
        if (isVivimError(error)) return error.code
        throw error
      }
      return undefined
    },
    may: (device: Did) => authorization.capabilitiesOf(account.did, device),
    /** The first events of a device's chain, as if they had come here. */
    begins: (seed: number, grant: Grant) =>
      store.writer.append(
        account.id,
        [
          { type: 'device.granted', parts: [grant] },
          { type: 'library.tagged', parts: [{ target: { conversation: new Uint8Array(16) }, tag: 'x', on: true }] },
        ],
        { did: newDevice(seed), key: privateKeyOf(new Uint8Array(32).fill(seed)) },
      ),
  }
}
let at: Awaited<ReturnType<typeof setUp>>
beforeEach(async () => {
  at = await setUp(await testStore())
})
const states = async () => (await at.call('devices.list', {})).items.map(({ did, name, state }) => [did, name, state])

describe('an account’s devices', () => {
  it('are listed as only the current device when the account is new', async () => {
    const { items } = await at.call('devices.list', {})
    expect(items).toMatchObject([{ did: at.account.device, state: 'active', current: true, granter: at.account.did }])
    expect(at.may(at.account.device)).toEqual(['read', 'write', 'share'])
  })

  it('get read and write access and a validly signed certificate when the current device authorizes them', async () => {
    const { device, grant } = await at.call('devices.grant', asked)
    expect(device).toMatchObject({ did: phone, name: 'Phone', state: 'invited', granter: at.account.device, lastSeen: null })
    const signed = grantSchema.parse(decode(Buffer.from(grant, 'base64url')))
    expect(verifyGrant(signed)).toBe(true)
    expect(at.may(phone)).toEqual(['read', 'write'])
    at.seen.set(phone, 5)
    expect((await at.call('devices.list', {})).items[1]).toMatchObject({ lastSeen: 5 })
    expect(await at.code('devices.grant', asked)).toBe('already-there')
    expect(await at.code('devices.grant', { ...asked, device: at.account.did })).toBe('already-there')
  })

  it('get their existing certificate when authorized again, but an error if revoked or asking for more permissions', async () => {
    const first = await at.authorize(asked)
    expect(await at.authorize({ ...asked, name: 'Another', capabilities: ['read'] })).toEqual(first)
    expect((await at.call('devices.list', {})).items).toHaveLength(2)
    await expect(at.authorize({ ...asked, encryption: 'B'.repeat(43) })).rejects.toMatchObject({ code: 'already-there' })
    // Asking for more capabilities is an error, not silently ignored.
    const full = { ...asked, capabilities: ['read' as const, 'write' as const, 'publish' as const, 'grant' as const] }
    await expect(at.authorize(full)).rejects.toMatchObject({ code: 'conflict' })
    expect((await at.call('devices.list', {})).items[1]?.capabilities).toEqual(['read', 'write'])
    const node = { ...full, device: newDevice(9), kind: 'server' as const }
    const whole = await at.authorize(node)
    expect(whole.device.capabilities).toEqual(full.capabilities)
    // Asking for fewer does not reduce the grant.
    expect(await at.authorize({ ...node, capabilities: ['read'] })).toEqual(whole)
    await at.call('devices.revoke', { device: phone })
    await expect(at.authorize(asked)).rejects.toMatchObject({ code: 'event-revoked' })
  })

  it('get read-only API access when they are authorized to read, publish and add devices, but not to write', async () => {
    await at.call('devices.grant', { ...asked, capabilities: ['grant', 'publish', 'read'] })
    expect(at.may(phone)).toEqual(['read'])
  })

  it('keep the events that arrive while they are being revoked', async () => {
    const { grant } = await at.call('devices.grant', asked)
    at.beforeAppend.push(() => at.begins(7, grantSchema.parse(decode(Buffer.from(grant, 'base64url')))))
    await at.call('devices.revoke', { device: phone })
    expect(await at.reader.get('SELECT cut FROM device WHERE did = ?', [phone])).toEqual({ cut: 2 })
  })

  it('lose access and are disconnected when revoked, and cannot be authorized again', async () => {
    const { grant } = await at.call('devices.grant', asked)
    await at.begins(7, grantSchema.parse(decode(Buffer.from(grant, 'base64url'))))
    expect((await states())[1]).toEqual([phone, 'Phone', 'active'])
    await at.call('devices.revoke', { device: phone })
    expect(at.may(phone)).toBeUndefined()
    expect(at.gone).toContain(phone)
    expect(await states()).toEqual([
      [at.account.device, 'test', 'active'],
      [phone, 'Phone', 'revoked'],
    ])
    const row = await at.reader.get('SELECT cut FROM device WHERE did = ?', [phone])
    expect(row).toEqual({ cut: 2 })
    const events = (await at.events()).length
    expect(await at.call('devices.revoke', { device: phone })).toEqual({})
    expect((await at.events()).length).toBe(events)
    expect(await at.code('devices.grant', asked)).toBe('already-there')
    expect(await at.code('devices.revoke', { device: newDevice(9) })).toBe('not-found')
    expect(await at.code('devices.revoke', { device: at.account.device })).toBe('conflict')
  })

  it('that were authorized by the account’s root key can be revoked only while that key is available', async () => {
    const root = await rootKeyOf(at, at.account)
    if (!root) throw new Error('no root')
    const { did: issuer, key } = root
    const elder = newDevice(8)
    const grant = signGrant(
      {
        account: issuer,
        device: elder,
        name: 'Lost laptop',
        kind: 'desktop',
        capabilities: ['read'],
        notBefore: 0,
        expires: null,
        encryption: new Uint8Array(32),
        issuer,
      },
      key,
    )
    await at.writer.append(at.account.id, [{ type: 'device.granted', parts: [grant] }], root)
    await at.authorization.refresh(at.account)
    expect(at.may(elder)).toEqual(['read'])
    at.cold.root = true
    expect(await at.code('devices.revoke', { device: elder })).toBe('keys-missing')
    at.cold.root = false
    await at.call('devices.revoke', { device: elder })
    expect(at.may(elder)).toBeUndefined()
    expect((await states())[1]).toEqual([elder, 'Lost laptop', 'revoked'])
  })

  it('are listed under the latest name after being renamed twice', async () => {
    await at.call('devices.grant', asked)
    await at.call('devices.rename', { device: phone, name: 'First' })
    await at.call('devices.rename', { device: phone, name: 'Second' })
    expect((await states())[1]).toEqual([phone, 'Second', 'invited'])
    expect(await at.code('devices.rename', { device: newDevice(9), name: 'x' })).toBe('not-found')
  })

  it('lose access and are listed as expired when their authorization reaches its expiry time', async () => {
    await at.call('devices.grant', { ...asked, expires: at.clock.now() + 1000 })
    expect(at.may(phone)).toEqual(['read', 'write'])
    const [[run, wait] = []] = [...at.timers]
    expect(wait).toBe(1000)
    at.clock.advance(1000)
    expect(at.may(phone)).toBeUndefined()
    expect((await states())[1]).toEqual([phone, 'Phone', 'expired'])
    at.gone.length = 0
    run?.()
    await expect.poll(() => at.gone).toEqual([phone])
  })

  it('trigger a change notification when a device is authorized, but not when a conversation is imported', async () => {
    expect(at.changes()).toBe(0)
    await at.import([{ source: 'chatgpt', key: 'a', title: 'A', messages: [] }])
    await at.authorization.refresh(at.account)
    expect(at.changes()).toBe(0)
    await at.call('devices.grant', asked)
    expect(at.changes()).toBe(1)
  })
})
