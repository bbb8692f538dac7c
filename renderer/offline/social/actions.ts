/** The API calls that can wait on a phone. The node ignores a repetition of each, so a lost answer does no harm. */
import type { z } from 'zod'
import { capture } from '../../../node-core/contract/api/library/capture.ts'
import { chats } from '../../../node-core/contract/api/social/chats.ts'
import { drafts } from '../../../node-core/contract/api/social/drafts.ts'
import { feed } from '../../../node-core/contract/api/social/feed.ts'
import { notifications } from '../../../node-core/contract/api/social/notifications.ts'
import type { ErrorCode } from '../../../node-core/contract/errors.ts'
import type { Method } from '../../../node-core/contract/method.ts'
import type { Client } from '../../client.ts'
import { EARLY } from './unsent.ts'

/** The names are stored in browsers, so they must not change. */
export const actionMethods = {
  'message': chats['chats.send'],
  'reaction': chats['chats.react'],
  'reply': feed['feed.reply'],
  'like': feed['feed.like'],
  'unlike': feed['feed.unlike'],
  'save': feed['feed.save'],
  'delete-message': chats['chats.delete-message'],
  'delete-reply': feed['feed.delete-reply'],
  'paste': capture['captures.paste'],
  'draft': drafts['drafts.set'],
  'chat-read': chats['chats.read'],
  'post-read': feed['feed.mark-read'],
  'notifications-read': notifications['notifications.read'],
} as const
export type ActionKind = keyof typeof actionMethods

export type Action = { [K in ActionKind]: { kind: K; input: z.output<(typeof actionMethods)[K]['input']> } }[ActionKind] & {
  readonly id: string
  readonly time: number
  /** The text of an upload. */
  readonly body?: string | undefined
  /** Set once the node has it. The action stays until the copies show its result. */
  readonly sent?: true
  readonly failures?: number
  readonly refused?: ErrorCode | undefined
}

/** What the list of unsent things shows of an action. */
export interface ActionSummary {
  readonly id: string
  readonly kind: 'message' | 'reaction' | 'reply' | 'like' | 'unlike' | 'save' | 'paste' | 'share'
  readonly text: string
  readonly refused?: ErrorCode | undefined
  /** For a share: the dialog's stored draft. */
  readonly draft?: string
}

export const isEarlyDraft = ({ kind, input }: Action): boolean => kind === 'draft' && input.place.startsWith(EARLY)

/** A share is never sent from the queue, because the user has not seen its preview. */
const isShareDraft = ({ kind, input }: Action): boolean =>
  kind === 'draft' && /^share\b/.test(input.place.replace(EARLY, '')) && input.text !== ''

export const isDue = (action: Action): boolean =>
  !action.sent && !action.refused && !isShareDraft(action) && !isEarlyDraft(action)

/** Actions with the same subject are sent in order. */
export function subjectOf({ id, kind, input }: Action): string {
  if (kind === 'paste') return id
  if (kind === 'save') return `save ${input.id}`
  return 'chat' in input ? input.chat : 'id' in input ? 'posts' : 'place' in input ? input.place : kind
}

/** Undefined for read marks, half-written replies and deletions of unsent text. */
export function summaryOf(action: Action): ActionSummary | undefined {
  const { id, kind, input, refused } = action
  if (kind === 'message' || kind === 'reply') return { id, kind, refused, text: input.text }
  if (kind === 'reaction') return { id, kind, refused, text: input.emoji }
  if (kind === 'like' || kind === 'unlike' || kind === 'save' || kind === 'paste')
    return { id, kind, refused, text: action.body ?? '' }
  if (kind !== 'draft' || !isShareDraft(action)) return undefined
  const { changes } = JSON.parse(input.text) as { changes: { comment?: string } }
  return { id, kind: 'share', text: changes.comment ?? '', draft: input.text }
}

/** A message or reply that had to wait bears the time at which it was written. */
export const withTimeOfWriting = (action: Action): Action =>
  action.kind === 'message' || action.kind === 'reply'
    ? ({ ...action, input: { ...action.input, written: Math.floor(action.time) } } as Action)
    : action

export function perform(client: Client, { kind, input, body }: Action, signal: AbortSignal): Promise<unknown> {
  const method: Method = actionMethods[kind]
  return body === undefined ? client.call(method, input, signal) : client.upload(method, input, new Blob([body]), { signal })
}
