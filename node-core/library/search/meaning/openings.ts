/** Gives each conversation one vector, of its title, its first prompt and, for a session, its last report. */
import { hash } from 'node:crypto'
import type { ContextWith } from '../../../base/feature.ts'
import { type Message, roles } from '../../../contract/content.ts'
import { isVivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { isPlaceholderTitle, subjectOf } from '../../../contract/library/title.ts'
import { asOwner } from '../../../contract/owner-scope.ts'
import type { Visible } from '../../../contract/scope.ts'
import { withoutRecalled } from '../../../text/recalled.ts'
import {
  agentSources,
  type Library,
  promptsIn,
  scoped,
  states,
  titleFromAnswers,
  type VisibleConversation,
  whereOpen,
} from '../../conversations/index.ts'
import { assistantFilter } from '../../redaction/index.ts'
import { embeddedText, type VectorSource } from './source.ts'
import { cellOf, sealVector, type VectorCell } from './stored.ts'

const FIRST_MESSAGES = 16
/** A password in the opening may get its label much later. The limit keeps a long session cheap to read after each turn. */
const MESSAGES_CHECKED = 300
/** The start of a longer prompt is checked for credentials with this much after it. */
const PROMPT_CHARACTERS = 4000
/** A session often begins with “fix the comments”, so its last long answer takes the room after this much of the prompt. */
const SESSION_PROMPT_CHARACTERS = 130
const REPORT_CHARACTERS = 120
/** A short batch lets a conversation that has just arrived go before the old ones. */
const BATCH = 20

/** The first prompt with a subject, from that subject on. Without one, the first answer that says something. */
function openingIn(messages: readonly Message[]): { text: string; message: Message } | undefined {
  for (const [at, message] of messages.entries())
    for (const { text, command } of promptsIn([message])) {
      const subject = (!command || messages[at + 1]?.role === 'assistant') && subjectOf(text)
      if (subject) return { text: text.slice(Math.max(0, text.indexOf(subject))).slice(0, PROMPT_CHARACTERS), message }
    }
  for (const message of messages) {
    const text = titleFromAnswers([message])
    if (text) return { text, message }
  }
  return undefined
}

const lastReportIn = (messages: readonly Message[]): string =>
  messages
    .flatMap(({ role, folded, hidden, parts }) => (role === 'assistant' && !folded && !hidden ? withoutRecalled(parts) : []))
    .flatMap((part) => (part.type === 'text' && (part.author ?? 'model') === 'model' ? part.text : []))
    .findLast(({ length }) => length > REPORT_CHARACTERS)
    ?.slice(0, PROMPT_CHARACTERS) ?? ''

async function openingOf(library: Library, shown: VisibleConversation): Promise<Pick<VectorCell, 'message'> & { text: string }> {
  const tree = await library.indexed(shown)
  const path = tree.index.path()
  const entries = path.slice(0, Math.min(FIRST_MESSAGES, path.length))
  const found = await library.messagesAt(tree, entries)
  const messages = found.filter((message) => message !== undefined)
  const { text = '', message } = openingIn(messages) ?? {}
  const title = shown.head.title ?? ''
  const isRepeated = isPlaceholderTitle(title) || text.startsWith(title.replace(/…$/, ''))
  const entry = message && entries[found.indexOf(message)]
  const isSession = agentSources.includes(shown.source)
  const last = isSession ? await library.messages(tree, path.slice(Math.max(0, path.length - FIRST_MESSAGES), path.length)) : []
  const texts = [isRepeated ? '' : title, text, lastReportIn(last)]
  const checked = async () => [...(await library.messages(tree, path.slice(0, Math.min(MESSAGES_CHECKED, path.length)))), ...last]
  const [heading = '', prompt = '', report = ''] = await assistantFilter({}).excerpts(texts, checked)
  return {
    text: embeddedText([heading, report ? prompt.slice(0, SESSION_PROMPT_CHARACTERS) : prompt, report.replace(/[*`#]/g, '')]),
    message: entry ? { ordinal: entry.ordinal, role: roles.indexOf(entry.role) } : null,
  }
}

const joined = `FROM conversation c LEFT JOIN conversation_vector v ON v.account = c.account AND v.conversation = c.id
  WHERE c.account = ? AND c.state = ${states.shown} AND c.document = 0`

export function conversationVectors(
  { accountOf, keysOf, reader, writer }: ContextWith<'storage'>,
  library: Library,
  revision: () => string,
): VectorSource {
  /** Counting joins every conversation, which takes as long as a search. So the last count of each scope is kept. */
  const counted = new WeakMap<Visible, { key: string; total: number; left: number }>()

  async function update(did: Did, local: number, version: number, embed: (text: string) => Promise<Uint8Array>): Promise<void> {
    const { id } = accountOf(did)
    const read = async () => {
      const shown = await library.at(asOwner({ id, did }), local)
      return shown && (await openingOf(library, shown))
    }
    // A damaged conversation gets no vector, and must not stop the others.
    const { text, message } = (await read().catch((error: unknown) => {
      if (!isVivimError(error, 'seal-broken', 'storage-corrupt', 'not-found')) throw error
    })) ?? { text: '', message: null }
    const digest = hash('sha256', text, 'base64')
    const select = 'SELECT sealed FROM conversation_vector WHERE account = ? AND conversation = ?'
    const row = await reader.get<{ sealed: Uint8Array }>(select, [id, local])
    const before = row && cellOf(keysOf(id), id, local, row.sealed)
    const vector = before?.digest === digest ? before.vector : await embed(text)
    // It may have been changed or deleted meanwhile. Then nothing is stored.
    const sql = `INSERT INTO conversation_vector (account, conversation, version, sealed)
      SELECT account, id, version, ? FROM conversation WHERE account = ? AND id = ? AND version = ? AND state = ${states.shown}
      ON CONFLICT (account, conversation) DO UPDATE SET version = excluded.version, sealed = excluded.sealed`
    await writer.execute([
      { sql, parameters: [sealVector(keysOf(id), id, local, { digest, vector, message }), id, local, version] },
    ])
  }

  return {
    async count(call) {
      const account = scoped(accountOf, call)
      const [key, visible] = [`${account.id} ${revision()}`, await call.scope()]
      const known = counted.get(visible)
      if (known?.key === key) return known
      const open = await whereOpen(account, 'c.id')
      const sql = `SELECT count(*) AS total, count(v.version) AS done ${joined} AND ${open.sql}`
      const { total = 0, done = 0 } =
        (await reader.get<{ total: number; done: number }>(sql, [account.id, ...open.parameters])) ?? {}
      counted.set(visible, { key, total, left: total - done })
      return { total, left: total - done }
    },
    async pending(did) {
      const rows = await reader.all<{ id: number; version: number }>(
        `SELECT c.id, c.version ${joined} AND (v.version IS NULL OR v.version <> c.version) ORDER BY c.updated DESC, c.id DESC LIMIT ${BATCH}`,
        [accountOf(did).id],
      )
      return rows.map(
        ({ id, version }) =>
          (embed) =>
            update(did, id, version, embed),
      )
    },
    async clear(did) {
      await writer.execute([{ sql: 'DELETE FROM conversation_vector WHERE account = ?', parameters: [accountOf(did).id] }])
    },
  }
}
