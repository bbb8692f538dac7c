/** An account's identity together with its open mailbox. */
import { hash } from 'node:crypto'
import type { Did } from '../../contract/ids.ts'
import type { DeltaChatDeps } from './deps.ts'
import type { Mailbox } from './mailbox.ts'
import type { Identity, Peer } from './records.ts'
import { type Draft, innerMail, joinPassword, outerMail } from './wire/compose.ts'
import { type PrivateKey, publicBytesOf, seal } from './wire/openpgp.ts'

export interface Session {
  readonly account: Did
  readonly identity: Identity
  readonly key: PrivateKey
  readonly mailbox: Mailbox
}
type Recipient = Pick<Peer, 'addresses' | 'key'> | { address: string; token: string }

/** A retry has the same Message-ID, so the phone shows its mail once. */
export const mailIdOf = (...parts: string[]): string => `${hash('sha256', JSON.stringify(parts)).slice(0, 32)}@localhost`

/** Signs, encrypts and submits one mail. Errors: those of `ExtraMailbox.send`. */
export async function sendMail(
  { context: { clock }, people }: DeltaChatDeps,
  { account, identity, key, mailbox }: Session,
  to: Recipient,
  draft: Draft,
): Promise<void> {
  const { name, handle } = await people.requireProfile(account)
  const time = clock.now()
  const addresses = 'token' in to ? [to.address] : to.addresses
  const parties = { name: name || handle, address: identity.login.address, key: publicBytesOf(key), to: addresses[0] ?? '', time }
  const secret = 'token' in to ? joinPassword(identity.fingerprint, to.token) : to.key
  await mailbox.send(addresses, outerMail(draft.id, await seal(innerMail(draft, parties), key, secret, time), time))
}
