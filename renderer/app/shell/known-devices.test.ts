import { expect, it } from 'vitest'
import { shellMethods } from '../../../node-core/contract/desktop/shell.ts'
import type { Did } from '../../../node-core/contract/ids.ts'
import type { Device } from '../../queries/devices.ts'
import { unknownDevices, withKnown } from './known-devices.ts'

const didOf = (n: number) => `did:key:z6Mk${String(n).padStart(44, 'x')}` as Did
const device = (n: number, fields: Partial<Device> = {}): Device => ({
  did: didOf(n),
  name: `device ${n}`,
  kind: 'desktop',
  fingerprint: '',
  capabilities: ['read'],
  granted: 0,
  granter: didOf(0),
  forked: null,
  expires: null,
  state: 'active',
  lastSeen: null,
  lastSynced: null,
  current: false,
  ...fields,
})
const reported = (devices: readonly Device[], known: string, own?: Did) =>
  unknownDevices(devices, known, own).map(({ did }) => did)

it('includes a previously unseen device in the new-device alert, no matter when it was authorized', () => {
  const before = [device(1), device(2)]
  const known = withKnown('', [didOf(1), didOf(2)], before)
  expect(reported(before, known)).toEqual([])
  const times = [0, Date.UTC(2001, 0, 1), Date.UTC(2026, 0, 1), Number.MAX_SAFE_INTEGER]
  for (const granted of times) expect(reported([...before, device(3, { granted })], known)).toEqual([didOf(3)])
  expect(reported([device(1, { granted: 0 }), device(2, { state: 'invited', granted: 0 })], '')).toEqual([didOf(1), didOf(2)])
})

it('omits this device and revoked, expired or forked devices from the new-device alert', () => {
  const gone = [device(1, { state: 'revoked' }), device(2, { state: 'expired' }), device(3, { state: 'forked' })]
  expect(reported([...gone, device(4, { current: true }), device(5)], '', didOf(5))).toEqual([])
})

it('omits the devices of a restored backup from the new-device alert, but not one that was added later', () => {
  expect(reported([device(1), device(2, { kind: 'phone' }), device(3, { current: true }), device(4)], '')).toEqual([didOf(4)])
})

it('limits the list of already seen devices to 100, and drops devices from the list once they leave the account', () => {
  const known = withKnown('', [didOf(1), didOf(2)], [device(1), device(2)])
  const now = [device(2), device(3)]
  const later = withKnown(known, [didOf(3)], now)
  expect(reported([device(1), ...now], later)).toEqual([didOf(1)])
  const many = Array.from({ length: 300 }, (_, n) => device(n))
  const all = withKnown(
    '',
    many.map(({ did }) => did),
    many,
  )
  const kept = shellMethods['preferences.save'].input.safeParse(JSON.stringify({ devicesKnown: all }))
  expect(kept.success).toBe(true)
  expect(reported(many, all)).toHaveLength(200)
})

it('tells a phone only of the devices that were added after it', () => {
  expect(reported([device(1), device(2, { current: true }), device(3), device(4)], '', didOf(3))).toEqual([didOf(4)])
})
