/**
 * What is stored about projects. A project has a record only once the user changes it: until then its id and name follow from
 * its repository, folder or service, so all of the account's computers derive them alike.
 */
import { z } from 'zod'
import { both, byField, type Collection, defineCollection, either, lastWriter } from '../../base/records/index.ts'
import { projectRules } from '../../contract/api/library/projects.ts'

const settings = z.object({
  name: z.string().optional(),
  /** The name when the record was made, for a computer that has none of the project's conversations. */
  foundName: z.string().optional(),
  created: z.literal(true).optional(),
  /** When the user created it. Release 0.5.0 did not record it. */
  createdAt: z.int().optional(),
  rule: z.enum(projectRules),
  circle: z.string().optional(),
  assistantsSearchCircle: z.boolean().optional(),
  offersSummary: z.boolean().optional(),
  mergedInto: z.string().optional(),
})
export type Settings = z.output<typeof settings>

const anyValue = <T>(older: T, newer: T): T => newer ?? older
const settingsByField = byField<Settings>({
  name: anyValue,
  mergedInto: anyValue,
  assistantsSearchCircle: both,
  offersSummary: both,
})

/** By project id. */
export const projectSettings = defineCollection<Settings>({
  name: 'projects.project',
  source: 'none',
  subject: 'library',
  schema: settings,
  merge: {
    ...settingsByField,
    // Even a change that was not about the rule was made in the belief that the project is private.
    combine: (older, newer, conflict) => ({
      ...settingsByField.combine(older, newer, conflict),
      ...((older.rule === 'private' || newer.rule === 'private') && { rule: 'private' }),
    }),
  },
  repeated: 'carried over',
})

const choice = z.object({
  project: z.string().optional(),
  /** The project was private at the time of the move. Such a move wins over a concurrent one. */
  intoPrivate: z.boolean().optional(),
  private: z.boolean().optional(),
  /** It is private only because the user made an upload of it private. See `uploaded-sessions.ts`. */
  byUpload: z.literal(true).optional(),
  /** For a session that cannot be placed: the private projects that the user said it is not part of. */
  outside: z.array(z.string()).optional(),
})
export type Choice = z.output<typeof choice>

/** By conversation id. It outlives the conversation, so it holds when that is imported again. */
export const conversationChoices: Collection<Choice> = defineCollection<Choice>({
  name: 'projects.conversation',
  source: 'none',
  subject: 'library',
  schema: choice,
  merge(older, newer) {
    const moved = older.project && (!newer.project || (older.intoPrivate && !newer.intoPrivate)) ? older : newer
    const { byUpload: _, ...rest } = moved
    const byUpload = (older.private || newer.private) && [older, newer].every((one) => !one.private || one.byUpload)
    return { ...rest, private: older.private || newer.private, ...(byUpload && { byUpload }) }
  },
  async repeated(batch, id, later) {
    // A rule about a conversation that is not in the library cannot be carried over.
    const restored = await batch.get(conversationChoices, id)
    if (later.private && !restored?.private)
      batch.put(conversationChoices, id, { ...restored, private: true, byUpload: later.byUpload })
    return undefined
  },
})

/**
 * By import or conversation id: what a token saved that can also read. Saved searches do not make it private, or the token could
 * learn their words by seeing which of its texts vanish.
 */
export const savedByReaders = defineCollection({
  name: 'projects.saved-by-reader',
  source: 'none',
  subject: 'library',
  schema: z.enum(['import', 'conversation']),
  merge: lastWriter,
  repeated: 'grant',
})

/** By question id: whether what was asked about is private. */
export const privateAnswers = defineCollection<boolean>({
  name: 'projects.answer',
  source: 'none',
  subject: 'library',
  schema: z.boolean(),
  merge: either,
  repeated: 'carried over',
})

const folderFacts = z.object({
  /** A lookup was refused or did not answer. This has no effect once the folder's repository is known. */
  wasUnreadable: z.literal(true).optional(),
  /** Set for the home folder of one of the account's computers: 1 for the first that was seen. */
  home: z.int().optional(),
})
export type FolderFacts = z.output<typeof folderFacts>

/** By folder. */
export const foundFolders = defineCollection<FolderFacts>({
  name: 'projects.folder',
  source: 'none',
  subject: 'library',
  schema: folderFacts,
  merge: (older, newer) => ({ ...newer, ...older }),
  repeated: 'carried over',
})

const repository = z.object({
  remote: z.string().optional(),
  /** The main folder. */
  folder: z.string().optional(),
  /** The remote's other address, before or after `insteadOf` and SSH's aliases. */
  alias: z.string().optional(),
  /** The repository that this one is a fork of. It matches a team's posts, and never groups. */
  upstream: z.string().optional(),
  /** The main folder, or else the folder itself, with its links resolved. Release 0.5.0 did not record it. */
  real: z.string().optional(),
  /** The repository according to its own `.git` folder, if jj, an alias or an included file says more. */
  direct: z.object({ remote: z.string().optional(), folder: z.string().optional() }).optional(),
  /**
   * The folder was first seen outside any repository, so a private folder above it still holds it. Releases up to 0.6.0 set it only
   * once the folder had become a repository.
   */
  wasPlain: z.literal(true).optional(),
})
/** It has no `remote` and no `folder` for a folder that is in no repository. */
export type Repository = z.output<typeof repository>

/** Whether an entry rests on git's files or a recorded remote. Releases up to 0.6.0 could take a refused folder for a plain one. */
export const isConfirmed = ({ remote, folder, real, wasPlain }: Repository = {}): boolean =>
  Boolean(remote || (real && (folder || wasPlain)))

export const visitKey = (conversation: string, folder: string): string => `${conversation} ${folder}`

/**
 * The repository of each folder. If a folder held another one by the time of a conversation, that has an entry of its own: under
 * its id, or under `visitKey` for a folder other than its project's.
 */
export const foundRepositories = defineCollection<Repository>({
  name: 'projects.repository',
  source: 'none',
  subject: 'library',
  schema: repository,
  merge: (older, newer) => (older.remote || (older.folder && !newer.remote) ? older : newer),
  repeated: 'carried over',
})
