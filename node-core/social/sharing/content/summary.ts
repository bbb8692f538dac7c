/**
 * The summary that a share of one session can begin with.
 * Invariant: it is made afresh from the turns that are shared whole, so nothing that the user removed or edited comes back in it.
 */

import type { conversations } from '../../../contract/api/library/conversations.ts'
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import type { Part } from '../../../contract/content.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import { decoded, type Output } from '../../../contract/method.ts'
import type { PostUnit } from '../../../contract/social/post.ts'
import { assistantFilter } from '../../../library/redaction/index.ts'
import { pathInProject, readTurn, type Summary, summarize, type TurnMessage } from '../../../library/sessions/index.ts'
import { fixText, summaryNames } from '../../../text/tools/shared-summary.ts'
import { type AccountCall, type LibraryReads, pages, type Unit } from './select.ts'

type ApiMessage = Output<(typeof conversations)['conversations.messages']>['items'][number]

const shown = { files: 30, commits: 10, fixes: 8, characters: 900, name: 150 } as const

/** Without a folder, only a relative path that stays below it counts. */
function isInProject(path: string, folder: string | undefined): boolean {
  const name = pathInProject(path, folder, [])
  return name !== undefined && !/^(?:[a-z]:|~|\.\.)?\//i.test(name)
}

/** Drops the end of a cut line if it could be the start of a number or of a phrase to redact. The half would not be found. */
function withSafeCuts(text: string, phrases: readonly string[]): string {
  const starts = phrases.flatMap((phrase) =>
    [...phrase.matchAll(/\s+|(?=\P{ASCII})/gu)].map(({ index }) => phrase.slice(0, index).toLowerCase()),
  )
  return text.replace(/([^…\n]*)…/g, (_, line: string) => {
    const cut = Math.max(0, ...starts.map((start) => (line.toLowerCase().endsWith(start) ? start.length : 0)))
    return `${line.slice(0, line.length - cut).replace(/(?: [A-Z+(]{0,3}[\d()-]+)+ ?$/, '')}…`
  })
}

function unitsOf({ outcome, files, commits, fixes }: Summary, phrases: readonly string[]): PostUnit[] {
  const block = (name: string, lines: readonly string[]): PostUnit[] => {
    const code = withSafeCuts(lines.join('\n'), phrases)
    const fence = '`'.repeat(Math.max(3, ...[...code.matchAll(/`+/g)].map(([run]) => run.length + 1)))
    return code ? [{ role: 'assistant', kind: 'code', name, text: `${fence}\n${code}\n${fence}\n\n`, code }] : []
  }
  const wholeLines = (text: string): string =>
    text.length <= shown.characters ? text : text.slice(0, text.lastIndexOf('\n', shown.characters))
  const asText = (line: string): string => withSafeCuts(line, phrases).replace(/[\\*<[]|^[#>+-]/g, '\\$&')
  const listed = files.filter(({ name }) => name.length <= shown.name)
  const units: PostUnit[] = [
    ...outcome.map(
      (line): PostUnit => ({ role: 'assistant', kind: 'prose', name: summaryNames.outcome, text: `${asText(line)}\n\n` }),
    ),
    ...block(
      summaryNames.file,
      listed.slice(0, shown.files).map(({ name, added, removed }) => `${name} +${added} −${removed}`),
    ),
    ...block(
      summaryNames.commit,
      commits.slice(-shown.commits).map(({ hash, subject }) => `${hash} ${subject}`.trim()),
    ),
    ...fixes
      .slice(-shown.fixes)
      .flatMap((fix) => block(summaryNames.fix, [wholeLines(`$ ${fix.command}\n${fix.error}\n\n${fixText(fix)}`)])),
  ]
  // Each is redacted as a text of its own.
  return units.map((unit) => ({ ...unit, first: true }))
}

/** A summary quotes tools, and only text that is not shared may show that a word there is a credential. */
async function withoutCredentials(summary: Summary, messages: readonly TurnMessage[]): Promise<Summary> {
  const [commits, fixes] = [summary.commits.slice(-shown.commits), summary.fixes.slice(-shown.fixes)]
  const texts = [
    ...summary.outcome,
    ...commits.map(({ subject }) => subject),
    ...fixes.flatMap(({ command, error, explanation, change }) => [command, error, explanation, change]),
  ]
  const results = await assistantFilter({}).excerpts(texts, async () => messages)
  const checked = (text: string): string => results[texts.indexOf(text)] ?? ''
  return {
    ...summary,
    outcome: summary.outcome.map(checked),
    commits: commits.map((commit) => ({ ...commit, subject: checked(commit.subject) })),
    fixes: fixes.map((fix) => ({
      ...fix,
      command: checked(fix.command),
      error: checked(fix.error),
      explanation: checked(fix.explanation),
      change: checked(fix.change),
    })),
  }
}

/** The API passes the stored parts and fields on, but describes them loosely. */
function turnMessageOf({ id, key, role, time, hidden, folded, parts, extra }: ApiMessage): TurnMessage {
  const loose: { type: string }[] = parts
  const flags = { hidden: hidden === true, folded: folded === true }
  return {
    id,
    key,
    role,
    ...flags,
    ...(time ? { time } : {}),
    parts: loose as Part[],
    extra: (extra ?? {}) as NonNullable<TurnMessage['extra']>,
  }
}

/** `words` are the account's words to redact. Error: `bad-request` unless the share is of one conversation. */
export async function summaryUnits(
  library: LibraryReads,
  call: AccountCall,
  { items = [], omit = [], leaf, redact = [] }: ShareSource,
  shared: readonly Unit[],
  words: readonly string[],
): Promise<PostUnit[]> {
  const [conversation, other] = new Set(items.map((id) => id.slice(0, 26) as ConversationId))
  if (!conversation || other) throw new VivimError('bad-request', 'summary: needs items of exactly one conversation.')
  const sharedText = new Map(
    [...Map.groupBy(shared, ({ message }) => message)].map(([id, units]) => [id, units.map(({ text }) => text).join('')]),
  )
  const altered: string[] = [...omit]
  for await (const note of pages((cursor) => library['notes.list']({ target: conversation, cursor, limit: 200 }, call)))
    if (note.edits && note.target) altered.push(note.target)

  const messages: TurnMessage[] = []
  const turns: TurnMessage[][] = []
  const path = { conversation, leaf: leaf ?? shared.at(-1)?.message, limit: 200 }
  for await (const stored of pages((cursor) => library['conversations.messages']({ ...path, cursor }, call))) {
    const message = turnMessageOf(stored)
    messages.push(message)
    if (message.role === 'user' && !message.folded && !message.hidden) turns.push([])
    if (message.role !== 'system' && !message.hidden) turns.at(-1)?.push(message)
  }
  const isWhole = ({ id, folded, parts }: TurnMessage): boolean =>
    !altered.some((target) => target.startsWith(id)) &&
    parts.every((part) => folded || part.type !== 'text' || (sharedText.get(id) ?? '').includes(part.text.trim()))
  const records = []
  for (const turn of turns) if (turn[0] && sharedText.has(turn[0].id) && turn.every(isWhole)) records.push(await readTurn(turn))

  // The project's name is the last name of the session's folder.
  const { project } = decoded(await library['conversations.get']({ conversation }, call))
  const edits = records.flatMap(({ events }) => events.filter((event) => event.kind === 'edit'))
  const paths = edits.flatMap(({ files }) => files.map(({ path }) => path.replaceAll('\\', '/')))
  const inside = paths.find((one) => one.includes(`/${project}/`))
  const folder = inside?.slice(0, inside.indexOf(`/${project}/`) + `/${project}`.length)
  // The choice to share a summary covers the project's files, and not the user's settings or notes.
  for (const edit of edits) {
    const files = edit.files.filter(({ path }) => isInProject(path, folder))
    if (files.length < edit.files.length) Object.assign(edit, { files, change: '' })
  }
  // An agent's plan repeats the items of earlier turns.
  if (records.length < turns.length) for (const record of records) record.done = ''
  return unitsOf(await withoutCredentials(summarize(records, folder), messages), [...words, ...redact])
}
