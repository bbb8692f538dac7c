import {
  type Audience,
  areApart,
  blocks,
  byId,
  type Conversation,
  isSecret,
  isUntitled,
  type Level,
  MAY,
  MUST,
  NEVER,
  PEOPLE,
  type Person,
  type Post,
  type Reply,
  type State,
} from './state.ts'

export const { min: and, max: or } = Math
export const only = (condition: unknown, level: Level = MUST): Level => (condition ? level : NEVER)
export const surelyIf = (condition: unknown): Level => (condition ? MUST : MAY)

/** One conversation, or those of a post. */
type Sources = string | undefined | readonly string[]

/** The conversations, their originals, and so on. */
const lineOf = (state: State, ids: Sources): Conversation[] =>
  [ids].flat().flatMap((id) => {
    const conversation = byId(state.conversations, id)
    return conversation ? [conversation, ...lineOf(state, conversation.original)] : []
  })
/** projects.md: a copy is private if its original is private. */
export const isPrivate = (state: State, id: Sources): boolean => lineOf(state, id).some((one) => one.isPrivate)
export const wasDeleted = (state: State, id: Sources): boolean => lineOf(state, id).some((one) => one.wasDeleted)

/** deleting.md: a token or an assistant cannot read a copy whose source is private or deleted. */
export function openToPrograms(state: State, source: Sources): Level {
  const isClosed = lineOf(state, source).some((one) => one.isPrivate || one.isDeleted)
  return only(!isClosed, surelyIf(!lineOf(state, source).some((one) => one.wasDeleted || one.mayBePrivate)))
}

/** The title and the words as the user sees them: passages as edited, and no passwords. A title that was a prompt follows the text. */
export function asShown(conversation: Conversation, leftOut: readonly number[] = []): string[] {
  const { title, turns, edit } = conversation
  const words = turns.filter((_, index) => !leftOut.includes(index)).flat()
  return [isUntitled(conversation) ? (words[0] as string) : title, ...words]
    .map((word) => (word === edit?.from ? edit.to : word))
    .filter((word) => !isSecret(word))
}

/** The saved copies of other people's private posts in a conversation's line. */
export const copiesIn = (state: State, source: Sources): Conversation[] => lineOf(state, source).filter((one) => one.savedFrom)

/** Whether a post holds a copy of a public post that is no longer public. */
export const outlivesPublicPost = (state: State, { source }: Post): boolean =>
  lineOf(state, source).some(({ owner, savedPost, savedFrom }) => {
    const post = byId(state.posts, savedPost)
    return post && !savedFrom && post.author !== owner && !(post.audience.public && isOut(post))
  })

/** Whether a copy may go to the circle: only while its author offers those words to every member. */
export function stands(state: State, { owner, savedPost, savedFrom, turns }: Conversation): Level {
  const post = byId(state.posts, savedPost)
  const { circle, except = [] } = post.audience
  const isBlockedMember = (one: Person): boolean => throughCircle(state, post, one) === MUST && !passesBlocks(state, post, one)
  const isForAll =
    !blocks(state, owner, post.author) && circle === savedFrom?.circle && except.length === 0 && !PEOPLE.some(isBlockedMember)
  const hasWords = turns.flat().every((word) => [...post.words, ...post.extras].includes(word))
  return only(circle && isForAll && hasWords, and(allows(state, post, owner), surelyIf(!savedFrom?.isInDoubt)))
}

/** A private conversation cannot be shared. A saved copy can go only to its author, or to the circle that it came through. */
export function maySend(state: State, source: Sources, { circle, people = [], ...open }: Audience): Level {
  const fits = (copy: Conversation): Level =>
    only(
      !open.public && !open.link && people.every((one) => one === copy.savedFrom?.author),
      circle ? only(circle === copy.savedFrom?.circle, stands(state, copy)) : MUST,
    )
  return and(only(!isPrivate(state, source)), ...copiesIn(state, source).map(fits))
}

/** A sent post gains no circle, person or public page, because its replies were written for those who had it. */
export const widens = (old: Audience, { circle, people = [], public: isPublic }: Audience): boolean =>
  !old.public && Boolean(isPublic || (circle && circle !== old.circle) || people.some((one) => !old.people?.includes(one)))

/** A reader could not keep a copy from someone whom the post or its original leaves out. */
export const mayBeCopied = (state: State, { audience, source }: Post): boolean =>
  !audience.except?.length && !(audience.circle && copiesIn(state, source).length > 0)

export const awaitsConsent = (post: Post): boolean => Boolean(post.stakeholder) && !post.quotes && post.answer !== 'granted'

export function isOut(post: Post): Level {
  const waits = post.timing === 'scheduled' || post.isHeld || awaitsConsent(post)
  return only(
    post.state === 'sent' && post.timing !== 'expired' && post.answer !== 'objected' && !waits,
    surelyIf(!post.isInDoubt),
  )
}

/** circles.md: members get the posts from their invitation on. Leaving, removal and becoming a viewer withdraw one's posts. */
export function throughCircle(state: State, post: Post, reader: Person): Level {
  const members = byId(state.circles, post.audience.circle)?.members ?? {}
  const [author, member] = [members[post.author], members[reader]]
  if (!author || author.isViewer || !member) return NEVER
  // moderation.md: a removal is final. circles.md: a member returns without their earlier posts.
  if (post.leftCircle === post.audience.circle) return NEVER
  return member.since < post.made ? MUST : or(member.earlier, only(member.since < post.opened, MAY))
}

/** moderation.md: a block takes private posts back, and one that was made during a block never reaches that person. */
const passesBlocks = (state: State, post: Post, reader: Person): Level =>
  only(!blocks(state, post.author, reader) && !post.barred.includes(reader))

/** Whether the author lets this person read the post. */
export function allows(state: State, post: Post, reader: Person): Level {
  const { audience, author } = post
  const followsSince = state.follows[`${reader} ${author}`] ?? Infinity
  // A share from a stranger waits as a request, which shows only its start.
  const isNamed = only(audience.people?.includes(reader), surelyIf(followsSince < post.made))
  const privately = and(or(isNamed, throughCircle(state, post, reader)), passesBlocks(state, post, reader))
  const openly = only(audience.public, surelyIf(followsSince < post.made))
  // A post that holds a copy is promised only to those who have its original.
  const originals = (audience.circle ? copiesIn(state, post.source) : []).map(({ savedPost }) => byId(state.posts, savedPost))
  const hasOriginals = originals.every((one) => one.author === reader || allows(state, one, reader) === MUST)
  return and(isOut(post), surelyIf(hasOriginals), or(openly, and(privately, only(!audience.except?.includes(reader)))))
}

export function readsPost(state: State, post: Post, reader: Person): Level {
  if (reader === post.author) return only(post.state !== 'revoked', surelyIf(post.state === 'sent' && post.timing !== 'expired'))
  // The reader's own block refuses what is new, and may hide what is older.
  const wasRefused = post.refusedBy.includes(reader)
  const accepts = blocks(state, reader, post.author) ? only(!wasRefused || post.audience.public, MAY) : surelyIf(!wasRefused)
  return and(
    allows(state, post, reader),
    accepts,
    only(!post.removedBy.includes(reader) || post.audience.public, surelyIf(!post.removedBy.includes(reader))),
  )
}

/** sharing.md: each stakeholder gets a copy to read. The request ends with the share. */
export const readsRequest = (state: State, post: Post, reader: Person): Level =>
  only(
    post.stakeholder === reader && post.state === 'sent' && post.timing !== 'expired',
    and(MAY, passesBlocks(state, post, reader), only(!post.audience.except?.includes(reader))),
  )

/** sharing.md: everyone who can see a post sees its replies. */
export function readsReply(state: State, reply: Reply, reader: Person): Level {
  const post = byId(state.posts, reply.post)
  const isCertain = !reply.isInDoubt && !areApart(state, reader, reply.author) && (!reply.wasPublic || reader === post.author)
  return only(!reply.isDeleted, and(readsPost(state, post, reader), surelyIf(isCertain && !post.audience.public)))
}
