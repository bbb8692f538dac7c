/** The self-test's check of the mail route's ciphers. It contacts no relay. */
import { x25519 } from '@noble/curves/ed25519.js'
import { unarmor } from 'openpgp'
import { decrypt, encrypt } from './openpgp.ts'

export async function checkMailEncryption(): Promise<void> {
  const { publicKey, secretKey: privateKey } = x25519.keygen()
  const plain = Buffer.alloc(10_000, 'self-test')
  const { data } = await unarmor(await encrypt(plain, [publicKey]))
  const opened = await decrypt(Buffer.from(await new Response(data as ConstructorParameters<typeof Response>[0]).arrayBuffer()), [
    { publicKey, privateKey },
  ])
  if (!opened || !plain.equals(opened)) throw new Error('An encrypted mail could not be decrypted.')
}
