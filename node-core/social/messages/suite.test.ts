import { randomBytes } from 'node:crypto'
import { getCiphersuiteFromName, getCiphersuiteImpl } from 'ts-mls'
import { expect, it } from 'vitest'
import { SUITE, suite } from './suite.ts'

const standard = await getCiphersuiteImpl(getCiphersuiteFromName(SUITE))
const bytes = (length: number) => new Uint8Array(randomBytes(length))

it('the app’s MLS cipher suite computes the same hashes, keys, ciphertexts and signatures as the MLS library’s built-in suite', async () => {
  const [key, nonce, data] = [bytes(32), bytes(12), bytes(100)]
  const { signKey } = await standard.signature.keygen()
  const results = ({ hash, kdf, hpke, signature }: typeof suite) =>
    Promise.all([
      hash.digest(data),
      hash.mac(key, data),
      kdf.extract(key, data),
      ...[12, 16, 32, 64].map((length) => kdf.expand(key, data, length)),
      hpke.encryptAead(key.slice(16), nonce, key, data),
      hpke.encryptAead(key.slice(16), nonce, undefined, data),
      signature.sign(signKey, data),
    ])
  expect(await results(suite)).toEqual(await results(standard))
})

it('the MLS cipher suite fails decryption, signature checks and MAC checks when the data was modified', async () => {
  const [key, nonce, data, other] = [bytes(16), bytes(12), bytes(100), bytes(100)]
  const sealed = await standard.hpke.encryptAead(key, nonce, data, data)
  expect(await suite.hpke.decryptAead(key, nonce, data, sealed)).toEqual(data)
  await expect(suite.hpke.decryptAead(key, nonce, other, sealed)).rejects.toThrow()
  await expect(suite.hpke.decryptAead(key, nonce, data, sealed.slice(0, 4))).rejects.toThrow()
  const { signKey, publicKey } = await suite.signature.keygen()
  const signature = await standard.signature.sign(signKey, data)
  const mac = await standard.hash.mac(key, data)
  const checks = (signed: Uint8Array) =>
    Promise.all([suite.signature.verify(publicKey, signed, signature), suite.hash.verifyMac(key, mac, signed)])
  expect([await checks(data), await checks(other)]).toEqual([
    [true, true],
    [false, false],
  ])
})
