/** The effects on the model of the steps about people, circles and chats. */
import {
  areApart,
  byId,
  type Group,
  MAY,
  MUST,
  NEVER,
  othersThan,
  PEOPLE,
  type Person,
  type State,
  without,
  wordOf,
} from './state.ts'
import { type Effects, idOf } from './step-inputs.ts'

export const groupOf = (state: State, id: string): Group => byId([...state.circles, ...state.chats], id)

/** A message that has not arrived yet may be cancelled or refused. */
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

export const receives = (state: State, group: string, author: Person, reader: Person): boolean =>
  Boolean(groupOf(state, group).members[reader]) && !areApart(state, author, reader)

export const groupEffects = {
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
} satisfies Partial<Effects>
