/** Opens a link and replies to it as a guest, wherever it is kept. The link page runs this, and so does a node for a pasted link. */
import { z } from 'zod'
import { attempt } from '../../attempt.ts'
import { ignoreErrors, VivimError } from '../../errors.ts'
import { postLimits } from '../post.ts'
import { NONCE_BYTES, openBox, openLinkPackage, parseJson, sealBox } from '../share-package.ts'
import type { HostedAddress, LinkAddress, OwnAddress } from './address.ts'
import { toBase64, utf8 } from './cipher.ts'
import { type GuestDraft, type GuestReply, guestLimits, guestReply } from './guest-reply.ts'
import { privateBin } from './privatebin.ts'
import { type CommentDeps, commentOf, decryptComments, postComment, replyFields } from './replies.ts'
import { decryptUpload, type Upload } from './upload.ts'

export interface OpenedLink extends Omit<Upload, 'publicKey'> {
  /** Undefined if the link takes no replies. It is separate, so that the share can be shown first. */
  thread(): Promise<{ replies: GuestReply[]; unreadable: number } | undefined>
  /** Returns the reply as the others will see it. */
  reply(draft: GuestDraft): Promise<GuestReply>
}
export interface ReaderDeps extends CommentDeps {
  now(): number
}

/** A node and its guests encrypt the thread with the link's key, so that a tunnel's operator cannot read or write it. */
export const threadPurpose = (id: string): string => `link-thread/${id}`
export const replyPurpose = (id: string): string => `link-reply/${id}`
const MAX_THREAD_BYTES = 8 * 1024 * 1024

function requireSuccess(status: number): void {
  if (status === 404 || status === 403) throw new VivimError('not-found')
  if (status === 429) throw new VivimError('too-many-requests')
  if (status === 413) throw new VivimError('link-thread-full')
  if (status !== 200) throw new VivimError('peer-unreachable')
}

/** Posts a guest's reply, and returns its id. */
export async function sendReply(deps: ReaderDeps, address: LinkAddress, draft: GuestDraft): Promise<string> {
  if (address.kind === 'hosted') return await postComment(deps, address, draft)
  const { send, random } = deps
  const { origin, id, key } = address
  const nonce = random(NONCE_BYTES)
  const box = await sealBox(key, replyPurpose(id), utf8(JSON.stringify(draft)), nonce)
  const request = { headers: { 'content-type': 'application/json' }, body: JSON.stringify({ box: toBase64(box) }), limit: 4096 }
  requireSuccess((await send(`${origin}/s/${id}/replies`, request)).status)
  return toBase64(nonce)
}

async function openHosted({ send, now }: ReaderDeps, { host, id, secret }: HostedAddress): Promise<Omit<OpenedLink, 'reply'>> {
  const document = await privateBin(send, host).read(id)
  if (!document) throw new VivimError('not-found')
  const { publicKey, hasReplies, ...share } = await decryptUpload(secret, document)
  const author = share.author?.name || share.author?.handle || ''
  return {
    ...share,
    async thread() {
      if (!hasReplies) return undefined
      const thread = { id, secret, publicKey, author, units: share.content.units, now: now() }
      const { replies, unreadable } = await decryptComments(document.comments, thread)
      return { replies, unreadable: unreadable.length }
    },
  }
}

async function openOwn({ send }: ReaderDeps, { origin, id, key }: OwnAddress): Promise<Omit<OpenedLink, 'reply'>> {
  const { status, body } = await send(`${origin}/s/${id}/package`, { headers: {}, limit: postLimits.packageBytes + 1024 })
  requireSuccess(status)
  // Earlier releases do not answer this.
  const saving = await send(`${origin}/s/${id}/saving`, { headers: {}, limit: 4096 }).catch(ignoreErrors())
  return {
    ...(await openLinkPackage(id, key, body)),
    maySave: saving?.status === 200 && attempt(() => JSON.parse(new TextDecoder().decode(saving.body)).allowed) === true,
    async thread() {
      const answer = await send(`${origin}/s/${id}/replies`, { headers: {}, limit: MAX_THREAD_BYTES })
      if (answer.status === 404) return undefined
      requireSuccess(answer.status)
      const plain = await openBox(key, threadPurpose(id), answer.body)
      return { replies: parseJson(z.array(guestReply).max(2 * guestLimits.replies), plain), unreadable: 0 }
    },
  }
}

/** Opening can use up a view. Errors: `not-found`, `package-invalid`, `peer-unreachable`, and those of a link host. */
export async function openLink(deps: ReaderDeps, address: LinkAddress): Promise<OpenedLink> {
  const opened = await (address.kind === 'hosted' ? openHosted(deps, address) : openOwn(deps, address))
  return {
    ...opened,
    reply: async (draft) => ({
      id: await sendReply(deps, address, draft),
      by: 'guest',
      time: deps.now(),
      ...replyFields(draft.name, commentOf(draft), opened.content.units),
    }),
  }
}
