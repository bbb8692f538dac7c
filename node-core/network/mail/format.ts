/** What a mail looks like outside and inside its encryption. docs/reference/protocol.md describes it. Pure. */
import { hash } from 'node:crypto'
import { promisify } from 'node:util'
import { deflateRaw, inflateRaw } from 'node:zlib'
import { decode, encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import type { IceServer } from '../../contract/api/social/calls.ts'

/** The items of one mail together. The largest envelope fits. */
export const MAX_CONTENT_BYTES = (1 << 20) + 4096
/** Anything larger is not from VIVIM, and is deleted unread. */
export const MAX_MAIL_BYTES = 1600 * 1024
export const MAX_ITEMS = 200
export const HEADER_FIELDS = ['from', 'message-id', 'content-type'] as const

/**
 * `introduction` is for someone whose contact card is not known yet. `probe` is a test mail to oneself. `computer` is for another
 * of the account's computers, and has a mail to itself. So has a `mark` of the account's log, which stays in its mailbox.
 */
export interface Item {
  readonly kind: 'envelope' | 'parcel' | 'introduction' | 'probe' | 'computer' | 'mark'
  readonly bytes: Uint8Array
}
const contentSchema = z.array(z.tuple([z.string(), z.instanceof(Uint8Array)])).max(MAX_ITEMS)
const kindSchema = z.enum(['envelope', 'parcel', 'introduction', 'probe', 'computer', 'mark'])

/** Compression takes back the envelopes' base64 and their repeated cards. Their payloads are padded ciphertext, so it reveals nothing. */
export function packItems(items: readonly Item[]): Promise<Uint8Array> {
  const level = items.some(({ kind }) => kind === 'envelope') ? 6 : 0
  return promisify(deflateRaw)(encode(items.map(({ kind, bytes }) => [kind, bytes])), { level })
}

/** Empty if `packed` is malformed. Kinds of a later version are skipped. `onSkipped` is called for each such item, or once for the whole. */
export async function unpackItems(packed: Uint8Array, onSkipped?: () => void): Promise<Item[]> {
  try {
    const content = await promisify(inflateRaw)(packed, { maxOutputLength: MAX_CONTENT_BYTES })
    // The decoder would build a million empty values from as many bytes, so the count is checked first.
    const count = content[0] === 0x98 ? (content[1] ?? 0) : (content[0] ?? 0) - 0x80
    if ((content[0] ?? 0) > 0x98 || count > MAX_ITEMS) throw new RangeError('The mail has too many items.')
    return contentSchema.parse(decode(content)).flatMap(([name, bytes]) => {
      const kind = kindSchema.safeParse(name).data
      if (!kind) onSkipped?.()
      return kind ? [{ kind, bytes }] : []
    })
  } catch {
    onSkipped?.()
    return []
  }
}

const BEGIN = '-----BEGIN PGP MESSAGE-----'
const END = '-----END PGP MESSAGE-----'

/** The binary OpenPGP message in a mail or in armour. */
export function cipherTextIn(mail: Buffer): Buffer | undefined {
  const begin = mail.indexOf(BEGIN)
  const end = begin < 0 ? -1 : mail.indexOf(END, begin)
  if (end < 0) return undefined
  const checksum = mail.lastIndexOf('\n=', end)
  return Buffer.from(mail.toString('latin1', begin + BEGIN.length, checksum > begin ? checksum : end), 'base64')
}

/** Names a mail by its content, so that no other mail can pass for a copy of it. */
export const digestOf = (cipherText: Uint8Array): string => hash('sha256', cipherText).slice(0, 32)

/** Differs for every mail, so a relay that does not know the key cannot tell which computer a mail is for. */
const tagOf = (digest: string, key: Uint8Array): string => hash('sha256', Buffer.concat([key, Buffer.from(digest)])).slice(0, 16)
export const isTaggedFor = (summary: Summary, key: Uint8Array): boolean =>
  summary.kind === 'mail' && summary.tag !== undefined && summary.tag === tagOf(summary.digest, key)

/**
 * A PGP/MIME mail (RFC 3156) without its `From` line, which depends on the relay. No header names a recipient.
 * The Message-ID holds the digest and the time, so that a recipient can skip copies and restore the order before downloading.
 * With `deviceKey`, it also has the tag of that computer.
 */
export function composeMail(armoured: string, time: number, deviceKey?: Uint8Array): Buffer {
  const body = Buffer.from(armoured, 'latin1')
  const digest = digestOf(cipherTextIn(body) ?? body)
  const head = [
    'To: "hidden-recipients": ;',
    'Subject: [...]',
    `Date: ${new Date(time).toUTCString().replace('GMT', '+0000')}`,
    `Message-ID: <${digest}.${time}${deviceKey ? `.${tagOf(digest, deviceKey)}` : ''}@localhost>`,
    'MIME-Version: 1.0',
    `Content-Type: multipart/encrypted; protocol="application/pgp-encrypted";\r\n boundary="${digest}"`,
    '',
    `--${digest}`,
    'Content-Type: application/pgp-encrypted',
    '',
    'Version: 1',
    '',
    `--${digest}`,
    'Content-Type: application/octet-stream',
    '',
    '',
  ]
  return Buffer.concat([Buffer.from(head.join('\r\n')), body, Buffer.from(`\r\n--${digest}--\r\n`)])
}

export const withSender = (from: string, mail: Uint8Array): Buffer => Buffer.concat([Buffer.from(`From: <${from}>\r\n`), mail])

export type Summary = { kind: 'junk' | 'bounce' } | { kind: 'mail'; from: string; digest: string; time: number; tag?: string }

/** Classifies a mail by its `HEADER_FIELDS`. Relays check `From`. The rest is the sender's claim. */
export function summarize(headers: string): Summary {
  const lines = headers.replace(/\r?\n[ \t]+/g, ' ').split(/\r?\n/)
  const field = (name: (typeof HEADER_FIELDS)[number]): string =>
    lines
      .find((line) => line.slice(0, name.length + 1).toLowerCase() === `${name}:`)
      ?.slice(name.length + 1)
      .trim() ?? ''
  const type = field('content-type').toLowerCase()
  if (type.startsWith('multipart/report')) return { kind: 'bounce' }
  const [, digest, time, tag] = /^<([\da-f]{32})\.(\d{1,15})(?:\.([\da-f]{16}))?@localhost>$/.exec(field('message-id')) ?? []
  const [, from] = /^<([^<>\s]{1,128})>$/.exec(field('from')) ?? []
  return digest && from && type.startsWith('multipart/encrypted')
    ? { kind: 'mail', from, digest, time: Number(time), ...(tag && { tag }) }
    : { kind: 'junk' }
}

const MAX_REPORT_BYTES = 65_536

/** The failed recipients in a delivery status notification (RFC 3464). Anyone can write one. */
export function bouncedIn(mail: Buffer): { address: string; status: string }[] {
  const groups = mail.toString('latin1', 0, MAX_REPORT_BYTES).split(/\r?\n\r?\n/)
  return groups.flatMap((group) => {
    const [, address] = /^Final-Recipient: ?rfc822; ?(\S{1,128})\r?$/im.exec(group) ?? []
    const [, status] = /^Status: ?([45]\.\d{1,3}\.\d{1,3})\b/im.exec(group) ?? []
    return address && status && /^Action: ?failed\b/im.test(group) ? [{ address: address.toLowerCase(), status }] : []
  })
}

export const TURN_ENTRY = '/shared/vendor/deltachat/turn'

/** Reads a relay's `HOST:PORT:EXPIRY:PASSWORD`. The expiry, in seconds, is also the user name. */
export function parseTurn(text: string): { host: string; expires: number; servers: IceServer[] } | undefined {
  const [, host, port, username, credential] = /^([a-z\d.-]{1,253}):(\d{1,5}):(\d{1,12}):([!-~]{1,256})$/i.exec(text) ?? []
  if (!host || !username || !credential || Number(port) < 1 || Number(port) > 65_535) return undefined
  const servers = [{ urls: [`stun:${host}:${port}`] }, { urls: [`turn:${host}:${port}`], username, credential }]
  return { host, expires: Number(username) * 1000, servers }
}
