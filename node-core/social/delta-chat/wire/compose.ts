/** Writes mail and links in Delta Chat's format. Names are encoded and ids are checked, so no text can become a header. */
import { hash } from 'node:crypto'
import { isMailId } from './read.ts'

export interface Draft {
  /** The Message-ID, without its angle brackets. */
  readonly id: string
  readonly text: string
  readonly html?: string | undefined
  readonly file?: { name: string; mime: string; bytes: Uint8Array } | undefined
  readonly quote?: { id: string; text: string } | undefined
  /** The message to which `text` is a reaction. */
  readonly reactsTo?: string
  readonly edits?: string
  readonly deletes?: readonly string[] | undefined
  readonly join?: { step: 'vc-pubkey'; token: string } | { step: 'vc-contact-confirm'; theirKey: Uint8Array }
}
export interface Parties {
  readonly name: string
  readonly address: string
  readonly key: Uint8Array
  readonly to: string
  readonly time: number
  /** The chat's timer for disappearing messages, in seconds. A mail without it turns that timer off. */
  readonly timer?: number | undefined
}

const QUOTE_LENGTH = 120
const LINK_NAME_LENGTH = 25

const base64 = (bytes: Uint8Array, separator: string): string => (bytes.toBase64().match(/.{1,72}/g) ?? []).join(separator)
const keyField = (address: string, key: Uint8Array): string => `addr=${address}; keydata=${base64(key, '\r\n ')}`
const oneLine = (text: string): string =>
  text
    .replaceAll(/[\s\p{Cc}]+/gu, ' ')
    .trim()
    .toWellFormed()
const percentEncoded = (text: string): string =>
  encodeURIComponent(text).replaceAll(/[!'()*]/g, (one) => `%${one.charCodeAt(0).toString(16).toUpperCase()}`)
const dateOf = (time: number): string => new Date(time).toUTCString().replace('GMT', '+0000')

/** One line of at most `length` characters. */
export function shorten(text: string, length: number): string {
  const characters = [...oneLine(text.slice(0, 10 * length))]
  return characters.length > length ? `${characters.slice(0, length - 1).join('')}…` : characters.join('')
}

function bracketed(id: string): string {
  if (!isMailId(id)) throw new TypeError('not a Message-ID')
  return `<${id}>`
}

function multipart(type: string, parts: readonly string[]): string {
  // No text can contain its own hash.
  const boundary = hash('sha256', parts.join()).slice(0, 32)
  const body = parts.map((part) => `--${boundary}\r\n${part}\r\n`).join('')
  return `Content-Type: multipart/${type}; boundary="${boundary}"\r\n\r\n${body}--${boundary}--\r\n`
}

/** The apps take leading `>` lines for a quote, and what follows `-- ` for a footer. */
function bodyOf({ text, quote }: Draft): string {
  const lead = quote ? `> ${shorten(quote.text, QUOTE_LENGTH) || '…'}\n\n` : text.startsWith('>') ? '\n' : ''
  return (lead + text.replaceAll(/^--/gm, '-\u200b-')).replaceAll(/\r?\n/g, '\r\n')
}

function headersOf({ quote, reactsTo, edits, deletes, join }: Draft, { address, to }: Parties): string[] {
  if (join?.step === 'vc-pubkey') return [`Secure-Join: ${join.step}`, `Secure-Join-Auth: ${join.token}`]
  if (join) return [`Secure-Join: ${join.step}`, `Autocrypt-Gossip: ${keyField(to, join.theirKey)}`]
  if (edits) return [`Chat-Edit: ${bracketed(edits)}`]
  if (deletes) return [`Chat-Delete: ${deletes.map(bracketed).join('\r\n ')}`]
  if (reactsTo) return [`In-Reply-To: ${bracketed(reactsTo)}`]
  return [`Chat-Disposition-Notification-To: ${address}`, ...(quote ? [`In-Reply-To: ${bracketed(quote.id)}`] : [])]
}

/** The part that is signed and encrypted. Text is not transfer-encoded, because base64 would halve the gain of compression. */
export function innerMail(draft: Draft, parties: Parties): Buffer {
  const { id, html, file, reactsTo } = draft
  const { name, address, key, to, time, timer } = parties
  const textPart = (type: string, body: string): string =>
    `Content-Type: text/${type}; charset=utf-8\r\n${reactsTo ? 'Content-Disposition: reaction\r\n' : ''}Content-Transfer-Encoding: 8bit\r\n\r\n${body}`
  const parts = [textPart('plain', bodyOf(draft))]
  if (html !== undefined) parts.push(textPart('html', html))
  else if (file) {
    const mime = /^(?:image|audio|video|application)\/[\w.+-]+$/.test(file.mime) ? file.mime : 'application/octet-stream'
    const disposition = `attachment; filename*=utf-8''${percentEncoded(oneLine(file.name))}`
    parts.push(
      `Content-Type: ${mime}\r\nContent-Disposition: ${disposition}\r\nContent-Transfer-Encoding: base64\r\n\r\n${base64(file.bytes, '\r\n')}`,
    )
  }
  const headers = [
    `From: =?utf-8?B?${Buffer.from(oneLine(name)).toString('base64')}?= <${address}>`,
    `To: <${to}>`,
    `Date: ${dateOf(time)}`,
    `Message-ID: ${bracketed(id)}`,
    'Chat-Version: 1.0',
    'MIME-Version: 1.0',
    `Autocrypt: ${keyField(address, key)}`,
    ...(timer ? [`Ephemeral-Timer: ${timer}`] : []),
    ...headersOf(draft, parties),
  ]
  return Buffer.from([...headers, multipart(`${html === undefined ? 'mixed' : 'alternative'}; hp="cipher"`, parts)].join('\r\n'))
}

/**
 * The PGP/MIME mail (RFC 3156) without its `From` line, which the mailbox adds. A phone downloads a mail that `isDeferred` after the
 * others, and not while it only looks for notifications.
 */
export function outerMail(id: string, armoured: string, time: number, isDeferred = false): Buffer {
  const parts = [
    'Content-Type: application/pgp-encrypted\r\n\r\nVersion: 1\r\n',
    `Content-Type: application/octet-stream\r\n\r\n${armoured}`,
  ]
  const headers = [
    'To: "hidden-recipients": ;',
    'Subject: [...]',
    `Date: ${dateOf(time)}`,
    `Message-ID: ${bracketed(id)}`,
    'Chat-Version: 1.0',
    'MIME-Version: 1.0',
    ...(isDeferred ? ['Chat-Is-Post-Message: 1'] : []),
  ]
  return Buffer.from([...headers, multipart('encrypted; protocol="application/pgp-encrypted"', parts)].join('\r\n'))
}

export const joinPassword = (fingerprint: string, token: string): string => `securejoin/${fingerprint}/${token}`

interface Link {
  fingerprint: string
  /** For cores before 2.45, which ask without encryption and are refused. */
  number: string
  token: string
  addresses: readonly string[]
  name: string
}

export function joinLink({ fingerprint, number, token, addresses, name }: Link): string {
  const [first, ...others] = addresses.map(percentEncoded)
  const relays = others.length > 0 ? `&r=${others.join()}` : ''
  const shortName = percentEncoded(shorten(name, LINK_NAME_LENGTH))
  return `https://i.delta.chat/#${fingerprint}&v=3&i=${number}&s=${token}&a=${first}${relays}&n=${shortName}`
}
