/** What assistants remember about the user, and the notes that the user writes for them. Tokens can call none of these methods. */
import { z } from 'zod'
import { defineMethods } from '../../method.ts'
import { conversationId, pageOf, source, time } from '../fields.ts'
import { projectId } from './projects.ts'

/** For “About me”, and for each project's note. Both and the rest of the brief must fit Codex's 2,500 tokens in any script. */
export const MAX_NOTE_CHARACTERS = 1200

/** Who may read “About me”, from the widest choice to the narrowest. */
export const aboutReaders = ['every', 'web-chats', 'none'] as const
export type AboutReaders = (typeof aboutReaders)[number]
const readers = z
  .enum(aboutReaders)
  .describe(
    'Which assistants get “About me”. `web-chats`: those that may read web chats. One that is limited to tags or projects never does.',
  )

const item = z
  .object({
    id: conversationId.describe('The document. For `access: "chats"`, the newest chat that has the instructions.'),
    source,
    kind: z.enum(['memory', 'instructions']),
    title: z.string().nullable(),
    project: z.object({ id: projectId, name: z.string().nullable() }).nullable(),
    date: time.describe('Its last change, or its import if the export gives no date.'),
    file: z.object({ path: z.string(), computer: z.string() }).optional().describe('Where an agent keeps it.'),
    access: z
      .enum(['private', 'private-project', 'sessions', 'all', 'chats'])
      .describe(
        '`private`: no assistant or token reads it, until `projects.set-private` lifts that. `private-project`: the same, because of a project. `sessions`: those that read coding sessions, or everything. `all`: only those that read everything. `chats`: it is part of chats, and has their readers.',
      ),
  })
  .meta({ id: 'Memory' })
export type Memory = z.output<typeof item>

const text = z.object({
  name: z.string().optional().describe('The provider’s name for this part, or the name of the project that it is about.'),
  aboutProject: z.boolean().optional(),
  text: z.string(),
})
export type MemoryText = z.output<typeof text>

const skipReasons = ['too-large', 'binary', 'link', 'unreadable', 'deleted', 'too-many'] as const
const files = z.object({
  state: z
    .enum(['on', 'off', 'unasked', 'unavailable'])
    .describe('`unavailable`: this account does not own the node’s computer.'),
  found: z.array(z.string()).describe('While `unasked`: the paths of the first files. None was opened.'),
  skipped: z.array(z.object({ path: z.string(), reason: z.enum(skipReasons) })).describe('The first 100, in the last reading.'),
})
export type MemoryFiles = z.output<typeof files>

const notes = z.object({
  about: z.object({ text: z.string(), readers }),
  projects: z.array(z.object({ project: projectId, name: z.string().nullable(), private: z.boolean(), text: z.string() })),
})
export type MemoryNotes = z.output<typeof notes>

const reading = { kind: 'json', callers: 'session', capability: 'read', reads: 'everything', shows: ['library'] } as const

export const memory = defineMethods({
  'memory.status': {
    ...reading,
    http: 'GET /api/v1/memory/status',
    summary: 'Says whether there is a memory, a note, or a memory file to ask about.',
    input: z.strictObject({}),
    output: z.object({ isEmpty: z.boolean() }),
    errors: [],
  },
  'memory.list': {
    ...reading,
    http: 'GET /api/v1/memories',
    summary: 'Lists assistants’ memories and instructions, by assistant and project.',
    input: z.strictObject({}),
    output: pageOf(item),
    errors: [],
  },
  'memory.get': {
    ...reading,
    http: 'GET /api/v1/memories/{id}',
    summary: 'One memory, with its text.',
    input: z.strictObject({ id: conversationId }),
    output: z.object({ ...item.shape, texts: z.array(text) }),
    errors: ['not-found'],
  },
  'memory.notes': {
    ...reading,
    http: 'GET /api/v1/memory/notes',
    summary: '“About me” and the projects’ notes.',
    input: z.strictObject({}),
    output: notes,
    errors: [],
  },
  'memory.set-note': {
    http: 'POST /api/v1/memory/notes',
    summary: 'Replaces a project’s note or, without `project`, “About me”. Agents take these as the user’s instructions.',
    kind: 'json',
    callers: 'session',
    capability: 'write',
    reads: 'everything',
    input: z.strictObject({
      project: projectId.optional(),
      text: z.string().trim().max(MAX_NOTE_CHARACTERS).optional().describe('Empty text removes the note. Absent: it stays.'),
      readers: readers.optional(),
    }),
    output: notes,
    errors: ['not-found', 'storage-full'],
  },
  'memory.files': {
    http: 'GET /api/v1/memory/files',
    shows: ['library'],
    summary: 'Says whether the agents’ memory files on the node’s computer are kept, and which were skipped.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({}),
    output: files,
    errors: [],
  },
  'memory.keep-files': {
    http: 'POST /api/v1/memory/files',
    summary: 'Starts or stops keeping those files. With `on`, it stores every change now. What is stored stays.',
    kind: 'json',
    callers: 'session',
    capability: 'admin',
    input: z.strictObject({ on: z.boolean() }),
    output: files,
    errors: ['storage-full'],
  },
})
