/**
 * “About me” and the projects' notes. Agents take them as the user's instructions, so they have a collection of their own, which no
 * token can read or write through the API.
 */
import { z } from 'zod'
import { defineCollection, type Records } from '../../base/records/index.ts'
import { type AboutReaders, aboutReaders, type MemoryNotes } from '../../contract/api/library/memory.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Groups, keepProject } from '../projects/index.ts'

const ABOUT = 'about'
const note = z.object({ text: z.string(), readers: z.enum(aboutReaders).optional() })
type Note = z.output<typeof note>

const narrower = (a: AboutReaders = 'every', b: AboutReaders = 'every'): AboutReaders =>
  aboutReaders.indexOf(a) > aboutReaders.indexOf(b) ? a : b

/** By project id, or `about`. */
const notes = defineCollection<Note>({
  name: 'memory.note',
  source: 'none',
  subject: 'library',
  schema: note,
  merge: (older, newer) => ({ ...newer, readers: narrower(older.readers, newer.readers) }),
  async repeated(batch, key, later): Promise<undefined> {
    const restored = await batch.get(notes, key)
    const readers = narrower(restored?.readers, later.readers)
    if (restored && readers !== (restored.readers ?? 'every')) batch.put(notes, key, { ...restored, readers })
  },
})

/** A project has the notes of all that were merged into it. */
export async function readNotes(records: Records, groups: Groups): Promise<MemoryNotes> {
  const all = await records.cached([notes], 'all', () => records.all(notes))
  const { text = '', readers = 'every' } = all.find(({ key }) => key === ABOUT)?.value ?? {}
  const projects = [...Map.groupBy(all, ({ key }) => groups.find(key))].flatMap(([project, own]) => {
    const text = own.map(({ value }) => value.text).join('\n\n')
    return project ? { project: project.id, name: project.name, private: project.rule === 'private', text } : []
  })
  return { about: { text, readers }, projects: projects.sort((a, b) => (a.name ?? '').localeCompare(b.name ?? '')) }
}

interface NoteChange {
  project?: string | undefined
  text?: string | undefined
  readers?: AboutReaders | undefined
}

/** Errors: `not-found`, `bad-request`. */
export async function writeNote(records: Records, groups: Groups, { project: id, text, readers }: NoteChange): Promise<void> {
  if (id === undefined)
    return await records.update(async (batch) => {
      const before = await batch.get(notes, ABOUT)
      batch.put(notes, ABOUT, {
        text: text?.toWellFormed() ?? before?.text ?? '',
        readers: readers ?? before?.readers ?? 'every',
      })
    })
  if (text === undefined || readers) throw new VivimError('bad-request', 'A project’s note takes `text`, and no `readers`.')
  const project = groups.find(id)
  if (!project) throw new VivimError('not-found', 'There is no such project.')
  const merged = (await records.all(notes)).filter(({ key }) => key !== project.id && groups.find(key) === project)
  await records.update(async (batch) => {
    for (const { key } of merged) batch.delete(notes, key)
    if (!text) return batch.delete(notes, project.id)
    await keepProject(batch, project)
    batch.put(notes, project.id, { text: text.toWellFormed() })
  })
}
