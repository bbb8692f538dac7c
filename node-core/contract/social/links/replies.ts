/**
 * The thread of a link. Anyone with the link can write under any name, so only a signature marks a reply as the author's. Each
 * upload has its own signing key, whose public half is inside the upload.
 */
import { z } from 'zod'
import { findPassage } from '../../../text/passages.ts'
import { time } from '../../api/fields.ts'
import { ignoreErrors } from '../../errors.ts'
import type { PostUnit } from '../post.ts'
import { decryptMessage, encryptMessage, fromBase64, type Random, toBase64, utf8 } from './cipher.ts'
import type { HostComment } from './privatebin.ts'

export const guestLimits = { name: 60, text: 4000, quote: 500, replies: 300 } as const

export const guestDraft = z.object({
  name: z.string().trim().max(guestLimits.name),
  text: z.string().trim().min(1).max(guestLimits.text),
  quote: z.string().trim().max(guestLimits.quote).optional().describe('The passage that it answers.'),
})
export type GuestDraft = z.output<typeof guestDraft>

export const guestReply = z
  .object({
    id: z.string().max(64),
    by: z.enum(['guest', 'author']),
    name: z.string().max(guestLimits.name).describe('A guest’s name proves nothing, and may be empty.'),
    text: z
      .string()
      .max(guestLimits.text + guestLimits.quote + 10)
      .describe('Plain text.'),
    quote: z.string().max(guestLimits.quote).optional().describe('A passage of the shared text.'),
    time,
    ended: z.literal(true).optional().describe('In the author’s list: it came through a link that no longer opens.'),
  })
  .meta({ id: 'GuestReply' })
export type GuestReply = z.output<typeof guestReply>

/** Control characters can drive a terminal, and marks of direction can reorder the words around a name. */
const withoutControls = (text: string): string => text.replaceAll(/[^\P{Cc}\n\t]|[\u202a-\u202e\u2066-\u2069]/gu, '')
const oneLine = (text: string): string => withoutControls(text).replaceAll(/\s+/g, ' ').trim()
const cut = (text: string, length: number): string =>
  (text.length > length ? `${text.slice(0, length - 1)}…` : text).toWellFormed()

/** A reply as one text, which the host's own page shows too. */
export const commentOf = ({ text, quote }: Omit<GuestDraft, 'name'>): string => (quote ? `> ${oneLine(quote)}\n\n${text}` : text)

/** A quotation that is not in `units` stays part of the guest's own text. */
export function replyFields(
  name: string,
  comment: string,
  units: readonly PostUnit[],
): Pick<GuestReply, 'name' | 'text' | 'quote'> {
  const whole = withoutControls(comment).trim()
  const [head = '', quote = ''] = /^> (.{1,500})\n\n/.exec(whole) ?? []
  const isQuote = quote !== '' && findPassage(units, quote) !== undefined
  return {
    name: cut(oneLine(name), guestLimits.name),
    text: cut(isQuote ? whole.slice(head.length) : whole, guestLimits.text + head.length * Number(!isQuote)),
    ...(isQuote && { quote }),
  }
}

const curve = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }
const signedBytes = (nonce: string, comment: string) => utf8(JSON.stringify(['vivim/v1/link-reply', nonce, comment]))

/** P-256, because the browsers of older phones lack Ed25519. */
export async function newAuthorKeys(): Promise<{ publicKey: string; privateKey: string }> {
  const pair = await crypto.subtle.generateKey(curve, true, ['sign', 'verify'])
  return {
    publicKey: toBase64(new Uint8Array(await crypto.subtle.exportKey('raw', pair.publicKey))),
    privateKey: toBase64(new Uint8Array(await crypto.subtle.exportKey('pkcs8', pair.privateKey))),
  }
}

const commentBody = z.object({
  comment: z.string(),
  nickname: z.string().catch(''),
  vivim: z
    .object({ nonce: z.string().max(32), signature: z.string().max(128) })
    .optional()
    .catch(undefined),
})

/** With `privateKey`, the comment is signed as the author's. Returns the signed comment's reply id too. */
export async function encryptComment(
  secret: string,
  draft: GuestDraft,
  random: Random,
  privateKey?: string,
): Promise<{ encrypted: object; id: string }> {
  const comment = commentOf(draft)
  const nonce = toBase64(random(12))
  const key = privateKey && (await crypto.subtle.importKey('pkcs8', fromBase64(privateKey), curve, false, ['sign']))
  const signature = key && toBase64(new Uint8Array(await crypto.subtle.sign(curve, key, signedBytes(nonce, comment))))
  const body = { comment, nickname: draft.name, ...(signature && { vivim: { nonce, signature } }) }
  return { encrypted: await encryptMessage(secret, JSON.stringify(body), random), id: `signed ${nonce}` }
}

async function isSigned(publicKey: string, { comment, vivim }: z.output<typeof commentBody>): Promise<boolean> {
  if (!vivim) return false
  try {
    const key = await crypto.subtle.importKey('raw', fromBase64(publicKey), curve, false, ['verify'])
    return await crypto.subtle.verify(curve, key, fromBase64(vivim.signature), signedBytes(vivim.nonce, comment))
  } catch {
    return false
  }
}

interface Thread {
  secret: string
  publicKey: string
  /** The author's name, which no comment can change. */
  author: string
  units: readonly PostUnit[]
  now: number
}

/** Oldest first. Leaves out what cannot be decrypted, and copies of the author's replies, which anyone with the link can post. */
export async function decryptComments(comments: readonly HostComment[], thread: Thread): Promise<GuestReply[]> {
  const { secret, publicKey, author, units, now } = thread
  const replies = new Map<string, GuestReply>()
  for (const comment of comments) {
    const body = await decryptMessage(secret, comment, commentBody, 256 * 1024).catch(ignoreErrors('package-invalid'))
    if (!body?.comment.trim()) continue
    const by = (await isSigned(publicKey, body)) ? 'author' : 'guest'
    const id = by === 'author' ? `signed ${body.vivim?.nonce}` : comment.id
    const time = Math.min(now, (comment.meta.created ?? Infinity) * 1000)
    if (!replies.has(id))
      replies.set(id, { id, by, time, ...replyFields(by === 'author' ? author : body.nickname, body.comment, units) })
  }
  return [...replies.values()].sort((a, b) => a.time - b.time)
}
