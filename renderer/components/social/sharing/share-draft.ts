import { hashKey } from '@tanstack/react-query'
import { useMemo, useRef, useState } from 'react'
import { z } from 'zod'
import { conversationId } from '../../../../node-core/contract/api/fields.ts'
import type { SharePreview } from '../../../../node-core/contract/api/social/share-preview.ts'
import {
  type PolicyInput,
  policyInput,
  type Share,
  type ShareSource,
  shareSource,
  shares,
} from '../../../../node-core/contract/api/social/shares.ts'
import { isVivimError, VivimError } from '../../../../node-core/contract/errors.ts'
import { actions, type ConsentRule, consentRule, defaultPermissions } from '../../../../node-core/contract/social/policy.ts'
import { useIsAway } from '../../../app/offline-context.tsx'
import { checksum } from '../../../checksum.ts'
import type { Call } from '../../../client.ts'
import { NEWEST_COLLECTION, useSavedDraft } from '../../../queries/drafts.ts'
import { useNewKey } from '../../../queries/writes.ts'

/** The share gets a one-time invite, which may lead into one of its circles. */
const inviteChoice = z.object({ circle: z.string().optional(), earlierPosts: z.boolean().optional() })
export type InviteChoice = z.output<typeof inviteChoice>

const shareDraft = z.object({
  changes: shareSource,
  policy: policyInput.optional().catch(undefined),
  invite: inviteChoice.optional(),
  rule: consentRule.optional(),
  guestReplies: z.boolean().optional(),
  /** Makes a retry safe, also after a reload. Each change replaces it. */
  key: z.string().optional(),
  /** The conversation that was attached to a new post. */
  attached: conversationId.optional(),
  /** The conversation that the dialog was opened with is left out, which makes this a plain post. */
  leftOut: z.boolean().optional(),
  /** What the dialog was opened with, so that a phone can open it again when its computer is back. */
  opening: z.object({ source: shareSource, circle: z.string().optional() }).optional(),
})
export type ShareDraft = z.output<typeof shareDraft>

/** The choices that an edit replaces, as text that can be compared. */
const choicesOf = (source: ShareSource, { policy, rule, guestReplies }: Share): string =>
  hashKey([source, policy, rule, guestReplies])

/**
 * Returns a function that saves an edit, unless the share has changed since the dialog opened. An edit replaces whole lists,
 * so it would reveal what another computer or window has hidden meanwhile.
 */
export function useEditShare(source: ShareSource, opened: Share | undefined) {
  const seen = useRef(opened && choicesOf(source, opened))
  async function currentChoices(call: Call, share: string): Promise<string> {
    const current = await call(shares['shares.get'], { share })
    return choicesOf(current.source, current)
  }
  return async (call: Call, input: z.input<(typeof shares)['shares.edit']['input']>): Promise<Share> => {
    if ((await currentChoices(call, input.share)) !== seen.current)
      throw new VivimError('conflict', 'Close this dialog, and edit the share again.')
    const saved = await call(shares['shares.edit'], input)
    // Sending the draft can still fail, and the user can then try again.
    if (saved.state === 'draft') seen.current = await currentChoices(call, input.share)
    return saved
  }
}

export interface Opening {
  initial: ShareSource
  /** The share to edit. */
  share: Share | undefined
  /** The share whose content goes to another audience. `initial` is its source. */
  again?: Share | undefined
  circle?: string | undefined
}

/** The policy that a dialog starts with. A post that is shared again keeps its choices, but not its audience or a past date. */
export function firstPolicy({ share, again, circle }: Opening, now: number): PolicyInput {
  if (!again) return share?.policy ?? (circle ? { circles: [circle] } : {})
  const { except, permissions, starts, expires, maxViews } = again.policy
  const defaults = defaultPermissions(again.policy.public)
  const ifAhead = (time: number | null): number | null => (time !== null && time > now ? time : null)
  const chosen = actions.flatMap((action) => (permissions[action] === defaults[action] ? [] : [[action, permissions[action]]]))
  return { except, permissions: Object.fromEntries(chosen), starts: ifAhead(starts), expires: ifAhead(expires), maxViews }
}

/** The place of a dialog's draft. Each selection has its own, so choices made for one never apply to another. */
export function placeOf({ initial: source, share, circle, again }: Opening): string {
  if (again) return `again ${again.id} ${checksum(choicesOf(source, again))}`
  if (share) return `edit ${share.id} ${share.updated} ${checksum(choicesOf(source, share))}`
  const { items = [], quote, leaf, highlight = '', quotePassage = '' } = source
  // The order of ticking does not make another selection.
  const sorted = items.toSorted()
  const selection = checksum(sorted.join() + highlight + quotePassage)
  return ['share', circle, quote, leaf, sorted[0], selection].filter(Boolean).join(' ')
}

export function parseShareDraft(text: string): ShareDraft {
  try {
    const stored: unknown = JSON.parse(text)
    const { data, error } = shareDraft.safeParse(stored)
    // A text that is too long is kept, for the user to shorten.
    return data ?? (error.issues.every(({ code }) => code === 'too_big') ? (stored as ShareDraft) : { changes: {} })
  } catch {
    return { changes: {} }
  }
}

/** The user's input in the share dialog. Undefined while it loads. Writing undefined discards it. */
export function useShareDraft(opened: Opening) {
  const newKey = useNewKey()
  const [place] = useState(() => placeOf(opened))
  const [text, writeOwn, read] = useSavedDraft(place)
  const isCollection = !opened.share && !opened.again && Boolean(opened.initial.headings?.length)
  const [newest, writeNewest] = useSavedDraft(isCollection ? NEWEST_COLLECTION : place)
  const opening = { source: opened.initial, circle: opened.circle }
  function write(draft: string): void {
    writeOwn(draft)
    if (isCollection && (draft || newest === text)) writeNewest(draft)
  }
  // Starting afresh would show what an unread draft hides. A phone without its computer cannot send, and begins its own draft.
  const isUnread = !useIsAway() && read.error !== null && !isVivimError(read.error, 'not-found', 'forbidden')
  // Only stored text is validated, so a half-typed value cannot discard the rest.
  const [edited, setEdited] = useState<ShareDraft>()
  const stored = useMemo(() => (text === undefined ? undefined : parseShareDraft(text)), [text])
  function save(changed: ShareDraft | undefined): void {
    const next = changed && { ...changed, key: newKey() }
    setEdited(next)
    write(next ? JSON.stringify({ ...next, opening }) : '')
  }
  /** Discards the stored draft. The dialog shows it until it closes. */
  function finish(): void {
    setEdited(edited ?? stored)
    write('')
  }
  return { draft: edited ?? stored, unread: isUnread ? read : undefined, hasDraft: Boolean(text), save, finish }
}

/** The browser's country, whose national phone numbers are redacted too. */
export const localRegion = (): string | undefined => /-([A-Z]{2})\b/.exec(navigator.language)?.[1]

/** Waits for consent if everyone involved can give it. A quoted author has already allowed quoting. */
export function defaultRule(preview: SharePreview | undefined): ConsentRule {
  const involved = preview?.stakeholders ?? []
  const canWait = involved.every(({ reachable }) => reachable) && involved.some(({ reason }) => reason !== 'quoted')
  return canWait ? 'unanimous' : 'author'
}
