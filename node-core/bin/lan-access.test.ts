import { expect, it } from 'vitest'
import { refuseOverriddenSettings } from './lan-access.ts'

it('refuses to open the node only while a variable would keep it closed', () => {
  const closed = { host: '127.0.0.1', localTls: false }
  expect(() => refuseOverriddenSettings({ VIVIM_HOST: '127.0.0.1' }, closed)).toThrow()
  expect(() => refuseOverriddenSettings({ VIVIM_LOCAL_TLS: 'false' }, closed)).toThrow()
  expect(() => refuseOverriddenSettings({ VIVIM_HOST: '0.0.0.0' }, { ...closed, host: '0.0.0.0' })).not.toThrow()
  expect(() => refuseOverriddenSettings({}, closed)).not.toThrow()
})
