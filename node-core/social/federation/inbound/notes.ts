/** Converts remote Notes and similar objects to posts. */
import { LRUCache } from 'lru-cache'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { StoredPost } from '../../../contract/social/post.ts'
import type { Clock } from '../../../ports/clock.ts'
import { postIdOf } from '../../sharing/index.ts'
import type { Actors } from '../remote/actors.ts'
import type { Client } from '../remote/client.ts'
import {
  addressesOf,
  type Document,
  documentsOf,
  hasType,
  idOf,
  idsOf,
  isDocument,
  isPublic,
  listOf,
  PUBLIC,
  sameOrigin,
  textOf,
  timeOf,
} from '../vocabulary.ts'
import { readContent } from './content.ts'

/** A public object from its origin, with its verified author. */
export interface FetchedObject {
  readonly object: Document
  readonly post: StoredPost
}
export interface FetchPost {
  (account: Did, url: string): Promise<FetchedObject>
  /** Drops the cached result. */
  forget(url: string): void
}

const AUTOMATIC = ['automaticApproval', 'always']
const MANUAL = ['manualApproval', 'approvalRequired']

export const isPost = (object: Document): boolean =>
  hasType(object, 'Note', 'Article', 'Page', 'Question', 'Image', 'Video', 'Audio', 'Event', 'ChatMessage', 'Document')

/** Videos and events may name their channel or group beside their author. */
export const authorsOf = (object: Document): string[] => {
  const named = [...listOf(object['actor']), ...listOf(object['attributedTo'])]
  const isGroup = (one: unknown): number => Number(isDocument(one) && hasType(one, 'Group'))
  return idsOf(named.sort((a, b) => isGroup(a) - isGroup(b)))
}

/** Error: `forbidden` unless `author` wrote the object and it is on the author's host. */
export function readPost(object: Document, author: string, now: number): Omit<StoredPost, 'id' | 'author'> {
  const key = idOf(object['id'])
  if (!key || !sameOrigin(key, author) || !authorsOf(object).includes(author))
    throw new VivimError('forbidden', 'The object does not belong to the actor.')
  const open = isPublic(object)
  const published = timeOf(object['published'], now) ?? now
  const updated = timeOf(object['updated'], now)
  const page = documentsOf(object['url']).find((link) => textOf(link, 'mediaType', 20).startsWith('text/html'))
  return {
    key,
    audience: open ? 'public' : 'direct',
    ...(open && !addressesOf(object, ['to']).includes(PUBLIC) && { unlisted: true }),
    published,
    ...(updated !== undefined && { updated }),
    revision: updated ?? published,
    ...rulesOf(object, []),
    url: idOf(page ?? object['url']) ?? key,
    content: readContent(object),
  }
}

/**
 * The interactions that the author's server will accept, and those of them that it must approve.
 * @param viewer the viewer's actor URL, and the author's collections that contain the viewer
 */
export function rulesOf(object: Document, viewer: readonly string[]): Pick<StoredPost, 'permissions' | 'needsApproval'> {
  const [policy = {}] = documentsOf(object['interactionPolicy'])
  const allows = (name: string, lists = [...AUTOMATIC, ...MANUAL], ids: readonly string[] = [PUBLIC, ...viewer]): boolean => {
    const [rule] = documentsOf(policy[name])
    const allowed = rule && addressesOf(rule, lists)
    return !allowed || allowed.some((id) => ids.includes(id))
  }
  const open = isPublic(object)
  const isAddressed = addressesOf(object).some((id) => id === viewer[0])
  const isClosed = object['commentsEnabled'] === false || object['repliesModerationOption'] === 'closed'
  const permissions = {
    view: true,
    react: allows('canLike'),
    comment: !isClosed && (isAddressed || allows('canReply')),
    reshare: open && allows('canAnnounce'),
    quote: open && allows('canQuote'),
    save: true,
  }
  // A rule that names the viewer outranks one for everybody.
  const repliesAtOnce =
    allows('canReply', AUTOMATIC, viewer) || (allows('canReply', AUTOMATIC) && !allows('canReply', MANUAL, viewer))
  const needsApproval: StoredPost['needsApproval'] = []
  if (!isAddressed && !repliesAtOnce) needsApproval.push('comment')
  // Even an automatic approval of a quote has to be asked for. A server that publishes no rule does not know the request.
  if (documentsOf(policy['canQuote']).length > 0) needsApproval.push('quote')
  return { permissions, ...(policy['canReply'] || policy['canQuote'] ? { needsApproval } : {}) }
}

/** Reads an object that was fetched from its own id. Errors: `not-found` unless it is a public post; `forbidden`. */
export function readFetched(object: Document, now: number): FetchedObject {
  const [author] = authorsOf(object)
  if (!author || !isPost(object) || !isPublic(object)) throw new VivimError('not-found', 'The object is not a public post.')
  const post = readPost(object, author, now)
  return { object, post: { ...post, id: postIdOf(author, post.key), author } }
}

/** The object's `audience`, if that is a group (FEP-1b12). Some servers put a collection there. */
export async function groupNamedBy(actors: Actors, account: Did, object: Document): Promise<string | undefined> {
  const id = idsOf(object['audience']).find((one) => one !== PUBLIC)
  if (!id) return undefined
  const actor = await actors.get(account, id).catch((error: unknown) => {
    if (!isVivimError(error)) throw error
  })
  return actor?.isGroup ? actor.id : undefined
}

/** Fetches a public post from its origin. The result is kept briefly, because each follower of a resharer asks for it. */
export function createPostFetcher(client: Client, actors: Actors, clock: Clock): FetchPost {
  const recent = new LRUCache<string, FetchedObject, Did>({
    max: 100,
    ttl: 10_000,
    ignoreFetchAbort: true,
    async fetchMethod(url, _stale, { context: account }) {
      const { object, post } = readFetched(await client.get(account, url), clock.now())
      const group = await groupNamedBy(actors, account, object)
      return { object, post: group ? { ...post, group } : post }
    },
  })
  const fetchPost = (account: Did, url: string) => recent.forceFetch(url, { context: account })
  return Object.assign(fetchPost, { forget: (url: string) => void recent.delete(url) })
}
