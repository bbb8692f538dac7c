/** A member's side of anonymous posts: it keeps its credential and the circle's posts, and proves its membership. */

import { markProtective } from '../../../base/allowance.ts'
import type { ContextWith } from '../../../base/feature.ts'
import type { AnonymousStatus, anonymousPosts as methods } from '../../../contract/api/social/anonymous-posts.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import { type Cursor, type Did, toBase32 } from '../../../contract/ids.ts'
import type { Handlers } from '../../../contract/method.ts'
import { NONCE_BYTES } from '../../../contract/social/share-package.ts'
import { proveMembership, verifyCredential } from '../../../crypto/bbs.ts'
import type { Joining } from '../joining.ts'
import { can, findMember, type StoredCircle } from '../rules.ts'
import {
  type CirclesDeps,
  circleIdOf,
  epochKeys,
  epochName,
  hasAccepted,
  hasCurrentKey,
  joinedCircle,
  ownedCircle,
} from '../store.ts'
import type { Issuer } from './issuer.ts'
import { MIN_POSSIBLE_AUTHORS, possibleAuthors, postIdOf, scopeOf, sealRequest, subjectOf } from './request.ts'
import { credentialMessage, credentials, postMessage, postName, posts } from './store.ts'

type State = AnonymousStatus['state']
const refusals: Record<Exclude<State, 'ready'>, ConstructorParameters<typeof VivimError>> = {
  'off': ['forbidden', 'This circle does not allow anonymous posts.'],
  'not-allowed': ['forbidden', 'Your role in this circle does not allow posting.'],
  'too-few': ['forbidden', `Anonymous posts need at least ${MIN_POSSIBLE_AUTHORS} members who can post.`],
  'needs-relay': [
    'network-off',
    'An anonymous post needs a relay other than the owner’s node, or Tor. Add a relay with --relay.',
  ],
  'waiting': ['conflict', 'Your credential for the circle’s current key has not arrived yet.'],
}

export function receiveAnonymous(
  context: ContextWith<'clock' | 'records'>,
  { delivery }: CirclesDeps,
  joining: Pick<Joining, 'parkIfInvited'>,
): void {
  delivery.on(credentialMessage, async ({ account, from, body: { nonce, ...credential } }) => {
    const id = circleIdOf(from, nonce)
    const records = context.records(account)
    await joining.parkIfInvited(account, id)
    if (!(await hasAccepted(records, id))) return
    // A bad credential would make this member's posts fail, which would identify them.
    if (!(await verifyCredential(credential, scopeOf(id, credential.epoch), account))) throw new VivimError('proof-invalid')
    await records.update(async (batch) => {
      const known = await batch.get(credentials, id)
      if (credential.number >= (known?.number ?? 0) && (await hasAccepted(batch, id))) batch.put(credentials, id, credential)
    })
  })

  delivery.on(postMessage, async ({ account, from, body: { nonce, ...post } }) => {
    const circle = circleIdOf(from, nonce)
    await joining.parkIfInvited(account, circle)
    await context.records(account).update(async (batch) => {
      const name = postName(circle, post.id)
      const known = await batch.get(posts, name)
      if (!(await hasAccepted(batch, circle)) || (known && (post.text !== null || known.text === null))) return
      if (known) markProtective()
      batch.put(posts, name, { ...post, circle, time: Math.min(post.time, context.clock.now()) })
    })
  })
}

export function anonymousHandlers(
  context: ContextWith<'random' | 'records'>,
  { delivery, anonymousRoute }: CirclesDeps,
  issuer: Issuer,
): Handlers<typeof methods> {
  async function joined(account: Did, id: string): Promise<StoredCircle> {
    const circle = await joinedCircle(context.records(account), account, id)
    if (!circle) throw new VivimError('not-found')
    return circle
  }

  /** Reads only local data: any request to the owner would announce the post. */
  async function prepare(account: Did, circle: StoredCircle) {
    const records = context.records(account)
    if (!circle.settings.anonymous) return 'off'
    if (findMember(circle, account)?.state === 'invited') return 'waiting'
    if (!can(findMember(circle, account), 'share')) return 'not-allowed'
    if (possibleAuthors(circle).length < MIN_POSSIBLE_AUTHORS) return 'too-few'
    const isVerifier = circle.owner === account && (await delivery.isHome(account))
    const owner = await delivery.contact(account, circle.owner)
    if (!isVerifier && !(owner && anonymousRoute.reaches(owner))) return 'needs-relay'
    const credential = await records.get(credentials, circle.id)
    const epochKey = await records.get(epochKeys, epochName(circle.id, circle.epoch.id))
    if (!epochKey || credential?.epoch !== circle.epoch.id || !hasCurrentKey(circle)) return 'waiting'
    const send = (request: Uint8Array) => (owner && !isVerifier ? anonymousRoute.send(owner, request) : issuer.accept(request))
    return { credential, epochKey: epochKey.key, send }
  }

  return {
    async 'anonymous-posts.status'({ circle: id }, { account }) {
      const circle = await joined(account, id)
      const prepared = await prepare(account, circle)
      return { state: typeof prepared === 'string' ? prepared : 'ready', possibleAuthors: possibleAuthors(circle).length }
    },
    async 'anonymous-posts.list'({ circle, cursor, limit }, { account }) {
      await joined(account, circle)
      const { items, next } = await context.records(account).list(posts, { group: circle, cursor, limit })
      return {
        items: items.flatMap(({ value: { id, time, text } }) => (text === null ? [] : { id, text, published: time })),
        next: next as Cursor | null,
      }
    },
    async 'anonymous-posts.create'({ circle: id, text }, { account }) {
      const circle = await joined(account, id)
      const prepared = await prepare(account, circle)
      if (typeof prepared === 'string') throw new VivimError(...refusals[prepared])
      const post = { salt: toBase32(context.random(16)), text: text.toWellFormed() }
      const proof = await proveMembership(prepared.credential, scopeOf(id, circle.epoch.id), account, subjectOf(post))
      const request = await sealRequest(circle, prepared.epochKey, { ...post, proof }, context.random(NONCE_BYTES))
      await prepared.send(request).catch((cause: unknown) => {
        if (!isVivimError(cause, 'proof-invalid')) throw cause
        throw new VivimError('conflict', 'The owner’s node refused the proof, probably because the circle changed.', { cause })
      })
      return { id: postIdOf(id, post) }
    },
    async 'anonymous-posts.delete'({ circle: id, post: postId }, { account }) {
      await context.records(account).update(async (batch) => {
        const circle = await ownedCircle(batch, account, id)
        const post = await batch.get(posts, postName(id, postId))
        if (!post?.text) throw new VivimError('not-found')
        issuer.publish(batch, circle, { id: postId, time: post.time, text: null })
      })
      return {}
    },
  }
}
