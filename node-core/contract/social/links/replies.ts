/**
 * The thread of a link. Anyone with the link can write under any name, so only a signature marks a reply as the author's. Each
 * upload has its own signing key, whose public half is inside the upload.
 */
import { z } from 'zod'
import { findPassage } from '../../../text/passages.ts'
import { ignoreErrors, isVivimError } from '../../errors.ts'
import type { PostUnit } from '../post.ts'
import type { HostedAddress } from './address.ts'
import { decryptMessage, encryptMessage, fromBase64, type Random, toBase64, utf8 } from './cipher.ts'
import { type GuestDraft, type GuestReply, guestLimits } from './guest-reply.ts'
import { type HostComment, patiently, privateBin, type Send, secondsToWait, type Wait } from './privatebin.ts'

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

export interface CommentDeps {
  send: Send
  random: Random
  wait: Wait
}

/**
 * Posts a comment, and returns its reply's id. With `privateKey`, the comment is signed as the author's.
 *
 * A host can require that a comment authenticates the ids of its document and parent, and does not tell whether it does. VIVIM 0.10.0
 * cannot read such a comment, so the ids are added only after a refusal.
 */
export async function postComment(
  { send, random, wait }: CommentDeps,
  { host, id, secret }: Omit<HostedAddress, 'kind'>,
  draft: GuestDraft,
  privateKey?: string,
): Promise<string> {
  const comment = commentOf(draft)
  const nonce = toBase64(random(12))
  const key = privateKey && (await crypto.subtle.importKey('pkcs8', fromBase64(privateKey), curve, false, ['sign']))
  const signature = key && toBase64(new Uint8Array(await crypto.subtle.sign(curve, key, signedBytes(nonce, comment))))
  const json = JSON.stringify({ comment, nickname: draft.name, ...(signature && { vivim: { nonce, signature } }) })
  async function post(ids: [] | [string, string]): Promise<{ id: string }> {
    const encrypted = await encryptMessage(secret, json, random, { ids })
    return await patiently(wait, () => privateBin(send, host).comment(id, encrypted))
  }
  const posted = await post([]).catch((error: unknown) => {
    if (!isVivimError(error, 'link-host-refused') || secondsToWait(error) !== undefined) throw error
    return post([id, id])
  })
  return signature ? `signed ${nonce}` : posted.id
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
  /** The upload's id. */
  id: string
  secret: string
  publicKey: string
  /** The author's name, which no comment can change. */
  author: string
  units: readonly PostUnit[]
  now: number
}

const hostComment = z.object({
  adata: z.array(z.unknown()),
  ct: z.string().max(64 * 1024),
  parentid: z.unknown().optional(),
  meta: z.object({ created: z.int().min(0).max(1e11).optional() }).catch({}),
})

/** From PrivateBin 2.1, two ids can follow the cipher's eight parameters. If they differ from the comment's place, it was moved. */
const isInPlace = ({ adata, parentid }: z.output<typeof hostComment>, upload: string): boolean =>
  adata.length === 8 || (adata.length === 10 && adata[8] === upload && adata[9] === parentid)

async function readComment({ id, received }: HostComment, thread: Thread): Promise<GuestReply | undefined> {
  const comment = hostComment.safeParse(received).data
  if (!comment || !isInPlace(comment, thread.id)) return undefined
  const body = await decryptMessage(thread.secret, comment, commentBody, 256 * 1024).catch(ignoreErrors('package-invalid'))
  if (!body) return undefined
  const isAuthor = await isSigned(thread.publicKey, body)
  return {
    id: isAuthor ? `signed ${body.vivim?.nonce}` : id,
    by: isAuthor ? 'author' : 'guest',
    time: Math.min(thread.now, (comment.meta.created ?? Infinity) * 1000),
    ...replyFields(isAuthor ? thread.author : body.nickname, body.comment, thread.units),
  }
}

/**
 * `replies` are oldest first, without empty ones and without copies of the author's, which anyone with the link can post. `unreadable`
 * are the comments that gave no reply. Each comment costs a key derivation, so those beyond the limit are unreadable too.
 */
export async function decryptComments(
  comments: readonly HostComment[],
  thread: Thread,
  isKnown: (id: string) => boolean = () => false,
): Promise<{ replies: GuestReply[]; unreadable: HostComment[] }> {
  const replies = new Map<string, GuestReply>()
  const unreadable: HostComment[] = []
  for (const [at, comment] of comments.entries()) {
    if (isKnown(comment.id)) continue
    const reply = at < guestLimits.replies ? await readComment(comment, thread) : undefined
    if (!reply) unreadable.push(comment)
    else if ((reply.text || reply.quote) && !replies.has(reply.id)) replies.set(reply.id, reply)
  }
  return { replies: [...replies.values()].sort((a, b) => a.time - b.time), unreadable }
}
