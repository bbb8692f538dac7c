/** Builds the API's view of projects. */
import type { Project, Question } from '../../contract/api/library/projects.ts'
import type { UserProblem } from '../../contract/problem-kinds.ts'
import { isOpen, type Visible } from '../../contract/scope.ts'
import type { Reader } from '../../ports/storage.ts'
import { type AccountRef, type Library, rowsAt, states } from '../conversations/index.ts'
import type { Groups } from './group.ts'
import type { Group } from './group-types.ts'
import type { OpenQuestion } from './private-work.ts'

const selectShown = `SELECT id, updated FROM conversation
  WHERE account = ? AND state = ${states.shown} AND document = 0 AND id IN (SELECT value FROM json_each(?))`

/** When each of these conversations changed. Hidden ones and documents are left out. */
export async function shownAmong(reader: Reader, account: number, locals: readonly number[]): Promise<Map<number, number>> {
  const rows = await reader.all<{ id: number; updated: number }>(selectShown, [account, JSON.stringify(locals)])
  return new Map(rows.map(({ id, updated }) => [id, updated]))
}

/**
 * Unless the scope is the owner's, a private project is left out. So is one that only closed conversations gave rise to, because its name
 * and folder come from them.
 */
export async function projectViews(
  reader: Reader,
  account: number,
  groups: Groups,
  wanted: readonly Group[],
  visible: Visible,
): Promise<Project[]> {
  const withPrivate = visible.open === undefined
  const counted = wanted
    .flatMap(({ members }) => members)
    .filter((local) => withPrivate || (isOpen(visible, local) && !groups.private.has(local)))
  const shown = await shownAmong(reader, account, counted)
  return wanted.flatMap(({ members, remotes: _remotes, upstreams: _upstreams, ...project }) => {
    const times = members.flatMap((local) => shown.get(local) ?? [])
    const isKept = times.length > 0 || groups.input.settings.has(project.id)
    if (!withPrivate && (project.rule === 'private' || !isKept)) return []
    return { ...project, conversations: times.length, updated: times.reduce((a, b) => Math.max(a, b), 0) || null }
  })
}

/** The questions that are about a conversation which the user can see. */
export async function shownQuestions(reader: Reader, account: number, { questions }: Groups): Promise<OpenQuestion[]> {
  if (questions.length === 0) return []
  const shown = await shownAmong(
    reader,
    account,
    questions.flatMap(({ members }) => members),
  )
  return questions.filter(({ members }) => members.some((local) => shown.has(local)))
}

/** At most one of each kind. */
export function problemsOf(questions: readonly OpenQuestion[]): UserProblem[] {
  const download = questions.find(({ reason }) => reason === 'download')
  return [
    ...(questions.some(({ reason }) => reason !== 'download' && reason !== 'deleted')
      ? [{ kind: 'sessions-closed' } as const]
      : []),
    ...(questions.some(({ reason }) => reason === 'deleted') ? [{ kind: 'copies-closed' } as const] : []),
    ...(download ? [{ kind: 'download-closed', subject: download.place } as const] : []),
  ]
}

const MAX_QUESTIONS = 100

export async function questionViews(library: Library, account: AccountRef, { questions }: Groups): Promise<Question[]> {
  const views: Question[] = []
  for (const { members, project, ...question } of questions) {
    const times = [...(await shownAmong(library.reader, account.id, members))].sort((a, b) => b[1] - a[1])
    const [row] = await rowsAt(library.reader, account.id, [times[0]?.[0] ?? 0])
    const shown = row && library.shownOf(account, row)
    if (!shown) continue
    const newest = { id: shown.id, title: (await library.labels.titled(shown)).head.title }
    const view = { ...question, ...(project && { project: { id: project.id, name: project.name } }) }
    if (views.push({ ...view, conversations: times.length, newest }) === MAX_QUESTIONS) break
  }
  return views
}
