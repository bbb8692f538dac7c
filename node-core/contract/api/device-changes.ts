/** The changes that a revoked device made after the last one that its revocation covers. */
import { z } from 'zod'
import { defineMethods } from '../method.ts'
import { count, did, nothing, time } from './fields.ts'

/** In English. The window's texts are in its `devices.json`. */
const changeTexts = {
  'imported': 'imported {count} conversation(s)',
  'import-undone': 'undid an import',
  'deleted': 'deleted the conversation “{subject}”',
  'edited': 'changed notes, tags or titles',
  'note-deleted': 'deleted a note',
  'made-private': 'made “{subject}” private',
  'made-open': 'opened “{subject}” to assistants',
  'blocked': 'blocked {subject}',
  'unblocked': 'unblocked {subject}',
  'followed': 'followed {subject}',
  'unfollowed': 'unfollowed {subject}',
  'follower-added': 'accepted {subject} as a follower',
  'follower-removed': 'removed the follower {subject}',
  'profile': 'changed your profile',
  'group-changed': 'created or changed “{group}”',
  'group-deleted': 'deleted or left “{group}”',
  'member-added': 'added {subject} to “{group}”',
  'member-removed': 'removed {subject} from “{group}”',
  'posted': 'posted or changed “{subject}”',
  'post-revoked': 'revoked a post',
  'messaged': 'wrote “{subject}” in a chat',
  'device-added': 'added the device “{subject}” (keeping does not authorize it)',
  'other': 'changed other things, such as settings and what it received',
} as const

const changeId = z.string().max(100)
const deviceChange = z
  .object({
    id: changeId.describe('For “upTo”. Lines that were written together have the same id.'),
    time: time.describe('By the revoked device’s clock, so a thief can choose it.'),
    kind: z.enum(Object.keys(changeTexts) as [keyof typeof changeTexts]),
    subject: z.string(),
    group: z.string().describe('The name of a circle or a group chat.'),
    count,
    text: z.string().describe('In English.'),
  })
  .meta({ id: 'DeviceChange' })
export type DeviceChange = z.output<typeof deviceChange>

export const describeChange = (change: Pick<DeviceChange, 'kind' | 'subject' | 'group' | 'count'>): string =>
  changeTexts[change.kind]
    .replace('(s)', change.count === 1 ? '' : 's')
    .replaceAll(/\{(subject|group|count)\}/g, (_, field: 'subject' | 'group' | 'count') => String(change[field]))

/** A decision about the rest follows before they are listed. */
export const MAX_LISTED_CHANGES = 1000

const changesOfDevice = z.object({
  device: did,
  name: z.string(),
  pauses: z.boolean().describe('Whether tokens, assistants and sending wait for the decision.'),
  changes: z.array(deviceChange).describe(`The first ${MAX_LISTED_CHANGES}, oldest first.`),
  more: z.boolean(),
})
export type ChangesOfDevice = z.output<typeof changesOfDevice>

const administers = { kind: 'json', callers: 'session', capability: 'admin' } as const

export const deviceChanges = defineMethods({
  'devices.changes': {
    ...administers,
    http: 'GET /api/v1/devices/changes',
    summary: 'Lists the changes of revoked devices that have no effect, and wait to be kept or discarded.',
    shows: ['account', 'person', 'library'],
    input: z.strictObject({ device: did.optional().describe('Lists this device’s changes, also if they were discarded.') }),
    output: z.object({
      items: z.array(changesOfDevice),
      next: z.null(),
      awaitsMail: z.boolean().describe('True until the mailboxes have been read after a revocation. More changes may follow.'),
    }),
    errors: ['not-found'],
  },
  'devices.review': {
    ...administers,
    http: 'POST /api/v1/devices/{device}/review',
    protective: true,
    summary: 'Keeps or discards a revoked device’s waiting changes. Devices that it added and its home role are never kept.',
    input: z.strictObject({
      device: did,
      upTo: changeId.optional().describe('Keeps this change and those before it.'),
      later: z.enum(['ask', 'discard']).describe('For the changes after it, including those that have yet to arrive.'),
    }),
    output: nothing,
    errors: ['not-found', 'conflict', 'forbidden', 'event-revoked'],
  },
})
