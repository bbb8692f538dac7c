/**
 * Short invite links: a DID and enough addresses to fetch its card. docs/reference/invites.md has the format. Pure.
 * Only the DID is trusted: the addresses are hints, and whatever card they lead to is checked against it.
 */

import { base58 } from '@scure/base'
import { MINUTE } from '../../../contract/durations.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { findInvite } from '../../../contract/social/invite-text.ts'
import { didOf, publicKeyOf } from '../../../crypto/ed25519.ts'
import type { Mailboxes } from '../types.ts'
import { cardInInvite, INVITE_PREFIX, mailboxesSchema } from './card.ts'
import { fromText, sha256, toText } from './encoding.ts'

export const MAX_LINK_LENGTH = 250
const MAX_LENGTH_WITH_MAIL = 320
/** Starts the entry with the mail key and the addresses. */
const MAIL_MARK = '+'
/** An entry that announces a prekey after the checksum, where release 0.2.0 ignores it and it takes no room from addresses. */
const PREKEY_MARK = '!'
const CIRCLE_MARK = '#'
const CIRCLE_NAME_BYTES = 30
const PREKEY_BYTES = 32
export const SECRET_BYTES = 12
const CHECKSUM_BYTES = 3
/** No DEFLATE stream starts with these bytes, so a long link is never mistaken for a short one. */
const REUSABLE = 6
const ONCE = 7

/** An address starts with the sum of its form and, for a relay, 4 × the position of its id's prefix counted from 1. */
const [IPV4_TCP, MULTIADDR, ORIGIN] = [0, 1, 2]
/** The handle takes no room from this many addresses: enough for two relays and a local one. */
const ADDRESSES_BEFORE_HANDLE = 3
const RELAY_ID_PREFIXES = ['002408011220', '1220'].map((hex) => Buffer.from(hex, 'hex'))

export interface ShortInvite {
  readonly account: Did
  readonly instance: Did
  /** Multiaddrs, the most useful first. Those that do not fit are left out. */
  readonly peers: readonly string[]
  readonly urls: readonly string[]
  /** Written as an origin that starts with @, which readers without this field ignore. Left out if it does not fit. */
  readonly handle?: string | undefined
  /** The start of the name of the circle that the invite leads to. Written like the handle, and after it. */
  readonly circle?: string | undefined
  /** Written as an origin too, and before everything else. A second address is left out if it does not fit. */
  readonly mail?: Mailboxes | undefined
  /** Also announces that the inviter takes messages with the request. It adds 47 characters. */
  readonly prekey?: Uint8Array | undefined
  /** `expires` is a whole minute. */
  readonly once?: { readonly secret: Uint8Array; readonly expires: number } | undefined
}

const withChecksum = (bytes: Buffer): Buffer => Buffer.concat([bytes, sha256(bytes).subarray(0, CHECKSUM_BYTES)])

/** The first `length` bytes without the checksum that ends them. */
function checked(all: Buffer, length: number): Buffer {
  if (all.length < length) throw new VivimError('invite-incomplete')
  const bytes = all.subarray(0, Math.max(0, length - CHECKSUM_BYTES))
  if (!withChecksum(bytes).equals(all.subarray(0, length))) throw new VivimError('invite-damaged')
  return bytes
}

function packAddress(address: string): Buffer | undefined {
  const [, socket = address, relay] = /^(.*)\/p2p\/(\w+)\/p2p-circuit$/.exec(address) ?? []
  const id = Buffer.from(relay ? base58.decode(relay) : [])
  const idKind = RELAY_ID_PREFIXES.findIndex((prefix) => prefix.equals(id.subarray(0, -32))) + 1
  if ((relay && idKind === 0) || socket.length > 255) return undefined
  const [, ip, port] = /^\/ip4\/([\d.]+)\/tcp\/(\d+)$/.exec(socket) ?? []
  const form = ip ? IPV4_TCP : address.startsWith('/') ? MULTIADDR : ORIGIN
  const body = ip
    ? [...ip.split('.').map(Number), Number(port) >> 8, Number(port)]
    : [socket.length, ...Buffer.from(socket, 'latin1')]
  return Buffer.from([form + 4 * idKind, ...body, ...id.subarray(-32)])
}

function packMail({ key, addresses }: Mailboxes): Buffer {
  const body = Buffer.concat([Buffer.from(MAIL_MARK), key, Buffer.from(addresses.join())])
  return Buffer.concat([Buffer.of(ORIGIN, body.length), body])
}
function unpackMail(text: string): Mailboxes | undefined {
  const key = new Uint8Array(Buffer.from(text.slice(1, 33), 'latin1'))
  return mailboxesSchema.safeParse({ key, addresses: text.slice(33).split(',') }).data
}

/** UTF-8 with one byte in each character, as addresses are written. */
function packName(name: string): string {
  const { read } = new TextEncoder().encodeInto(name, new Uint8Array(CIRCLE_NAME_BYTES))
  return Buffer.from(read < name.length ? `${name.slice(0, read)}…` : name).toString('latin1')
}

/** `page` is the URL of the inviter's invite page. It is used if the link still fits. */
export function shortLink(
  { account, instance, peers, urls, handle, circle, mail, once, prekey }: ShortInvite,
  page?: string,
): string {
  const expiry = Buffer.alloc(once ? 4 : 0)
  if (once) expiry.writeUInt32BE(once.expires / MINUTE)
  const head = [
    Buffer.of(once ? ONCE : REUSABLE, 0),
    publicKeyOf(account),
    publicKeyOf(instance),
    once?.secret ?? Buffer.of(),
    expiry,
    (prekey && packAddress(PREKEY_MARK)) ?? Buffer.of(),
  ]
  let bytes = Buffer.concat(head)
  const fits = (prefix: string, more = 0): boolean =>
    prefix.length + Math.ceil(((bytes.length + more + CHECKSUM_BYTES) * 4) / 3) <= (mail ? MAX_LENGTH_WITH_MAIL : MAX_LINK_LENGTH)
  const choices = mail ? [2, 1].map((count) => packMail({ ...mail, addresses: mail.addresses.slice(0, count) })) : []
  bytes = Buffer.concat([bytes, choices.find(({ length }) => fits(INVITE_PREFIX, length)) ?? Buffer.of()])
  const prefix = page && fits(`${page}#`) ? `${page}#` : INVITE_PREFIX
  const addresses = [...urls.filter((url) => !prefix.startsWith(`${url}/`)), ...peers]
  // By mail the profile can take days to arrive, and the handle is the inviter's only name until then.
  if (circle) addresses.splice(mail ? 0 : ADDRESSES_BEFORE_HANDLE, 0, CIRCLE_MARK + packName(circle))
  if (handle) addresses.splice(mail ? 0 : ADDRESSES_BEFORE_HANDLE, 0, `@${handle}`)
  for (const address of addresses) {
    const packed = packAddress(address)
    if (packed && fits(prefix, packed.length)) bytes = Buffer.concat([bytes, packed])
  }
  bytes[1] = bytes.length + CHECKSUM_BYTES
  const main = withChecksum(bytes)
  return prefix + toText(prekey ? withChecksum(Buffer.concat([main, prekey])) : main)
}

/** Undefined if `payload` belongs to a long link. Errors: `invite-incomplete`, `invite-damaged`. */
export function readShortInvite({ payload, origin }: { payload: string; origin: string | undefined }): ShortInvite | undefined {
  const all = Buffer.from(fromText(payload))
  const [kind, length = Infinity] = all
  if (kind !== undefined && kind !== REUSABLE && kind !== ONCE && origin === undefined) return undefined
  const bytes = checked(all, length)

  let at = 2
  function take(count: number): Buffer {
    at += count
    if (at > bytes.length) throw new VivimError('invite-damaged')
    return bytes.subarray(at - count, at)
  }
  const [account, instance] = [didOf(new Uint8Array(take(32))), didOf(new Uint8Array(take(32)))]
  const once =
    kind === ONCE ? { secret: new Uint8Array(take(SECRET_BYTES)), expires: take(4).readUInt32BE() * MINUTE } : undefined
  const peers: string[] = []
  const urls = origin ? [origin] : []
  while (at < bytes.length) {
    const type = take(1).readUInt8()
    const [form, prefix] = [type % 4, RELAY_ID_PREFIXES[(type >> 2) - 1]]
    const socket =
      form === IPV4_TCP ? `/ip4/${take(4).join('.')}/tcp/${take(2).readUInt16BE()}` : take(take(1).readUInt8()).toString('latin1')
    if (form === ORIGIN) urls.push(socket)
    else peers.push(prefix ? `${socket}/p2p/${base58.encode(Buffer.concat([prefix, take(32)]))}/p2p-circuit` : socket)
  }
  const origins = urls.filter((url) => /^https?:/.test(url) && URL.parse(url)?.origin === url)
  const mail = unpackMail(urls.find((text) => text.startsWith(MAIL_MARK)) ?? '')
  const handle = urls.find((text) => text.startsWith('@'))?.slice(1)
  const name = urls.find((text) => text.startsWith(CIRCLE_MARK))?.slice(1)
  const circle = name && Buffer.from(name, 'latin1').toString()
  const prekey =
    urls.includes(PREKEY_MARK) && new Uint8Array(checked(all, length + PREKEY_BYTES + CHECKSUM_BYTES).subarray(length))
  return {
    account,
    instance,
    peers,
    once,
    urls: origins,
    handle,
    ...(circle && { circle }),
    ...(mail && { mail }),
    ...(prekey && { prekey }),
  }
}

/** Whom the short or long link in `text` names. Anyone can write a link, so the handle is only a hint. */
export function inviterIn(text: string): Pick<ShortInvite, 'account' | 'handle'> | undefined {
  const found = findInvite(text)
  return found && (readShortInvite(found) ?? cardInInvite(found.link))
}
