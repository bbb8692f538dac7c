import { generateKeyPairSync } from 'node:crypto'
import { expect, it } from 'vitest'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { createActors, parseKey, RECHECK_MS } from './actors.ts'

function setUp() {
  const state = { now: 0, fetches: 0 }
  const get = async (_account: Did, id: string) => {
    state.fetches++
    if (id.includes('missing')) throw new VivimError('not-found')
    return { id, type: 'Person', inbox: id, preferredUsername: 'admin@other.example' }
  }
  const actors = createActors({ get }, { now: () => state.now, monotonic: () => state.now })
  const load = (name: string, maxAge?: number) =>
    actors.get('did:key:z' as Did, `https://a.example/${name}`, maxAge).catch(() => undefined)
  return { state, load }
}

it.each(['actor', 'missing'])(
  'fetches an ActivityPub actor’s URL at most once a minute, whether or not the actor exists (URL path “%s”)',
  async (name) => {
    const { state, load } = setUp()
    await Promise.all([load(name), load(name)])
    await load(name, RECHECK_MS)
    expect(state.fetches).toBe(1)
    state.now += RECHECK_MS
    await load(name, RECHECK_MS)
    expect(state.fetches).toBe(2)
  },
)

it.each([
  ['missing', 0],
  ['actor', 1],
])(
  'caches at most 5,000 actor lookups, and never evicts a successful lookup to store a failed one (URL path “%s”)',
  async (name, evicted) => {
    const { state, load } = setUp()
    await load('known')
    for (let n = 0; n <= 5000; n++) await load(`${name}${n}`)
    state.fetches = 0
    await load('known')
    expect(state.fetches).toBe(evicted)
    await load(`${name}0`)
    expect(state.fetches).toBe(evicted + 1)
  },
)

it('removes “@” from a remote actor’s user name, so that the actor cannot pose as a user of another server', async () =>
  expect((await setUp().load('actor'))?.profile.handle).toBe('adminother.example'))

it('rejects a remote actor’s 1024-bit RSA public key', () => {
  const publicKeyPem = generateKeyPairSync('rsa', { modulusLength: 1024 }).publicKey.export({ type: 'spki', format: 'pem' })
  expect(parseKey({ publicKeyPem })).toBeUndefined()
})
