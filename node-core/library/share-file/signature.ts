/** The author's signature on a shared file. Unlike a contact card, it holds no network address. */
import type { KeyObject } from 'node:crypto'
import { decode, encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { authorityOf, chainPermits, isValidAt } from '../../account/identity/index.ts'
import { accountRecordSchema } from '../../contract/account-record.ts'
import { did } from '../../contract/api/fields.ts'
import { grantSchema } from '../../contract/events.ts'
import type { Did } from '../../contract/ids.ts'
import { signFor, verifyFor } from '../../crypto/signing.ts'

const signatureSchema = z.object({
  account: did,
  device: did,
  grants: z.array(grantSchema).min(1).max(16),
  roots: accountRecordSchema.shape.roots,
  value: z.instanceof(Uint8Array),
})
export type FileSigner = Omit<z.output<typeof signatureSchema>, 'value'> & { key: KeyObject }

/** The account is signed too, so that another one cannot claim the file by authorizing the same device. */
const signed = (account: string, manifest: string): Uint8Array => Buffer.from(`${account}\n${manifest}`)

export function signManifest(manifest: string, { account, device, grants, roots, key }: FileSigner): string {
  const value = signFor('share-file', signed(account, manifest), key)
  return encode({ account, device, grants, roots, value }).toBase64()
}

/** The account whose device signed `manifest` and was authorized to share at `time`. Undefined if the signature is invalid. */
export function signerOf(manifest: string, signature: string, time: number): Did | undefined {
  try {
    const { value, ...chain } = signatureSchema.parse(decode(Buffer.from(signature, 'base64')))
    const authorized = chainPermits(chain, authorityOf(chain), 'share') && chain.grants.every((grant) => isValidAt(grant, time))
    return authorized && verifyFor('share-file', signed(chain.account, manifest), value, chain.device) ? chain.account : undefined
  } catch {
    return undefined
  }
}
