/** Serves own shares to other nodes and to link holders. A denial looks the same as an unknown id. */

import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import type { FastifyPluginAsync } from 'fastify'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { PackageRef } from '../../../contract/social/post.ts'
import { NONCE_BYTES, wrapForLink } from '../../../contract/social/share-package.ts'
import type { Incoming } from '../../../network/delivery/index.ts'
import { PIECE_BYTES, postFetch, postPiece, postTicket, postView, wirePost } from '../rules/messages.ts'
import { decide } from '../rules/policy.ts'
import {
  circleOf,
  ignoringViews,
  isHeldFrom,
  loadAccess,
  requireApplied,
  reviewersOf,
  takeView,
  viewerOf,
} from '../store/access.ts'
import { mayPassOn } from '../store/circle-readers.ts'
import { keptPackages, shares } from '../store/collections.ts'
import { visiblePost } from '../store/post-for-reader.ts'
import { editionOf, sentTo } from '../store/recipients.ts'
import { awaitsCheck, awaitsConfirmation } from '../store/restore-hold.ts'
import type { AccessServices } from '../store/services.ts'
import type { SendingServices } from './services.ts'

export function answerRequests(deps: SendingServices): void {
  const { delivery } = deps

  const gate = {
    async groupOf({ account, from, body: { id } }: Incoming<{ id: string }>): Promise<string | null> {
      const access = await loadAccess(deps, account, id)
      const circle = access && circleOf(access, from)
      if (!circle) return null
      // A second copy of an edition tells its recipient nothing new.
      const isCurrent = access.progress.edition === editionOf(access.share)
      return isCurrent && (await sentTo(deps.context.records(account), id)).get(from) ? null : circle
    },
    refuse(): never {
      throw new VivimError('not-found')
    },
  }
  delivery.answer(
    postFetch,
    async ({ account, from, body }) => {
      const post = await visiblePost(deps, account, body.id, from)
      if (!post) throw new VivimError('not-found')
      if (post.audience === 'public') await deps.readers.add(account, post.id, from)
      return wirePost.parse(post)
    },
    gate,
  )
  delivery.answer(postView, async ({ account, from, body }) => (await takeView(deps, account, body.id, { id: from })).ref, gate)
  async function authorizePackage(account: Did, from: string, id: string, blob: string, offset = 0): Promise<PackageRef> {
    const access = await loadAccess(deps, account, id)
    const received = access ? undefined : await deps.posts.find(account, id)
    if (received?.package?.blob === blob && offset < received.package.size && (await mayPassOn(deps, account, from, received)))
      if ((await deps.context.records(account).get(keptPackages, id)) === blob)
        // Only a package that this post brought is served, because its author chose the blob id.
        return received.package
    const ref = access?.share.snapshot?.package
    if (!access || ref?.blob !== blob || offset >= ref.size) throw new VivimError('not-found')
    const { allowed } = decide(ignoringViews(access), await viewerOf(deps, access, from), 'view')
    if (!allowed && !(await reviewersOf(deps, access)).some((reviewer) => reviewer.id === from)) throw new VivimError('not-found')
    requireApplied(access.share)
    if (allowed && (await isHeldFrom(deps, access, from))) throw awaitsConfirmation()
    return ref
  }
  delivery.answer(postTicket, async ({ account, from, body: { id, blob } }) => {
    await authorizePackage(account, from, id, blob)
    return await deps.transfer.offer(account, blob, () => authorizePackage(account, from, id, blob))
  })
  delivery.answer(postPiece, async ({ account, from, body: { id, blob, offset } }) => {
    const ref = await authorizePackage(account, from, id, blob, offset)
    return {
      bytes: await buffer(
        deps.context.blobs.read(account, blob, { start: offset, end: Math.min(ref.size, offset + PIECE_BYTES) }),
      ),
    }
  })
}

/** The page at `/s/{id}` is the UI. It fetches the ciphertext from here and decrypts it with the key in the fragment. */
export const linkRoutes =
  (deps: AccessServices & Pick<SendingServices, 'delivery' | 'hosting'>): FastifyPluginAsync =>
  async (app) => {
    async function ownerOf(id: string): Promise<Did> {
      for (const { did } of deps.context.accounts()) {
        // First, because it waits for the other computers' mail, which may revoke the link.
        const isHome = await deps.delivery.isHome(did)
        const share = await deps.context.records(did).get(shares, id)
        if (!share || !(await deps.hosting.isActive(did)) || (await awaitsCheck(deps, did, share))) continue
        if (isHome) return did
        const access = await loadAccess(deps, did, id)
        if (access?.share.policy.link && decide(access.facts, { hasLink: true }, 'view').allowed)
          throw new VivimError('not-home', 'This node cannot serve the link now. Try again later.')
      }
      throw new VivimError('not-found')
    }

    app.get<{ Params: { id: string } }>('/s/:id/package', async ({ params: { id } }, reply) => {
      const account = await ownerOf(id)
      const { share, ref } = await takeView(deps, account, id, 'link')
      if ((await deps.context.blobs.size(account, ref.blob)) === undefined) throw new VivimError('blob-awaited')
      const wrapped = await wrapForLink(id, share.linkKey, ref.key, deps.context.random(NONCE_BYTES))
      async function* body(): AsyncIterable<Uint8Array> {
        yield wrapped
        yield* deps.context.blobs.read(account, ref.blob)
      }
      return reply
        .headers({
          'content-type': 'application/octet-stream',
          'content-length': wrapped.length + ref.size,
          'x-robots-tag': 'noindex',
        })
        .send(Readable.from(body(), { objectMode: false }))
    })
  }
