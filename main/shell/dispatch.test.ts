import { expect, it } from 'vitest'
import { VivimError } from '../../node-core/contract/errors.ts'
import { dispatchShellCall, type ShellHandlers } from './dispatch.ts'
import { isTrustedSender } from './sender.ts'

const page = { senderFrame: { url: 'app://vivim/settings', parent: null } }
const saved: string[] = []
const some: Partial<ShellHandlers> = {
  'preferences.load': () => null,
  'preferences.save': (text) => void saved.push(text),
}
// Every other method is refused before its handler would be called.
const handlers = some as ShellHandlers

it('answers an IPC call with “forbidden” when the sender is an embedded frame or a page from another origin', async () => {
  expect(isTrustedSender(page)).toBe(true)
  for (const senderFrame of [
    { url: 'app://vivim/artifact.html', parent: {} },
    { url: 'https://example.org/', parent: null },
    null,
  ]) {
    expect(isTrustedSender({ senderFrame })).toBe(false)
    const answer = await dispatchShellCall(handlers, { senderFrame }, 'preferences.load', undefined)
    expect(answer).toMatchObject({ error: { code: 'forbidden' } })
  }
})

it('answers an IPC call from the app’s own page with the return value of the called method’s handler', async () => {
  expect(await dispatchShellCall(handlers, page, 'preferences.load', undefined)).toEqual({ value: null })
  expect(await dispatchShellCall(handlers, page, 'preferences.save', '{"theme":"dark"}')).toEqual({ value: undefined })
  expect(saved).toEqual(['{"theme":"dark"}'])
})

it('answers an IPC call with “not-found” for an unknown method, and with “bad-request” for invalid arguments', async () => {
  for (const name of ['preferences', 'constructor', '__proto__', 'toString', 1, undefined, {}])
    expect(await dispatchShellCall(handlers, page, name, undefined)).toMatchObject({ error: { code: 'not-found' } })
  for (const input of [undefined, 1, 'no JSON', { theme: 'dark' }])
    expect(await dispatchShellCall(handlers, page, 'preferences.save', input)).toMatchObject({ error: { code: 'bad-request' } })
  expect(saved).toHaveLength(1)
})

it('answers an IPC call with “internal”, without the original error message, when the handler throws an unexpected error', async () => {
  const failing = (error: unknown): ShellHandlers => ({
    ...handlers,
    'preferences.load': () => {
      throw error
    },
  })
  const of = async (error: unknown) => await dispatchShellCall(failing(error), page, 'preferences.load', undefined)
  expect(await of(new VivimError('store-locked'))).toMatchObject({ error: { code: 'store-locked' } })
  const unexpected = await of(new Error('/home/somebody/secret'))
  expect(unexpected).toMatchObject({ error: { code: 'internal' } })
  expect(JSON.stringify(unexpected)).not.toContain('somebody')
})
