/** Updater state shown in the UI. */
import { z } from 'zod'

export const updateChannels = ['stable', 'beta'] as const
export type UpdateChannel = (typeof updateChannels)[number]

/** How this installation is updated. */
export const updatedBy = z.enum([
  'app',
  /** By downloading it from the site. The app only says that there is a new version. */
  'download',
  /** By a package manager or app store. */
  'system',
  /** Manually, for a portable build. */
  'portable',
  /** Never: built without an update feed and signing key. */
  'keyless',
  /** It runs from a repository. */
  'source',
])
export type UpdatedBy = z.output<typeof updatedBy>

/** Why an update failed: no response, invalid signature, checksum mismatch or installation denied. */
export const updateFailure = z.enum(['unreachable', 'untrusted', 'damaged', 'refused'])
export type UpdateFailure = z.output<typeof updateFailure>

const version = z.string().max(64)
/** Release notes in Markdown. */
const notes = z.string().max(20_000)
const phase = z.discriminatedUnion('is', [
  z.strictObject({ is: z.literal('idle') }),
  z.strictObject({ is: z.literal('looking') }),
  /** The user can download it from `site`. */
  z.strictObject({ is: z.literal('announced'), version, site: z.string() }),
  /** `share` is download progress from 0 to 1. */
  z.strictObject({ is: z.literal('loading'), version, share: z.number().min(0).max(1) }),
  /** Installed when the app quits. */
  z.strictObject({ is: z.literal('ready'), version, notes }),
  z.strictObject({ is: z.literal('failed'), why: updateFailure }),
])

export const updatesState = z.strictObject({
  by: updatedBy,
  /** The version that runs. */
  version,
  /** Its release notes, if it was installed as an update. */
  notes: notes.exactOptional(),
  on: z.boolean(),
  channel: z.enum(updateChannels),
  /** The last check in epoch milliseconds; null if never checked. */
  looked: z.number().nullable(),
  phase,
})
export type UpdatesState = z.output<typeof updatesState>

/** Update preferences. Omitted fields are unchanged. */
export const updatesChoice = z.strictObject({
  on: z.boolean().exactOptional(),
  channel: z.enum(updateChannels).exactOptional(),
})
