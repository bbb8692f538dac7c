/** The steps of a schedule, and what each one changes in the model. */
import { asShown, awaitsConsent, copiesIn, isPrivate, maySend, readsPost, throughCircle, wasDeleted } from './model.ts'
import { restore } from './restore.ts'
import {
  type Audience,
  areApart,
  blocks,
  byId,
  type Group,
  MAY,
  MUST,
  NEVER,
  othersThan,
  PEOPLE,
  type Person,
  type Post,
  type State,
  without,
  wordOf,
} from './state.ts'

type OfConversation = { conversation: string }
type OfPost = { post: string }
type OfMember = { group: string; who: Person }
type Nothing = Record<never, never>
/** The share dialog's choices. The word is hidden first, and then the turn is left out. */
type Choices = { conversation?: string | undefined; hide?: string | undefined; leaveOut?: number | undefined }

export interface Inputs {
  editPassage: OfConversation
  undoEdit: OfConversation
  note: OfConversation
  setPrivate: OfConversation & { to: boolean }
  delete: OfConversation
  /** `grown` is the provider's next export, with one more turn. `export` is VIVIM's own, from just before the deletion. */
  importAgain: OfConversation & { from: 'same' | 'grown' | 'export'; bringBack?: boolean }
  fork: OfConversation & { by: 'branch' | 'continuation' }
  save: OfPost
  alwaysHide: { words: string[] }

  share: Choices & {
    audience: Audience
    /** The audience is chosen as "All my friends". */
    friends?: boolean | undefined
    timing?: 'scheduled' | 'expiring' | undefined
    draft?: boolean | undefined
    ask?: Person | undefined
    quote?: string | undefined
  }
  confirm: OfPost
  /** With `meanwhile`, Ada's other computer saves the share with its old choices before the two have synced. */
  restrict: OfPost & Choices & { meanwhile?: boolean }
  showAll: OfPost
  setAudience: OfPost & { audience: Audience }
  setTiming: OfPost & { timing: 'expiring' | undefined }
  update: OfPost
  follow: OfPost & { to: boolean }
  answer: OfPost & { answer: 'granted' | 'objected' }
  revoke: OfPost
  removeCopy: OfPost
  reply: OfPost
  deleteReply: { reply: string }

  block: { who: Person }
  unblock: { who: Person }
  befriend: { who: Person }
  endFollow: { who: Person; how: 'unfollow' | 'remove-follower' }
  removeMember: OfMember
  addMember: OfMember
  removePost: OfPost & { group: string }
  removeReply: { group: string; reply: string }
  leave: { group: string }
  setRole: OfMember & { role: 'viewer' | 'member' }
  setHistory: { group: string; to: boolean }
  rotateKey: { group: string }
  deleteCircle: { group: string }
  createCircle: Nothing

  send: Choices & { group: string }
  editMessage: { message: string }
  deleteMessage: { message: string; everyone: boolean }
  deleteChat: { group: string }

  goAway: { how: 'off' | 'disconnected' }
  comeBack: Nothing
  /** Hours pass: scheduled posts start, and expiring ones end. */
  wait: Nothing
  backUp: Nothing
  restore: { merge: boolean }
  keepLinks: Nothing
}
export type Kind = keyof Inputs
export type Step<K extends Kind = Kind> = {
  [One in K]: Inputs[One] & {
    kind: One
    actor: Person
    onLaptop?: boolean
    /** The rules forbid it. The node may refuse it or not, but nobody else may get its text. */
    isForbidden?: boolean
  }
}[K]

/** What a step makes is named after the step. */
export const idOf = (what: string, step: number): string => `${what}${step}`
export const groupOf = (state: State, id: string): Group => byId([...state.circles, ...state.chats], id)

function chosen(state: State, actor: Person, { conversation: id, hide, leaveOut }: Choices) {
  const conversation = byId(state.conversations, id)
  const [hidden, leftOut] = [hide ? [hide] : [], leaveOut === undefined ? [] : [leaveOut]]
  const shown = (words: string[] = []): string[] => without(words, ...hidden, ...state.alwaysHidden[actor])
  const words = shown(conversation && asShown(conversation, leftOut))
  return { source: id, words, extras: shown(conversation?.extras), hidden, leftOut, version: conversation?.version ?? 0 }
}

/** The post is about to reach its audience. A check happens when text leaves. */
function open(state: State, post: Post): void {
  post.opened = state.now
  for (const other of othersThan(post.author)) {
    if (blocks(state, post.author, other)) post.barred.push(other)
    if (blocks(state, other, post.author)) post.refusedBy.push(other)
  }
  if (post.timing === 'scheduled' || awaitsConsent(post)) return
  post.isHeld = isPrivate(state, post.source)
  post.isInDoubt ||= post.isHeld || wasDeleted(state, post.source)
}

/** Takes the text from the conversation again. */
function recompose(state: State, post: Post): void {
  const conversation = byId(state.conversations, post.source)
  const unwanted = [...post.hidden, ...state.alwaysHidden[post.author]]
  // redaction.md: a word that has left the list can stay hidden in a share.
  const shown = without(asShown(conversation, post.leftOut), ...unwanted)
  post.words = without(shown, ...post.listed)
  post.extras = [...without(conversation.extras, ...unwanted), ...without(shown, ...post.words)]
  post.listed.push(...state.alwaysHidden[post.author])
  post.version = conversation.version
}

/** What has not arrived yet may be cancelled or refused. */
function interrupt(state: State, ...people: Person[]): void {
  for (const message of state.messages.filter(({ isOnItsWay }) => isOnItsWay))
    for (const levels of [message.readers, message.holders])
      for (const reader of othersThan(message.author))
        if (levels[reader] && (people.includes(reader) || people.includes(message.author))) levels[reader] = MAY
}

/** Nothing says whether a viewer's posts return with the right to post. */
function losePosting(state: State, group: string, who: Person): void {
  for (const post of state.posts) post.isInDoubt ||= post.author === who && post.audience.circle === group
}
function depart(state: State, group: string, who: Person): void {
  delete groupOf(state, group).members[who]
  for (const post of state.posts)
    if (post.author === who && post.audience.circle === group && post.state === 'sent') post.leftCircle = group
  losePosting(state, group, who)
  interrupt(state, who)
}

const receives = (state: State, group: string, author: Person, reader: Person): boolean =>
  Boolean(groupOf(state, group).members[reader]) && !areApart(state, author, reader)

const effects: { [K in Kind]: (state: State, step: Step<K>) => void } = {
  editPassage(state, { conversation: id }) {
    const conversation = byId(state.conversations, id)
    conversation.edit = { from: conversation.turns[0]?.[1] as string, to: wordOf('edit', state.now) }
    conversation.version++
  },
  undoEdit(state, { conversation: id }) {
    const conversation = byId(state.conversations, id)
    conversation.edit = undefined
    conversation.version++
  },
  note: (state, { conversation }) => byId(state.conversations, conversation).notes.push(wordOf('note', state.now)),
  setPrivate(state, { conversation, to }) {
    byId(state.conversations, conversation).isPrivate = to
    for (const post of state.posts) post.isHeld &&= isPrivate(state, post.source)
  },
  delete(state, { conversation: id }) {
    const conversation = byId(state.conversations, id)
    Object.assign(conversation, { isDeleted: true, wasDeleted: true, notes: [], edit: undefined })
    conversation.version++
  },
  importAgain(state, { conversation: id, from, bringBack }) {
    const conversation = byId(state.conversations, id)
    if (bringBack) conversation.isDeleted = false
    conversation.wasLeftOut ||= conversation.isDeleted
    if (from !== 'grown') return
    const added = [wordOf('ask', state.now), wordOf('answer', state.now)]
    conversation.turns.push(added)
    conversation.version++
    // An automatic update pauses for several reasons, so it is not promised.
    for (const post of state.posts)
      if (post.source === id && post.isFollowing && !conversation.isDeleted && !isPrivate(state, id))
        post.extras.push(...without(asShown(conversation, post.leftOut), ...post.hidden, ...state.alwaysHidden[post.author]))
  },
  fork(state, { conversation: original, actor: owner, by }) {
    const { now, conversations } = state
    const source = byId(conversations, original)
    const inherited = by === 'branch' ? structuredClone(source.turns) : [asShown(source).slice(1)]
    const turns = [...inherited, [wordOf('ask', now), wordOf('answer', now)]]
    conversations.push({
      id: idOf(by, now),
      owner,
      title: wordOf('title', now),
      turns,
      extras: [],
      notes: [],
      version: 0,
      original,
    })
  },
  save(state, { post: id, actor }) {
    const post = byId(state.posts, id)
    const quoted = byId(state.posts, post.quotes)
    const { title } = byId(state.conversations, post.source)
    const circle = throughCircle(state, post, actor) ? post.audience.circle : undefined
    state.conversations.push({
      id: idOf('copy', state.now),
      owner: actor,
      title,
      turns: [without(post.words, title)],
      extras: [post.comment, ...post.extras, ...(quoted ? [quoted.comment, ...quoted.words, ...quoted.extras] : [])],
      notes: [],
      version: 0,
      savedPost: id,
      original: post.author === actor ? post.source : undefined,
      savedFrom: post.author === actor || post.audience.public ? undefined : { author: post.author, circle },
    })
  },
  alwaysHide(state, { actor, words }) {
    state.alwaysHidden[actor] = words
  },

  share(state, { actor, audience, timing, draft, ask, quote, ...choices }) {
    const { now } = state
    const post: Post = {
      ...chosen(state, actor, choices),
      id: idOf('post', now),
      author: actor,
      comment: wordOf('post', now),
      audience,
      timing,
      made: now,
      opened: now,
      listed: [...state.alwaysHidden[actor]],
      barred: [],
      refusedBy: [],
      removedBy: [],
      quotes: quote,
      stakeholder: ask ?? byId(state.posts, quote)?.author,
      state: draft ? 'draft' : 'sent',
    }
    state.posts.push(post)
    if (!draft) open(state, post)
  },
  confirm(state, { post: id }) {
    open(state, Object.assign(byId(state.posts, id), { state: 'sent' }))
  },
  restrict(state, { post: id, hide, leaveOut }) {
    const post = byId(state.posts, id)
    if (hide) post.hidden.push(hide)
    if (leaveOut !== undefined) post.leftOut.push(leaveOut)
    const left =
      leaveOut === undefined ? [...post.words, ...post.extras] : asShown(byId(state.conversations, post.source), post.leftOut)
    const stays = (word: string): boolean => word !== hide && left.includes(word)
    // The list of words to hide in every new share may apply to an edit too.
    const listed = post.words.filter((word) => state.alwaysHidden[post.author].includes(word))
    post.listed.push(...listed)
    post.words = without(post.words, ...listed).filter(stays)
    post.extras = [...post.extras, ...listed].filter(stays)
  },
  showAll(state, { post: id }) {
    recompose(state, Object.assign(byId(state.posts, id), { hidden: [], leftOut: [] }))
  },
  setAudience(state, { post: id, audience }) {
    const post = Object.assign(byId(state.posts, id), { audience, opened: state.now })
    post.refusedBy.push(...PEOPLE.filter((other) => blocks(state, other, post.author)))
  },
  setTiming(state, { post: id, timing }) {
    const post = byId(state.posts, id)
    const wasScheduled = post.timing === 'scheduled'
    post.timing = timing
    if (wasScheduled) open(state, post)
  },
  update: (state, { post }) => recompose(state, byId(state.posts, post)),
  follow(state, { post, to }) {
    byId(state.posts, post).isFollowing = to
  },
  answer(state, { post: id, answer }) {
    const post = byId(state.posts, id)
    const hasWaited = awaitsConsent(post) && post.opened === post.made
    post.answer = answer
    if (hasWaited && answer === 'granted') open(state, post)
    // A share that returns when an objection ends may count as leaving again.
    else post.isInDoubt ||= isPrivate(state, post.source)
  },
  revoke(state, { post }) {
    byId(state.posts, post).state = 'revoked'
  },
  removeCopy: (state, { post, actor }) => byId(state.posts, post).removedBy.push(actor),
  reply({ now, replies, posts }, { post, actor }) {
    const wasPublic = byId(posts, post).audience.public === true
    replies.push({ id: idOf('reply', now), author: actor, post, word: wordOf('reply', now), wasPublic })
  },
  deleteReply(state, { reply }) {
    byId(state.replies, reply).isDeleted = true
  },

  block(state, { actor, who }) {
    state.blocks.push(`${actor} ${who}`)
    delete state.follows[`${actor} ${who}`]
    delete state.follows[`${who} ${actor}`]
    interrupt(state, actor, who)
  },
  unblock(state, { actor, who }) {
    state.blocks = without(state.blocks, `${actor} ${who}`)
  },
  befriend(state, { actor, who }) {
    state.follows[`${actor} ${who}`] ??= state.now
    state.follows[`${who} ${actor}`] ??= state.now
  },
  endFollow(state, { actor, who, how }) {
    delete state.follows[how === 'unfollow' ? `${actor} ${who}` : `${who} ${actor}`]
  },
  removeMember: (state, { group, who }) => depart(state, group, who),
  addMember(state, { group: id, who }) {
    const group = groupOf(state, id)
    group.members[who] = { since: state.now, earlier: group.hasHistory ? MUST : NEVER }
  },
  removePost(state, { group, post }) {
    Object.assign(byId(state.posts, post), { leftCircle: group, isInDoubt: true })
  },
  removeReply(state, { reply }) {
    byId(state.replies, reply).isDeleted = true
  },
  leave: (state, { group, actor }) => depart(state, group, actor),
  setRole(state, { group, who, role }) {
    Object.assign(groupOf(state, group).members[who] ?? {}, { isViewer: role === 'viewer' })
    losePosting(state, group, who)
  },
  setHistory(state, { group: id, to }) {
    const group = Object.assign(groupOf(state, id), { hasHistory: to })
    // The setting speaks of new members, so a change promises nothing to those who have joined.
    for (const member of Object.values(group.members)) if (to || member.earlier) member.earlier = MAY
  },
  rotateKey() {},
  deleteCircle(state, { group }) {
    state.circles = without(state.circles, groupOf(state, group))
  },
  createCircle({ now, circles }, { actor }) {
    circles.push({ id: idOf('Circle', now), owner: actor, members: { [actor]: { since: now, earlier: NEVER } } })
  },

  send(state, { actor, group, ...choices }) {
    const { now } = state
    const { source, words: shared, extras } = chosen(state, actor, choices)
    const readers = Object.fromEntries(PEOPLE.map((one) => [one, receives(state, group, actor, one) ? MUST : NEVER]))
    state.messages.push({
      id: idOf('message', now),
      author: actor,
      chat: group,
      made: now,
      source,
      word: wordOf('message', now),
      shared,
      extras,
      readers,
      holders: { ...readers },
      earlier: [],
      deletedBy: [],
      isOnItsWay: Boolean(state.absent),
    })
  },
  editMessage(state, { message: id, actor }) {
    const message = byId(state.messages, id)
    const { members } = groupOf(state, message.chat)
    const untold = PEOPLE.filter((one) => !receives(state, message.chat, actor, one) || (members[one]?.since ?? 0) > message.made)
    message.earlier.push({ word: message.word, readers: untold.filter((one) => message.readers[one]) })
    message.word = wordOf('message', state.now)
    for (const one of untold)
      message.readers[one] = receives(state, message.chat, actor, one) && message.holders[one] ? MAY : NEVER
    for (const one of without(PEOPLE, ...untold)) message.readers[one] = message.holders[one] ?? NEVER
    message.isOnItsWay ||= Boolean(state.absent)
  },
  deleteMessage(state, { message: id, actor, everyone }) {
    const message = byId(state.messages, id)
    message.deletedBy.push(actor)
    message.isWithdrawn ||= everyone
  },
  deleteChat(state, { group, actor }) {
    for (const message of state.messages) if (message.chat === group) message.deletedBy.push(actor)
  },

  goAway(state, { actor, how }) {
    state.absent = { who: actor, how }
  },
  comeBack(state) {
    state.absent = undefined
    for (const message of state.messages) message.isOnItsWay = false
  },
  wait(state) {
    for (const post of state.posts.filter(({ state, timing }) => state === 'sent' && timing)) {
      post.timing = post.timing === 'scheduled' ? undefined : 'expired'
      if (!post.timing) open(state, post)
    }
  },
  backUp(state) {
    state.backup = structuredClone(state)
  },
  restore: (state, { merge }) => restore(state, merge),
  keepLinks({ restored }) {
    Object.assign(restored ?? {}, { linksAreKept: true })
  },
}

export const kinds = Object.keys(effects) as Kind[]

export function apply<K extends Kind>(state: State, step: Step<K>): void {
  state.now++
  if (step.isForbidden) state.unsent[step.actor].push(wordOf('reply', state.now), wordOf('message', state.now))
  else effects[step.kind](state, structuredClone(step))
  for (const { savedFrom, savedPost } of state.conversations.filter((one) => one.savedFrom)) {
    const post = byId(state.posts, savedPost)
    const isChanged = 'post' in step && step.post === savedPost && !['save', 'reply'].includes(step.kind)
    const isUnsteady = post.timing || post.isFollowing || post.quotes || post.stakeholder || post.barred.length > 0
    if (savedFrom && (isChanged || isUnsteady || state.blocks.length > 0 || state.restored)) savedFrom.isInDoubt = true
  }
  for (const post of state.posts.filter(({ audience, source }) => audience.circle && copiesIn(state, source).length > 0))
    post.isInDoubt ||= maySend(state, post.source, { circle: post.audience.circle as string }) < MUST
  for (const reply of state.replies) {
    const post = byId(state.posts, reply.post)
    const isInBlock = PEOPLE.some((other) => areApart(state, reply.author, other))
    reply.isInDoubt ||= isInBlock || readsPost(state, post, reply.author) < MUST
  }
}
