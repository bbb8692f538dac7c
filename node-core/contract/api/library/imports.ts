/** Importing exports: uploads, local paths, progress, reports and undo. */
import { z } from 'zod'
import type { ImportId } from '../../ids.ts'
import { unknownShape } from '../../library/not-understood.ts'
import { speakerAnswer, speakerChoices } from '../../library/speakers.ts'
import { type Call, defineMethods } from '../../method.ts'
import { postId } from '../../social/ids.ts'
import { bytes, count, cursor, importAsPrivate, importId, label, limitOf, pageOf, time } from '../fields.ts'

/**
 * - receiving: the upload is in progress.
 * - waiting: queued behind another import.
 * - checking: the file is validated before anything is stored.
 * - failed: nothing is kept.
 * - cancelled, interrupted: partial results are kept and the import can resume.
 * - undone: hidden, and erased after 30 days.
 */
export const importStates = [
  'receiving',
  'waiting',
  'checking',
  'importing',
  'done',
  'failed',
  'cancelled',
  'interrupted',
  'undone',
  'erased',
] as const

export const finding = z
  .object({
    ref: z.string().describe('The location in the export; empty if not specific.'),
    reason: z.string().describe('In English.'),
    code: z.string().optional().describe('A reason code for localization; absent in older reports.'),
    params: z
      .record(z.string(), z.union([z.string(), z.number()]))
      .optional()
      .describe('Values for the message’s placeholders.'),
  })
  .meta({ id: 'ImportFinding' })
export type ImportFinding = z.output<typeof finding>

const failure = z
  .object({
    code: z.string(),
    title: z.string(),
    detail: z.string().optional(),
    finding: finding.optional(),
    choices: speakerChoices.optional(),
  })
  .describe('Why the import failed. `finding` is `detail` in machine-readable form. With `choices`, resume it with an answer.')

const run = z
  .object({
    id: importId,
    name: z.string().describe('The file’s or folder’s name.'),
    state: z.enum(importStates),
    format: z.string().nullable().describe('Null until it was detected. Several formats are separated by commas.'),
    started: time,
    finished: time.nullable(),
    conversations: count.describe('Conversations added or updated.'),
    updated: count.optional().describe('Those of `conversations` that the library already had. Present once there is a report.'),
    messages: count,
    unreadable: count.optional().describe('Files and records that could not be read. Present only for a partial import.'),
    deleted: count.optional().describe('Conversations that were left out, because you had deleted them.'),
    private: z.literal(true).optional().describe('True if it was started as private.'),
    download: z.literal(true).optional().describe('True for an export from a downloads folder. See `projects.questions`.'),
    watched: z.literal(true).optional().describe('True for an auto-import from a watched folder or the browser extension.'),
    restorable: z.literal(true).optional().describe('True if `imports.restore-deleted` can read its files again.'),
    error: failure.optional(),
  })
  .meta({ id: 'Import' })

const report = z
  .object({
    id: importId,
    name: z.string(),
    state: z.enum(importStates),
    format: z.string().nullable(),
    started: time,
    finished: time.nullable(),
    conversations: z.object({
      imported: count,
      updated: count,
      unchanged: count.describe('Already here, and not newer.'),
      deleted: count.optional().describe('Left out, because you had deleted them.'),
      restored: count.optional().describe('Those of `imported` that you had deleted.'),
      unreadable: z.array(finding).describe('The first 1,000, with the place and the reason.'),
      unreadableTotal: count,
    }),
    messages: z.object({
      total: count.describe('In the export, of all branches.'),
      added: count.describe('Messages new to the library.'),
      alreadyHad: count,
      branches: count.describe('Off the active paths.'),
      hidden: count.describe('Marked hidden by the provider.'),
      unknownTypes: count.describe('Parts of unrecognized types, preserved verbatim.'),
    }),
    attachments: z.object({
      stored: count,
      missing: count.describe('Referred to, but not in the export.'),
    }),
    documents: count.describe('Projects, memories and the like, beside the conversations.'),
    holder: z.array(z.string()).optional().describe('The names and email addresses in the export’s account details.'),
    notUnderstood: z
      .array(unknownShape.extend({ source: z.string() }))
      .optional()
      .describe('The records and tables of agent programs that were not understood, by structure.'),
    outdatedShares: z
      .array(z.object({ id: postId, title: z.string().optional() }))
      .optional()
      .describe('Shares of the updated conversations that hold text which is no longer a prompt or an answer.'),
    warnings: z.array(finding).describe('Items that were repaired or skipped.'),
    bytes,
    seconds: z.number().min(0),
    complete: z.boolean().describe('Whether the whole export was read. If not, the counts are partial.'),
    error: failure.optional(),
  })
  .meta({ id: 'ImportReport' })
export type ImportReport = z.output<typeof report>
/** How sharing tells an import's report of the shares that the import has outdated. */
export type FindOutdatedShares = (
  id: ImportId,
  call: Call<(typeof imports)['imports.report']>,
) => Promise<NonNullable<ImportReport['outdatedShares']>>

const progress = z
  .object({
    phase: z.enum(importStates),
    bytes: bytes.describe('Bytes read in the current phase.'),
    totalBytes: bytes.nullable(),
    conversations: count,
    messages: count,
    rate: z.number().min(0).describe('Messages per second, or bytes per second while receiving and checking.'),
    secondsLeft: z.number().min(0).nullable(),
  })
  .meta({ id: 'ImportProgress' })

const one = z.strictObject({ import: importId })
export const importChoices = {
  private: importAsPrivate,
  keepDeleted: z
    .boolean()
    .optional()
    .describe('By default, conversations that you have deleted are left out, with their notes. False brings them back.'),
}

export const imports = defineMethods({
  'imports.upload': {
    http: 'POST /api/v1/imports',
    summary: 'Uploads and imports an export file, detecting its format. Responds when the upload completes.',
    kind: 'upload',
    callers: 'session',
    capability: 'write',
    reads: 'nothing',
    input: speakerAnswer.extend({ name: label.describe('The file’s name.'), ...importChoices }),
    output: run,
    errors: ['import-empty', 'too-large', 'storage-full', 'quota-exceeded'],
  },
  'imports.upload-files': {
    http: 'POST /api/v1/imports/files',
    summary:
      'Uploads a folder or multi-part export as one import. Each file name is a path that starts with the folder’s name. ' +
      'Responds when the upload completes. One invalid name rejects the whole upload.',
    kind: 'files',
    callers: 'session',
    capability: 'write',
    reads: 'nothing',
    input: z.strictObject({ name: label.describe('The folder’s name.'), ...importChoices }),
    output: run,
    errors: ['import-empty', 'import-unsafe-name', 'import-bomb', 'too-large', 'storage-full', 'quota-exceeded'],
  },
  'imports.open': {
    http: 'POST /api/v1/imports/paths',
    summary: 'Imports local files or folders. Several paths form one multi-part export.',
    kind: 'json',
    callers: 'local',
    input: speakerAnswer.extend({
      paths: z.array(z.string().min(1).max(4096)).min(1).max(1000).describe('Absolute paths.'),
      ...importChoices,
    }),
    output: run,
    errors: ['not-found', 'import-empty', 'storage-full', 'quota-exceeded'],
  },
  'imports.list': {
    http: 'GET /api/v1/imports',
    shows: ['library'],
    summary: 'Every import, newest first.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: z.strictObject({ cursor: cursor.optional(), limit: limitOf(50) }),
    output: pageOf(run),
    errors: [],
  },
  'imports.get': {
    http: 'GET /api/v1/imports/{import}',
    shows: ['library'],
    summary: 'One import.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: one,
    output: run.extend({ progress: progress.nullable().describe('While it runs.') }),
    errors: ['not-found'],
  },
  'imports.report': {
    http: 'GET /api/v1/imports/{import}/report',
    shows: ['library'],
    summary: 'Reports an import’s new, duplicate and unreadable items.',
    kind: 'json',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: one,
    output: report,
    errors: ['not-found'],
  },
  'imports.cancel': {
    http: 'POST /api/v1/imports/{import}/cancel',
    summary: 'Cancels an import and keeps its partial results. It can be resumed or undone.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: one,
    output: run,
    errors: ['not-found'],
  },
  'imports.resume': {
    http: 'POST /api/v1/imports/{import}/resume',
    summary: 'Resumes a cancelled or interrupted import. Answers one that failed with `choices`, which starts a new import.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: one.extend(speakerAnswer.shape),
    output: run,
    errors: ['not-found', 'import-running', 'import-not-resumable', 'storage-full', 'quota-exceeded'],
  },
  'imports.restore-deleted': {
    http: 'POST /api/v1/imports/{import}/restore-deleted',
    summary: 'Reads the files of an import again in a new one, which brings back the deleted conversations that it left out.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: one,
    output: run,
    errors: ['not-found', 'import-not-resumable', 'storage-full', 'quota-exceeded'],
  },
  'imports.undo': {
    http: 'POST /api/v1/imports/{import}/undo',
    summary: 'Undoes an import. Its content is hidden immediately and erased after 30 days.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'library',
    input: one,
    output: run,
    errors: ['not-found', 'import-running'],
  },
  'imports.events': {
    http: 'GET /api/v1/imports/{import}/events',
    summary: 'An import’s progress as it runs; the last event is “done”, with the import as it ended.',
    kind: 'events',
    callers: 'session',
    capability: 'read',
    reads: 'library',
    input: one,
    output: z.discriminatedUnion('event', [
      z.object({ event: z.literal('progress'), data: progress }),
      z.object({ event: z.literal('done'), data: run }),
    ]),
    errors: ['not-found'],
  },
})

/** The name of the sample conversations' import. */
export const sampleName = 'VIVIM sample'
/** Replaces an import's name once all its conversations are deleted. */
export const deletedName = 'Deleted conversations'
