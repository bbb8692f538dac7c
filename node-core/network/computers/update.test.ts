import { randomBytes } from 'node:crypto'
import { expect, it } from 'vitest'
import { codeOf } from '../../../tests/kit/error-code.ts'
import { newKey } from '../../../tests/kit/social/strangers.ts'
import { didOf } from '../../crypto/ed25519.ts'
import { signFor } from '../../crypto/signing.ts'
import { x25519Of } from '../../crypto/x25519.ts'
import { toCbor } from '../delivery/index.ts'
import { NOTHING, packUpdate, unpackUpdate, verifyFragment } from './update.ts'

const key = newKey()
const header = { account: didOf(newKey()), from: didOf(key), to: didOf(newKey()), number: 1 }

async function fragmentWith(parts: Uint8Array[], periodKey?: Uint8Array) {
  const [signed, ...others] = await packUpdate({ time: 1, base: NOTHING, end: NOTHING, parts }, header, key, periodKey)
  expect(others).toEqual([])
  return verifyFragment(signed ?? expect.unreachable())
}

it('refuses a small update that expands to more than its fragments could hold', async () => {
  const fragment = await fragmentWith([new Uint8Array(4 << 20)])
  expect(await codeOf(unpackUpdate(fragment, [fragment.bytes], []))).toBe('envelope-invalid')
})

it('refuses a fragment of an update with more than 32 fragments', async () => {
  function codeFor(index: number, count: number) {
    const fragment = toCbor({ ...header, index, count, bytes: new Uint8Array(1) })
    return codeOf(() => verifyFragment(Buffer.concat([signFor('computer-mail', fragment, key), fragment])))
  }
  expect([await codeFor(31, 32), await codeFor(0, 33), await codeFor(32, 32)]).toEqual([
    'none',
    'envelope-invalid',
    'envelope-invalid',
  ])
})

it.each(['account', 'from', 'to'])('does not open an encrypted update under a header with another “%s”', async (field) => {
  const keys = x25519Of(randomBytes(32))
  const fragment = await fragmentWith([], keys.publicKey)
  const opens = (changes: object) =>
    unpackUpdate({ ...fragment, ...changes }, [fragment.bytes], [keys]).then(Boolean, () => false)
  expect([await opens({}), await opens({ [field]: didOf(newKey()) })]).toEqual([true, false])
})
