/** The steps of a schedule, and what each one changes in the model. */

import { groupEffects, receives } from './group-steps.ts'
import { exportable } from './levels.ts'
import { asShown, awaitsConsent, copiesIn, isPrivate, maySend, readsPost, throughCircle, wasDeleted } from './model.ts'
import { restore } from './restore.ts'
import {
  areApart,
  blocks,
  byId,
  type Conversation,
  isUntitled,
  MUST,
  NEVER,
  othersThan,
  PEOPLE,
  type Person,
  type Post,
  type State,
  sourcesOf,
  versionOf,
  without,
  wordOf,
} from './state.ts'
import { type Choices, type Effects, idOf, type Kind, type Step } from './step-inputs.ts'

export const uploadedConversation = (step: number): Conversation => ({
  id: idOf('upload', step),
  owner: 'ada',
  title: wordOf('title', step),
  turns: [[wordOf('ask', step), wordOf('answer', step)]],
  extras: [],
  notes: [],
  version: 0,
})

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
  post.isHeld = isPrivate(state, sourcesOf(post))
  post.isInDoubt ||= post.isHeld || wasDeleted(state, sourcesOf(post))
}

/** The words of a post's conversations. A further part's title is only its suggested heading. */
function textOf(state: State, post: Post): { words: string[]; headings: string[] } {
  const parts = post.parts.map((id) => asShown(byId(state.conversations, id)))
  return {
    words: [...asShown(byId(state.conversations, post.source), post.leftOut), ...parts.flatMap((part) => part.slice(1))],
    headings: parts.flatMap((part) => part.slice(0, 1)),
  }
}

/** Takes the text from the conversations again. */
function recompose(state: State, post: Post): void {
  const conversation = byId(state.conversations, post.source)
  const unwanted = [...post.hidden, ...state.alwaysHidden[post.author]]
  // redaction.md: a word that has left the list can stay hidden in a share.
  const { words, headings } = textOf(state, post)
  const shown = without(words, ...unwanted)
  post.words = without(shown, ...post.listed)
  post.extras = [...without([...conversation.extras, ...headings], ...unwanted), ...without(shown, ...post.words)]
  post.listed.push(...state.alwaysHidden[post.author])
  post.version = versionOf(state, post)
}

const effects: Effects = {
  ...groupEffects,
  editPassage(state, { conversation: id }) {
    const conversation = byId(state.conversations, id)
    conversation.edit = {
      from: conversation.turns[0]?.[isUntitled(conversation) ? 0 : 1] as string,
      to: wordOf('edit', state.now),
    }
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
    for (const post of state.posts) post.isHeld &&= isPrivate(state, sourcesOf(post))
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
    const { title: own } = byId(state.conversations, post.source)
    const title = post.words.includes(own) ? own : (post.words[0] ?? post.comment)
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
      parts: [],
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
  shareAgain(state, { post: id, audience }) {
    const { now } = state
    const model = structuredClone(byId(state.posts, id))
    const listed = state.alwaysHidden[model.author]
    const post: Post = {
      ...model,
      id: idOf('post', now),
      comment: wordOf('post', now),
      words: without(model.words, ...listed),
      extras: without(model.extras, ...listed),
      listed: [...model.listed, ...listed],
      audience,
      made: now,
      isFollowing: false,
      barred: [],
      refusedBy: [],
      removedBy: [],
    }
    state.posts.push(post)
    open(state, post)
  },
  addPart(state, { post: id, conversation }) {
    const post = byId(state.posts, id)
    post.parts.push(conversation)
    recompose(state, post)
  },
  confirm(state, { post: id }) {
    open(state, Object.assign(byId(state.posts, id), { state: 'sent' }))
  },
  restrict(state, { post: id, hide, leaveOut }) {
    const post = byId(state.posts, id)
    if (hide) post.hidden.push(hide)
    if (leaveOut !== undefined) post.leftOut.push(leaveOut)
    const left = leaveOut === undefined ? [...post.words, ...post.extras] : Object.values(textOf(state, post)).flat()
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
    else post.isInDoubt ||= isPrivate(state, sourcesOf(post))
  },
  revoke(state, { post }) {
    byId(state.posts, post).state = 'revoked'
  },
  removeCopy: (state, { post, actor }) => byId(state.posts, post).removedBy.push(actor),
  reply({ now, replies, posts }, { post, actor }) {
    const wasPublic = byId(posts, post).audience.public === true
    replies.push({ id: idOf('reply', now), author: actor, post, word: wordOf('reply', now), earlier: [], wasPublic })
  },
  editReply(state, { reply: id }) {
    const reply = byId(state.replies, id)
    const { author } = byId(state.posts, reply.post)
    reply.earlier.push({ word: reply.word, readers: PEOPLE.filter((one) => blocks(state, one, author)) })
    reply.word = wordOf('reply', state.now)
  },
  pinReply() {},
  reshare() {},
  deleteReply(state, { reply }) {
    byId(state.replies, reply).isDeleted = true
  },

  saveFile(state, { actor, ...choices }) {
    const { words, extras } = chosen(state, actor, choices)
    state.files.words.push(...words)
    state.files.extras.push(...extras)
  },
  exportCircle: (state, { actor }) => state.files.extras.push(...exportable(state, actor)),
  upload({ now, conversations, uploads }, { conversation: original }) {
    const { title, turns } = byId(conversations, original) ?? uploadedConversation(now)
    uploads.push({ id: idOf('upload', now), words: [title, ...turns.flat()], original })
  },
  allowUpload(state, { upload, to }) {
    byId(state.uploads, upload).isAllowed = to
  },
  undoUpload(state, { upload }) {
    byId(state.uploads, upload).isUndone = true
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
    const isChanged = 'post' in step && step.post === savedPost && !['save', 'reply', 'reshare', 'shareAgain'].includes(step.kind)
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
