/**
 * Extends Private to related conversations, by two rules: a session is private if any folder that it worked in is, and a recorded
 * copy is private if its original is. What may be private, and a copy whose original is deleted, is hidden until the user has
 * answered a question. Pure.
 */
import type { Question } from '../../contract/api/library/projects.ts'
import { copyPairs } from './copies.ts'
import { spellingKey } from './folders.ts'
import type { Group, GroupInput } from './group-types.ts'
import { type Match, matchPrivateFolders, type Places } from './private-folders.ts'
import { visitKey } from './records.ts'
import { unplacedSessions } from './unplaced.ts'

export interface OpenQuestion extends Pick<Question, 'id' | 'reason' | 'place' | 'source'> {
  project: Group | undefined
  /** The conversations that are hidden until it is answered, without their copies. */
  members: number[]
}
export type PrivateBy = 'folder' | 'original' | 'question'

export interface Followed {
  /** The conversations that are private besides those of `hidden`. */
  reasons: Map<number, PrivateBy>
  questions: OpenQuestion[]
}

/** `hidden` are private by their project or by the user's choice. */
export function followWork(
  input: GroupInput,
  places: Places,
  hidden: ReadonlySet<number>,
  idOf: (...key: string[]) => string,
): Followed {
  const { origins, links, locals, repositories, choices, absentPrivate, answers, copied, deleted } = input
  const hasPrivateProject = places.projects.some(({ rule }) => rule === 'private')
  const reasons = new Map<number, PrivateBy>()
  if (!hasPrivateProject && hidden.size + absentPrivate.size + deleted.size + copied.size === 0) return { reasons, questions: [] }
  const matchOf = matchPrivateFolders(places)
  const pairs = copyPairs(input)
  const localOf = new Map([...locals, ...[...links].map(([local, { conversation }]) => [conversation, local] as const)])
  const copies = Map.groupBy(pairs, ({ original }) => localOf.get(original))
  const isHidden = (local: number): boolean => hidden.has(local) || reasons.has(local)

  function hideCopies(local: number, reason: PrivateBy): void {
    const waiting = [local]
    for (const original of waiting)
      for (const { copy } of copies.get(original) ?? []) {
        if (isHidden(copy)) continue
        reasons.set(copy, reason)
        waiting.push(copy)
      }
  }
  function hide(local: number, reason: PrivateBy): void {
    if (isHidden(local)) return
    reasons.set(local, reason)
    hideCopies(local, reason === 'question' ? reason : 'original')
  }

  const doubts: (Omit<OpenQuestion, 'members'> & { local: number })[] = []
  function doubt(local: number, reason: Question['reason'], subject: string, project?: Group): void {
    const id = idOf('question', reason, subject, project?.id ?? '')
    if (answers.get(id)) hide(local, reason === 'original' || reason === 'deleted' ? 'original' : 'folder')
    else if (!answers.has(id)) doubts.push({ id, reason, project, local, ...(project && { place: subject }) })
  }

  /** A move lifts the rule of the project that a session came from, and of no other. */
  function matchesOf(local: number): Match[] {
    const { folder, conversation = '' } = origins.get(local) ?? {}
    const own = repositories.get(conversation)
    const first = folder === undefined ? undefined : matchOf(folder, own)
    const link = links.get(local)
    const others = (link?.folders ?? []).map((one) =>
      matchOf(one, repositories.get(visitKey(link?.conversation ?? '', one)) ?? (one.startsWith(`${folder}/`) ? own : undefined)),
    )
    const left = choices.get(local)?.project ? first?.project : undefined
    const byRemote = link?.upload?.remote ? matchOf('', { remote: link.upload.remote }) : undefined
    return [first, ...others, byRemote].flatMap((match) => (match && match.project !== left ? match : []))
  }

  for (const local of hidden) hideCopies(local, 'original')
  for (const local of hasPrivateProject ? new Set([...origins.keys(), ...links.keys()]) : [])
    for (const match of isHidden(local) ? [] : matchesOf(local))
      if (match.doubt) doubt(local, 'place', match.doubt, match.project)
      else hide(local, 'folder')
  for (const { copy, original } of pairs) if (absentPrivate.has(original)) hide(copy, 'original')
  // A session that is not in the library can still be closed, by the deletion of an upload of it.
  const isGone = (id: string): boolean =>
    deleted.has(id) || (!locals.has(id) && (copied.get(id)?.every((one) => deleted.has(one)) ?? false))
  const orphans = new Set(pairs.flatMap(({ copy, original }) => (isGone(original) ? copy : [])))
  for (const [id, local] of localOf) if (orphans.has(local) || copied.get(id)?.length === 0) doubt(local, 'deleted', id)

  const placeOf = (local: number, source = origins.get(local)?.source): string =>
    `${source} ${spellingKey(origins.get(local)?.folder ?? '')}`
  let privatePlaces: Set<string> | undefined
  for (const [local, { conversation, hasMoreFolders, continues, copiedFrom }] of links) {
    if (hasPrivateProject && hasMoreFolders) doubt(local, 'folders', conversation)
    // A fork keeps its original's folder, but a continuation starts in another.
    if (hasPrivateProject && !orphans.has(local) && continues.some((id) => !locals.has(id)))
      doubt(local, 'original', conversation)
    if (!copiedFrom) continue
    privatePlaces ??= new Set([...hidden, ...reasons.keys()].map((one) => placeOf(one)))
    if (privatePlaces.has(placeOf(local, copiedFrom))) doubt(local, 'original', conversation)
  }

  const unplaced = hasPrivateProject ? unplacedSessions(input, places).filter(({ local }) => !isHidden(local)) : []
  for (const same of Map.groupBy(unplaced, ({ source, place }) => source ?? place).values()) {
    // The id changes with what is asked, so an answer cannot cover a session or a project that the user has not seen.
    const id = idOf('question', ...places.privateIds, ...same.map(({ local }) => String(local)).sort())
    for (const one of same) doubts.push({ ...one, id, project: undefined })
  }

  const questions = new Map<string, OpenQuestion>()
  const open = doubts.filter(({ local }) => !isHidden(local))
  for (const { local, ...asked } of open) {
    const question = questions.get(asked.id) ?? { ...asked, members: [] }
    if (question.members.at(-1) !== local) question.members.push(local)
    questions.set(asked.id, question)
    hide(local, 'question')
  }
  return { reasons, questions: [...questions.values()] }
}
