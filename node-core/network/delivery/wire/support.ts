/** Additions to the protocol that a contact card announces. Pure. */
import { z } from 'zod'

/** Each name is permanent, because other programs may leave out the steps that a card does not announce. */
export const supportedHere = [
  /** Keeps a circle's key, posts and group messages that arrive before a membership is confirmed. */
  'early-join',
  /** Answers a summary of what a contact holds with what they lack, on any route. */
  'catch-up',
  /** Takes a group message that any member has encrypted to its prekey, not only the owner. */
  'member-first',
  /** Takes the late answer to an invite that was refused as used or expired. */
  'invite-granted',
  /** Takes a queued note about a call that could not ring. */
  'missed-calls',
  /** Keeps and compares a circle's pinned posts. */
  'pins',
  /** Takes the deletion of a chat message outside the chat's encryption, which a block does not stop. */
  'chat-delete',
  /** Takes reports about a circle's posts, and applies and confirms their removal. */
  'moderation',
] as const

/**
 * Whether a card comes from a release before 0.9.0, which brought `chat-delete`. Cards state no version, since they are public.
 * A card with the sequence 0 says nothing, because another of the account's computers signed it.
 */
export const isOutdated = (card: { supports?: readonly string[] | undefined; sequence: number } | undefined): boolean =>
  card !== undefined && card.sequence > 0 && !card.supports?.includes('chat-delete')

/** A malformed list is ignored, so that a later version can change it. */
export const supportsSchema = z.array(z.string().max(32)).max(32).optional().catch(undefined)
