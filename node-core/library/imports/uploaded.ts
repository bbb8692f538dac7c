/** Imports a token's upload. The token may be stolen, so the import can neither see nor change what came another way. */
import type { Conversation, Json, JsonObject } from '../../contract/content.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { SpeakerAnswer } from '../../contract/library/speakers.ts'
import { uploadKey, uploadOf } from '../../contract/library/uploads.ts'
import type { ExistingThread, Intake } from '../../ports/intake.ts'
import { normalFolder, normalRemote } from '../projects/index.ts'
import { pastedText } from './formats/capture/capture.ts'
import { obj, objects, text } from './formats/fields.ts'
import type { ExportSource } from './formats/format.ts'
import type { Upload } from './records.ts'
import { type Routes, routeFiles } from './routing.ts'

const ownExport = (): VivimError =>
  new VivimError(
    'forbidden',
    'A token cannot upload VIVIM’s own exports or shared files. Import them in the app or with “vivim import”.',
  )

/** Like `routeFiles`. Nobody can be asked who speaks, so a text that no format recognizes is read as a paste. */
export async function routeUpload(source: ExportSource, signal: AbortSignal, answer?: SpeakerAnswer): Promise<Routes> {
  const routes = await routeFiles(source, signal, answer).catch((error: unknown): Routes => {
    if (!isVivimError(error) || !error.fault?.choices) throw error
    return { formats: [pastedText], owners: new Map() }
  })
  if (routes.formats.some((format) => format.source === 'vivim')) throw ownExport()
  return routes
}

const listOf = (value: Json | undefined): readonly Json[] => (Array.isArray(value) ? value : [])

/**
 * The conversation as it is stored. It has no project, so its folder is listed among those that it worked in. Every release checks
 * those against the private projects, and puts nothing into a project for them.
 */
function confined({ project, extra: given = {}, ...conversation }: Conversation, upload: Upload, now: number): Conversation {
  // `savedSnippets` and `savedFrom` make claims about other conversations and people. `startedIn` could match a project.
  const { savedSnippets: _saved, savedFrom: _from, startedIn, ...kept } = given
  const start = [project?.id, upload.folder].find((path) => path && normalFolder(path))
  const remote = normalRemote(text(obj(given['git'])?.['repository_url']) ?? '') ?? upload.remote
  const originals = objects(given['copyOf'])
  const ownOriginals = originals.flatMap((one) =>
    text(one['key']) ? { ...one, key: uploadKey(upload.token, String(one['key'])) } : [],
  )
  const extra: JsonObject = {
    ...kept,
    uploaded: remote ? { remote } : {},
    ...(start ? { workedIn: [start, ...listOf(given['workedIn'])] } : startedIn && { startedIn: { isUnknown: true } }),
    ...(originals.length > 0 && { copyOf: [...ownOriginals, ...originals] }),
  }
  // Text has no date, and would be listed last in the library.
  const isUndated = conversation.updated === undefined && conversation.messages.every(({ time }) => time === undefined)
  return { ...conversation, ...(isUndated && { updated: now }), key: uploadKey(upload.token, conversation.key), extra }
}

/** The library as an upload sees it: only the token's own conversations, under the keys that their files give them. */
export function confinedIntake(intake: Intake, upload: Upload, now: number): Intake {
  const stored = (key: string): string => uploadKey(upload.token, key)
  const asSent = (thread: ExistingThread): ExistingThread => ({ ...thread, key: uploadOf(thread.key)?.key ?? thread.key })
  return {
    add: (conversation) => intake.add(confined(conversation, upload, now)),
    find: (source, key) => intake.find(source, stored(key)),
    storedIds: (source, key) => intake.storedIds(source, stored(key)),
    needsRepair: (source, key) => intake.needsRepair(source, stored(key)),
    isDeleted: (source, key) => intake.isDeleted(source, stored(key)),
    keepDeleted: (source, key) => intake.keepDeleted(source, stored(key)),
    thread: async (source, key) => {
      const thread = await intake.thread(source, stored(key))
      return thread && asSent(thread)
    },
    holding: async (source, names) => (await intake.holding(source, [...names, ...names.map(stored)], upload.token)).map(asSent),
    findPrompted: async () => undefined,
    // Only local files and VIVIM's own exports use these three methods.
    grow: async () => undefined,
    vouch: async () => {},
    personal: () => Promise.reject(ownExport()),
    flush: intake.flush,
    counts: intake.counts,
    abandon: intake.abandon,
  }
}
