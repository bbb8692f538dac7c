/** Handlers for `contract/api/library/memory.ts`, and the assistants' way to the notes and memories. */
import { Readable } from 'node:stream'
import type { OpenAccount } from '../../base/accounts.ts'
import type { Exporter } from '../../base/exporter.ts'
import type { memory } from '../../contract/api/library/memory.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { ScopeOf } from '../../contract/scope.ts'
import { scoped, states } from '../conversations/index.ts'
import { createMemoryFiles, type FilesContext, type FilesDeps } from './files.ts'
import { type Asked, type AssistantMemory, memoryFor } from './for-assistants.ts'
import { readNotes, writeNote } from './notes.ts'
import { createMemoryViews } from './views.ts'

export type ReadMemory = (account: Did, asked: Asked) => Promise<AssistantMemory>

const selectDocument = `SELECT id FROM conversation WHERE account = ? AND state = ${states.shown} AND document = 1 LIMIT 1`

export function createMemory(context: FilesContext, deps: FilesDeps & { scopeOf: ScopeOf }) {
  const { accountOf, records } = context
  const scheduler = context.scheduler.scope('closing memories')
  const views = createMemoryViews(deps.library)
  const files = createMemoryFiles(context, deps)
  const groupsOf = (account: Did) => deps.groupsOf(accountOf(account).id)
  const notesOf = async (account: Did) => await readNotes(records(account), await groupsOf(account))

  const handlers: Handlers<typeof memory> = {
    async 'memory.status'(_, { account }) {
      const { about, projects } = await notesOf(account)
      const hasContent = about.text || projects.length > 0 || !(await views.isEmpty(accountOf(account), await groupsOf(account)))
      return { isEmpty: !hasContent && (await files.describe(account)).found.length === 0 }
    },
    'memory.list': async (_, { account }) => ({
      items: await views.list(accountOf(account), await groupsOf(account)),
      next: null,
    }),
    async 'memory.get'({ id }, call) {
      const shown = await deps.library.find(scoped(accountOf, call), id)
      return await views.get(await groupsOf(call.account), shown)
    },
    'memory.notes': (_, { account }) => notesOf(account),
    async 'memory.set-note'(change, { account }) {
      await writeNote(records(account), await groupsOf(account), change)
      return await notesOf(account)
    },
    'memory.files': (_, { account }) => files.describe(account),
    'memory.keep-files': ({ on }, { account }) => files.keep(account, on),
  }

  const read: ReadMemory = async (account, asked) => {
    await files.catchUp(account)
    const visible = await deps.scopeOf(account, asked.limits)()
    const groups = await groupsOf(account)
    return memoryFor(asked, groups, visible, await readNotes(records(account), groups))
  }

  const exporter: Exporter = async function* ({ account, scope }, now) {
    // Only the owner's scope has no list of what is open.
    if ((await scope()).open) return
    const { about, projects } = await notesOf(account)
    const notes = [{ name: 'About me', ...about }, ...projects].filter(({ text }) => text)
    const text = notes.map(({ name, text }) => `# ${name ?? 'Unnamed project'}\n\n${text}\n`).join('\n')
    if (text) yield { path: 'notes-for-assistants.md', time: now, compress: true, content: Readable.from([Buffer.from(text)]) }
  }

  return {
    handlers,
    read,
    exporter,
    tasks: [files.hooks],
    /** Grouping the library stores the Private records that an earlier release's memories lack. */
    openAccount({ id }: OpenAccount): void {
      scheduler.soon(String(id), 5000, async () => {
        if (await context.reader.get(selectDocument, [id])) await deps.groupsOf(id).catch(ignoreErrors('unavailable'))
      })
    },
    closeAccount({ id }: OpenAccount): void {
      scheduler.cancel(String(id))
      views.release()
    },
    stop: () => scheduler.stop(),
  }
}
