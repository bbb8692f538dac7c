/** The kinds of step, and what each one names. */
import type { Audience, Person, State } from './state.ts'

type OfConversation = { conversation: string }
type OfPost = { post: string }
type OfMember = { group: string; who: Person }
type Nothing = Record<never, never>
/** The share dialog's choices. The word is hidden first, and then the turn is left out. */
export type Choices = { conversation?: string | undefined; hide?: string | undefined; leaveOut?: number | undefined }

export interface Inputs {
  /** Corrects the first question of the untitled conversation, and the first answer of any other. */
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
    /** The conversation is a part, under the suggested heading. */
    headed?: boolean | undefined
  }
  shareAgain: OfPost & { audience: Audience }
  addPart: OfPost & OfConversation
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
  editReply: { reply: string }
  pinReply: { reply: string }
  deleteReply: { reply: string }
  reshare: OfPost

  saveFile: Choices
  exportCircle: { group: string }
  /** A new token of Ada's sends a new conversation, or one that she has imported. */
  upload: Partial<OfConversation>
  allowUpload: { upload: string; to: boolean }
  undoUpload: { upload: string }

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

export type Effects = { [K in Kind]: (state: State, step: Step<K>) => void }

/** A post, reply or other item is named after the step that makes it. */
export const idOf = (what: string, step: number): string => `${what}${step}`
