/**
 * Who may read what, once delivery has settled. Two rules stand above the manual: words reach only an audience that their own writer
 * chose, and words that were taken back reach nobody new. The other rules come from the manual, and never from what the code does.
 * Where a rule says MAY, nothing is promised, and the reader is one whom the writer chose.
 */
import { isDeepStrictEqual } from 'node:util'
import {
  type Audience,
  areApart,
  blocks,
  byId,
  type Conversation,
  isSecret,
  type Level,
  MAY,
  type Message,
  MUST,
  NEVER,
  type Party,
  type Person,
  type Post,
  type Reply,
  type State,
} from './state.ts'

const { min: and, max: or } = Math
const only = (condition: unknown, level: Level = MUST): Level => (condition ? level : NEVER)
const surelyIf = (condition: unknown): Level => (condition ? MUST : MAY)

/** The conversation, its original, and so on. */
function lineOf(state: State, id: string | undefined): Conversation[] {
  const conversation = byId(state.conversations, id)
  return conversation ? [conversation, ...lineOf(state, conversation.original)] : []
}
/** projects.md: a copy is private if its original is private. */
export const isPrivate = (state: State, id: string | undefined): boolean => lineOf(state, id).some((one) => one.isPrivate)
export const wasDeleted = (state: State, id: string | undefined): boolean => lineOf(state, id).some((one) => one.wasDeleted)

/** deleting.md: a token or an assistant cannot read a copy whose source is private or deleted. */
function openToPrograms(state: State, source: string | undefined): Level {
  const isClosed = lineOf(state, source).some((one) => one.isPrivate || one.isDeleted)
  return only(!isClosed, surelyIf(!wasDeleted(state, source)))
}

/** What leaves is what the user sees: passages as edited, and no passwords. */
export const asShown = ({ title, turns, edit }: Conversation, leftOut: readonly number[] = []): string[] =>
  [title, ...turns.filter((_, index) => !leftOut.includes(index)).flat()]
    .map((word) => (word === edit?.from ? edit.to : word))
    .filter((word) => !isSecret(word))

/** The saved copies of other people's private posts in a conversation's line. */
export const copiesIn = (state: State, source: string | undefined): Conversation[] =>
  lineOf(state, source).filter((one) => one.savedFrom)

/** Whether a copy may go to the circle: only while its author offers those words to every member. */
function stands(state: State, { owner, savedPost, savedFrom, turns }: Conversation): Level {
  const post = byId(state.posts, savedPost)
  const { circle, except = [] } = post.audience
  const isForAll =
    circle === savedFrom?.circle && except.length === 0 && !post.barred.some((one) => byId(state.circles, circle)?.members[one])
  const hasWords = turns.flat().every((word) => [...post.words, ...post.extras].includes(word))
  return only(circle && isForAll && hasWords, and(allows(state, post, owner), surelyIf(!savedFrom?.isInDoubt)))
}

/** A private conversation cannot be shared. A saved copy can go only to its author, or to the circle that it came through. */
export function maySend(state: State, source: string | undefined, { circle, people = [], ...open }: Audience): Level {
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

function isOut(post: Post): Level {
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
function allows(state: State, post: Post, reader: Person): Level {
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
const readsRequest = (state: State, post: Post, reader: Person): Level =>
  only(
    post.stakeholder === reader && post.state === 'sent' && post.timing !== 'expired',
    and(MAY, passesBlocks(state, post, reader), only(!post.audience.except?.includes(reader))),
  )

/** sharing.md: everyone who can see a post sees its replies. */
function readsReply(state: State, reply: Reply, reader: Person): Level {
  const post = byId(state.posts, reply.post)
  const isCertain = !reply.isInDoubt && !areApart(state, reader, reply.author) && (!reply.wasPublic || reader === post.author)
  return only(!reply.isDeleted, and(readsPost(state, post, reader), surelyIf(isCertain && !post.audience.public)))
}

type Found = [words: readonly string[], level: Level]

/** A quote stays while the quoted post is out and lets the quoter read it. It shows only text that the post still has. */
function inPost(state: State, post: Post, level: Level, isOpen: (post: Post) => Level = () => MUST): Found[] {
  const quoted = byId(state.posts, post.quotes)
  // A copy's text ends with its original.
  const copied = and(
    level,
    ...(post.audience.circle ? copiesIn(state, post.source) : []).map((copy) =>
      or(stands(state, copy), only(post.state !== 'sent', MAY)),
    ),
  )
  const found: Found[] = [
    [[post.comment], level],
    [post.words, copied],
    [post.extras, and(copied, MAY)],
  ]
  if (!quoted) return found
  const isQuoted = and(level, MAY, allows(state, quoted, post.author), only(!quoted.audience.forbidsQuotes), isOpen(quoted))
  return [...found, [[quoted.comment, ...quoted.words, ...quoted.extras], isQuoted]]
}

/** messages.md: a message reaches those who are members when it is sent. "Delete for everyone" reaches all who got it. */
function inMessage(state: State, message: Message, reader: Person, isOpen: Level): Found[] {
  const kept = only(!message.isWithdrawn && !message.deletedBy.includes(reader), surelyIf(!blocks(state, reader, message.author)))
  const holds = and(kept, message.holders[reader] ?? NEVER)
  const earlier = message.earlier.flatMap(({ word, readers }) => (readers.includes(reader) ? word : []))
  return [
    [[message.word], and(kept, message.readers[reader] ?? NEVER, or(isOpen, MAY))],
    [earlier, and(holds, MAY)],
    [message.shared, and(holds, isOpen)],
    [message.extras, and(holds, isOpen, MAY)],
  ]
}

/** What is on a person's computer. For a program, `opens` closes the person's own copies of some conversations. */
function onComputer(state: State, reader: Person, as: 'owner' | 'token' | 'assistant'): Found[] {
  const opens = (owner: Person, source: string | undefined): Level =>
    as === 'owner' || owner !== reader ? MUST : openToPrograms(state, source)
  // projects.md: a post is hidden with the private copy that was saved from it.
  const hasPrivateCopy = (post: Post): boolean =>
    state.conversations.some(({ id, owner, savedPost }) => savedPost === post.id && opens(owner, id) < MUST)
  const isOpen = (post: Post): Level => and(opens(post.author, post.source), surelyIf(!hasPrivateCopy(post)))
  // An assistant is promised the library. It gets the posts of the circles that it was given, and no chat messages.
  const social = surelyIf(as !== 'assistant')

  const library = state.conversations.flatMap((one): Found[] => {
    const level = only(one.owner === reader && !one.isDeleted, opens(reader, one.id))
    const both = [one.title, ...one.turns.flat(), ...(one.edit ? [one.edit.to] : [])]
    return [
      [as === 'assistant' ? asShown(one) : both, level],
      [one.notes, and(level, social)],
      [one.extras, and(level, MAY)],
      [[one.title], only(one.owner === reader && as === 'owner' && one.wasLeftOut, MAY)],
    ]
  })
  const posts = state.posts.flatMap((post): Found[] => {
    const level = and(or(readsPost(state, post, reader), readsRequest(state, post, reader)), isOpen(post), social)
    // sharing.md: the author's list shows a revoked share by its title or comment. The share's choices name what is hidden.
    const source = byId(state.conversations, post.source)
    const remains =
      post.state === 'revoked' ? [post.comment, ...(source?.isDeleted === true ? [] : [source?.title ?? ''])] : post.hidden
    return [...inPost(state, post, level, isOpen), [remains, only(post.author === reader, and(MAY, isOpen(post)))]]
  })
  const replies = state.replies.map((reply): Found => {
    const level = and(readsReply(state, reply, reader), social, or(MAY, isOpen(byId(state.posts, reply.post))))
    return [[reply.word], or(level, only(reply.author === reader, MAY))]
  })
  const messages =
    as === 'assistant' ? [] : state.messages.flatMap((one) => inMessage(state, one, reader, opens(one.author, one.source)))
  const typed: Found = [[...state.alwaysHidden[reader], ...state.unsent[reader]], only(as !== 'assistant', MAY)]
  return [...library, ...posts, ...replies, ...messages, typed]
}

/** Anyone can read a public post. Only replies that were public show there, and a link's reader sees none. */
function onTheWeb(state: State, by: 'public' | 'link'): Found[] {
  const levelOf = (post: Post): Level => only(post.author === 'ada' && post.audience[by], isOut(post))
  const replies = state.replies.filter(({ wasPublic, isDeleted }) => by === 'public' && wasPublic && !isDeleted)
  return [
    ...state.posts.flatMap((post) => inPost(state, post, levelOf(post))),
    ...replies.map(({ word, post }): Found => [[word], and(MAY, levelOf(byId(state.posts, post)))]),
  ]
}

function levelsIn(state: State, party: Party): Map<string, Level> {
  const found =
    party === 'visitor' || party === 'link reader'
      ? onTheWeb(state, party === 'visitor' ? 'public' : 'link')
      : party === 'token' || party === 'assistant'
        ? onComputer(state, 'ada', party)
        : onComputer(state, party === 'laptop' ? 'ada' : party, 'owner')
  const levels = new Map<string, Level>()
  for (const [words, level] of found) for (const word of words) levels.set(word, or(levels.get(word) ?? NEVER, level))
  return levels
}

/** Returns the level of any planted word for this party. */
export function levelsFor(state: State, party: Party): (word: string) => Level {
  const levelIn =
    (one: State, levels = levelsIn(one, party)) =>
    (word: string) =>
      levels.get(word) ?? NEVER
  const { backup, restored } = state
  if (!backup || !restored) return levelIn(state)
  // backup.md: after any restore, links stay closed until they are confirmed.
  if (party === 'link reader' && !restored.linksAreKept) return () => NEVER
  const [now, before, then, kept] = [levelIn(state), levelIn(restored.before), levelIn(backup), levelIn(restored.kept)]
  // backup.md: so do public pages, unless a friend returns a later version.
  const isHeld = party === 'visitor' && !restored.linksAreKept
  // backups.md: a restore promises only what the backup held. Ada's friends have lost nothing, so they get nothing back.
  const returns = only(party !== 'bo' && party !== 'cy' && !isHeld, MAY)
  // deleting.md: a post that a friend returns has no known source, which can close it to a token.
  // delivery.md: a share that was changed after the backup loses its link.
  const wasChanged = backup.posts.some(
    (post) => post.audience.link && !isDeepStrictEqual(post, byId(restored.before.posts, post.id)),
  )
  const promised = surelyIf(party !== 'token' && !isHeld && !(party === 'link reader' && wasChanged))
  return (word) => or(and(now(word), or(MAY, and(promised, before(word), then(word)))), and(returns, kept(word)))
}
