import { expect, it } from 'vitest'
import { MemoryKeychain } from '../../adapters/keychain-memory/keychain.ts'
import { createFirstRun } from './first-run.ts'

function stateOf(now: number, caller: object) {
  const context = { clock: { now: () => now }, config: {} }
  const { handlers } = createFirstRun(context as never, {
    keychain: new MemoryKeychain(),
    provenAt: () => 0,
    handlers: {} as never,
  })
  return handlers['first-run.state']({}, { session: 'session', direct: true, ...caller } as never)
}

it('treats a browser session as the computer owner’s for 30 minutes after sign-in by link, then requires a new link', async () => {
  expect(await stateOf(29 * 60_000, {})).toEqual({ state: 'proven' })
  expect(await stateOf(30 * 60_000, {})).toEqual({ state: 'needs-link' })
})

it('does not treat a paired device’s session as the computer owner’s during setup, even on a local connection', async () => {
  expect(await stateOf(0, { device: 'did:key:phone' })).toEqual({ state: 'elsewhere' })
})
