/** What Ada's restore changes in the model. guide/backups.md and reference/backup.md list what does not come back. */
import { areApart, byId, type Person, type Post, type State, without } from './state.ts'

/**
 * What the restored computer may show again. Friends tell it of later changes, but only while Ada may still read their post.
 * Nobody tells it that a request for her consent has ended.
 */
function keptFrom(backup: State, state: State, merge: boolean): State {
  function isTold({ author, stakeholder, audience: { circle } }: Post): boolean {
    const joined = (one: State, who: Person): number | undefined => byId(one.circles, circle)?.members[who]?.since
    const stayed = (who: Person): boolean => joined(backup, who) === joined(state, who)
    return author === 'ada' ? merge : !areApart(state, 'ada', author) && stayed('ada') && stakeholder !== 'ada'
  }
  const posts = backup.posts.map((post) => (isTold(post) ? { ...byId(state.posts, post.id), removedBy: [] } : post))
  // A merge repeats Private and deletions. It brings the conversations again, but does not undo an edit or a note.
  const conversations = backup.conversations.map((one) => {
    const { isPrivate, isDeleted } = byId(state.conversations, one.id)
    return merge ? { ...one, isPrivate: one.isPrivate || isPrivate, isDeleted: one.isDeleted || isDeleted } : one
  })
  const uploads = backup.uploads.map((one) => {
    const { isAllowed, isUndone } = byId(state.uploads, one.id)
    return merge ? { ...one, isAllowed: one.isAllowed && isAllowed, isUndone: one.isUndone || isUndone } : one
  })
  return structuredClone({ ...backup, posts, conversations, uploads })
}

export function restore(state: State, merge: boolean): void {
  const backup = state.backup as State
  state.restored = { before: structuredClone(state), kept: keptFrom(backup, state, merge) }
  const forget = (by: Person[], then: Person[] = []): Person[] => (then.includes('ada') ? by : without(by, 'ada'))
  for (const post of state.posts) post.removedBy = forget(post.removedBy, byId(backup.posts, post.id)?.removedBy)
  for (const one of state.messages) one.deletedBy = forget(one.deletedBy, byId(backup.messages, one.id)?.deletedBy)
  for (const { id, original, isAllowed } of merge ? state.uploads : [])
    if (original && !isAllowed && !byId(backup.uploads, id)) byId(state.conversations, original).mayBePrivate = true
  if (merge) return
  state.blocks = state.blocks.filter((pair) => !pair.startsWith('ada') || backup.blocks.includes(pair))
  for (const one of state.conversations.filter(({ owner }) => owner === 'ada')) {
    const then = byId(backup.conversations, one.id)
    one.isPrivate &&= then?.isPrivate === true
    one.isDeleted &&= then?.isDeleted === true
  }
}
