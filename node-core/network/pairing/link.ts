/** The link that adds a computer by mail: `vivim://pair/…`. It holds public keys and addresses, and no mailbox password. Pure. */
import { hash } from 'node:crypto'
import { decode, encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { attempt } from '../../contract/attempt.ts'
import { VivimError } from '../../contract/errors.ts'
import { mailAddress } from '../../contract/mail.ts'
import { COMPUTER_LINK } from '../../contract/pairing.ts'
import type { Mailboxes } from '../delivery/index.ts'
import { bytesOf } from './wire.ts'

export interface ComputerLink {
  /** The pairing's secret, in base64url. */
  readonly secret: string
  /** Requests are encrypted to this X25519 key, whose private half only the first computer has. */
  readonly key: Uint8Array
  readonly mail: Mailboxes
  /** Whether the user chose the relays. */
  readonly named: boolean
  readonly expires: number
  /** Whether the link restores a home server from its backups. */
  readonly restore?: true
}

/** A restore link has its own version, so that releases up to 0.8.0 refuse it instead of starting an empty server. */
const VERSIONS = { join: 1, restore: 2 } as const
const CHECKSUM_BYTES = 4
const fields = z.tuple([
  z.enum(VERSIONS),
  bytesOf(32),
  bytesOf(32),
  bytesOf(32),
  z.array(mailAddress).min(1).max(2),
  z.boolean(),
  z.int(),
])
const checksumOf = (body: Uint8Array): Buffer => hash('sha256', body, 'buffer').subarray(0, CHECKSUM_BYTES)

export function formatComputerLink({ secret, key, mail, named, expires, restore }: ComputerLink): string {
  const version = restore ? VERSIONS.restore : VERSIONS.join
  const body = encode([version, Buffer.from(secret, 'base64url'), key, mail.key, mail.addresses.slice(0, 2), named, expires])
  return COMPUTER_LINK + Buffer.concat([body, checksumOf(body)]).toString('base64url')
}

/** Finds the link in pasted text, even if a mail program has wrapped it. Error: `bad-request`. */
export function parseComputerLink(text: string): ComputerLink {
  const [, after = ''] = text.split(COMPUTER_LINK)
  let joined = ''
  for (const line of /^[\w\s-]*/.exec(after)?.[0].split(/\s+/) ?? []) {
    joined += line
    const bytes = Buffer.from(joined, 'base64url')
    const body = bytes.subarray(0, -CHECKSUM_BYTES)
    if (!checksumOf(body).equals(bytes.subarray(-CHECKSUM_BYTES))) continue
    const { data } = fields.safeParse(attempt(() => decode(body)))
    if (!data) throw new VivimError('bad-request', 'This version of VIVIM cannot read that link. Update it, and try again.')
    const [version, secret, key, mailKey, addresses, named, expires] = data
    return {
      secret: Buffer.from(secret).toString('base64url'),
      key,
      mail: { key: mailKey, addresses },
      named,
      expires,
      ...(version === VERSIONS.restore && { restore: true }),
    }
  }
  throw new VivimError('bad-request', 'The pairing link is incomplete or damaged. Copy it again on the other computer.')
}
