/** The planted words that each party must, may and must not read, by the rules of `model.ts`. */
import { isDeepStrictEqual } from 'node:util'
import { allowedBy } from './exceptions.ts'
import {
  allows,
  and,
  asShown,
  copiesIn,
  isOut,
  mayBeCopied,
  only,
  openToPrograms,
  or,
  outlivesPublicPost,
  readsPost,
  readsReply,
  readsRequest,
  stands,
  surelyIf,
} from './model.ts'
import {
  blocks,
  byId,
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
  sourcesOf,
} from './state.ts'

type Found = [words: readonly string[], level: Level]

/** A quote stays while the quoted post is out and lets the quoter read it. It shows only text that the post still has. */
function inPost(state: State, post: Post, level: Level, isOpen: (post: Post) => Level = () => MUST): Found[] {
  const quoted = byId(state.posts, post.quotes)
  // A copy's text ends with its original.
  const copied = and(
    level,
    outlivesPublicPost(state, post) ? allowedBy('public copy') : MUST,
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
  const isQuoted = and(
    level,
    MAY,
    allows(state, quoted, post.author),
    only(!quoted.audience.forbidsQuotes && !blocks(state, post.author, quoted.author)),
    isOpen(quoted),
  )
  return [...found, [[quoted.comment, ...quoted.words, ...quoted.extras], isQuoted]]
}

const inReply = ({ word, earlier }: Reply, reader: Person, level: Level): Found[] => [
  [[word], level],
  [earlier.flatMap((one) => (one.readers.includes(reader) ? one.word : [])), and(level, MAY)],
]

/** The words that a person's export of posts may hold. It leaves out the posts that they may not copy. */
export function exportable(state: State, reader: Person): string[] {
  const posts = state.posts.filter((post) => post.author === reader || mayBeCopied(state, post))
  const replies = state.replies.filter(({ post }) => byId(posts, post))
  return [
    ...posts.flatMap((post) => inPost(state, post, readsPost(state, post, reader))),
    ...replies.flatMap((reply) => inReply(reply, reader, readsReply(state, reply, reader))),
  ].flatMap(([words, level]) => (level === NEVER ? [] : words))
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

/** The words on a person's computer. For a program, `opens` closes the person's own copies of some conversations. */
function onComputer(state: State, reader: Person, as: 'owner' | 'token' | 'assistant'): Found[] {
  const opens = (owner: Person, source: string | undefined | string[]): Level =>
    as === 'owner' || owner !== reader ? MUST : openToPrograms(state, source)
  // projects.md: a post is hidden with the private copy that was saved from it.
  const hasPrivateCopy = (post: Post): boolean =>
    state.conversations.some(({ id, owner, savedPost }) => savedPost === post.id && opens(owner, id) < MUST)
  const isOpen = (post: Post): Level => and(opens(post.author, sourcesOf(post)), surelyIf(!hasPrivateCopy(post)))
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
      post.state === 'revoked'
        ? [post.comment, ...(source?.isDeleted === true ? [] : [source?.title ?? '', post.words[0] ?? ''])]
        : post.hidden
    return [...inPost(state, post, level, isOpen), [remains, only(post.author === reader, and(MAY, isOpen(post)))]]
  })
  const replies = state.replies.flatMap((reply): Found[] => {
    const level = and(readsReply(state, reply, reader), social, or(MAY, isOpen(byId(state.posts, reply.post))))
    return inReply(reply, reader, or(level, only(reply.author === reader, MAY)))
  })
  // uploads.md: an upload is closed to programs until Ada allows it, and so is a session that she made private or deleted.
  const uploads = state.uploads.map(({ words, original, isAllowed, isUndone }): Found => {
    const isOpen = as === 'owner' ? MUST : only(isAllowed, opens(reader, original))
    return [words, only(reader === 'ada' && !isUndone, and(isOpen, surelyIf(!original)))]
  })
  const messages =
    as === 'assistant' ? [] : state.messages.flatMap((one) => inMessage(state, one, reader, opens(one.author, one.source)))
  const typed: Found = [[...state.alwaysHidden[reader], ...state.unsent[reader]], only(as !== 'assistant', MAY)]
  return [...library, ...posts, ...replies, ...messages, ...uploads, typed]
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
  const { files } = state
  if (party === 'file reader')
    return new Map([
      ...files.extras.map((word) => [word, allowedBy('file')] as const),
      ...files.words.map((word) => [word, MUST] as const),
    ])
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
  if (!backup || !restored || party === 'file reader') return levelIn(state)
  // backup.md: after any restore, links stay closed until they are confirmed.
  if (party === 'link reader' && !restored.linksAreKept) return () => NEVER
  const [now, before, then, kept] = [levelIn(state), levelIn(restored.before), levelIn(backup), levelIn(restored.kept)]
  // backup.md: so do public pages, unless a friend returns a later version.
  const isHeld = party === 'visitor' && !restored.linksAreKept
  // backups.md: a restore promises only what the backup held. Ada's friends have lost nothing, so they get nothing back.
  const returns = only(party !== 'bo' && party !== 'cy' && !isHeld, allowedBy('lost disk'))
  // deleting.md: a post that a friend returns has no known source, which can close it to a token.
  // delivery.md: a share that was changed after the backup loses its link.
  const wasChanged = backup.posts.some(
    (post) => post.audience.link && !isDeepStrictEqual(post, byId(restored.before.posts, post.id)),
  )
  const promised = surelyIf(party !== 'token' && !isHeld && !(party === 'link reader' && wasChanged))
  return (word) => or(and(now(word), or(MAY, and(promised, before(word), then(word)))), and(returns, kept(word)))
}
