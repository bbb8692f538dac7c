import { expect, it } from 'vitest'
import type { ToNode } from '../../node-core/contract/desktop/desktop.ts'
import type { StartKeys } from '../../node-core/contract/desktop/desktop-keys.ts'
import { createKeys } from './keys.ts'

const text = (bytes: Uint8Array | undefined): string | undefined => bytes && new TextDecoder().decode(bytes)

function stage(held: StartKeys['held'] = []) {
  const output: ToNode[] = []
  let locked = false
  const keys = createKeys({
    proxy: { held: async () => held, answer: async () => ({ secret: Uint8Array.of(9) }), trouble: undefined },
    say: (message) => void output.push(structuredClone(message)),
    windowsLocked: () => locked,
    changed: () => undefined,
  })
  const answer = (message: ToNode) => void output.push(structuredClone(message))
  return {
    keys,
    output,
    answer,
    lock: () => {
      locked = true
    },
  }
}
const inFile = { type: 'keys-place', place: { backend: 'file', name: 'passphrase file' } } as const

it('zeroes the passphrase, recovery phrase and key buffers passed to the node process once that process has started', async () => {
  const secret = Uint8Array.of(1, 2, 3)
  const { keys, answer } = stage([{ entry: 'device:a', secret }])
  keys.recover('all my words', 'long enough')
  const first = (await keys.gather()).keys
  expect(text(first?.phrase)).toBe('all my words')
  expect(text(first?.passphrase)).toBe('long enough')
  expect(keys.recovering).toBe(true)
  keys.onMessage(inFile, answer)
  for (const bytes of [secret, first?.phrase, first?.passphrase]) expect(bytes?.every((byte) => byte === 0)).toBe(true)
  const second = (await keys.gather()).keys
  expect(second?.phrase).toBeUndefined()
  expect(text(second?.passphrase)).toBe('long enough')
  expect(keys.recovering).toBe(false)
})

it('passes no passphrase to the next node process after the passphrase was rejected as wrong or erased from memory', async () => {
  const { keys, answer } = stage()
  keys.give('wrong')
  await keys.gather()
  keys.onMessage({ type: 'failed', code: 'keychain-wrong-passphrase', text: '' }, answer)
  expect((await keys.gather()).keys).toEqual({ held: [] })
  keys.give('right')
  await keys.gather()
  keys.onMessage(inFile, answer)
  expect(keys.about).toEqual({ place: 'file', name: 'passphrase file', typed: true })
  keys.forget()
  expect(keys.about).toBeUndefined()
  expect((await keys.gather()).keys).toEqual({ held: [] })
})

it('starts the next node process with the new passphrase after a successful change, and with the old after a failed change', async () => {
  const { keys, output, answer } = stage()
  keys.give('the old one')
  await keys.gather()
  keys.onMessage(inFile, answer)
  const done = (code?: string) => {
    const { ask } = output.at(-1) as ToNode & { type: 'keys' }
    keys.onMessage({ type: 'keys-answer', ask, ...(code && { failed: { code, text: '' } }) }, answer)
  }
  const change = (next: string) =>
    keys.task({ do: 'change-passphrase', current: Buffer.from('the old one'), next: Buffer.from(next) })
  const refused = change('never taken')
  done('keychain-wrong-passphrase')
  await expect(refused).rejects.toMatchObject({ code: 'keychain-wrong-passphrase' })
  expect(text((await keys.gather()).keys?.passphrase)).toBe('the old one')
  keys.onMessage(inFile, answer)
  const taken = change('the next one')
  done()
  await taken
  expect(text((await keys.gather()).keys?.passphrase)).toBe('the next one')
  keys.onMessage(inFile, answer)
  const moved = keys.task({ do: 'move-to-keychain', current: Buffer.from('the next one') })
  done()
  await moved
  expect((await keys.gather()).keys).toEqual({ held: [] })
})

it('rejects a passphrase check with “unavailable” when the node process is not ready or restarts before replying', async () => {
  const { keys, answer } = stage()
  await keys.gather()
  await expect(keys.task({ do: 'check', passphrase: Buffer.from('x') })).rejects.toMatchObject({ code: 'unavailable' })
  keys.onMessage(inFile, answer)
  const asked = keys.task({ do: 'check', passphrase: Buffer.from('x') })
  await keys.gather()
  await expect(asked).rejects.toMatchObject({ code: 'unavailable' })
})

it('sends the node a “lock” message when a new session token arrives while the app’s windows are locked', () => {
  const { keys, output, answer, lock } = stage()
  keys.onMessage({ type: 'session', token: 't', expiresAt: 1 }, answer)
  expect(output).toEqual([])
  lock()
  keys.onMessage({ type: 'session', token: 't', expiresAt: 1 }, answer)
  expect(output).toEqual([{ type: 'lock' }])
})
