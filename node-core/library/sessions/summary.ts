/** Derives a session's summary from the records of its turns. It claims only what they show. Pure. */

import type { Fix, SessionSummary, SummaryTurn } from '../../contract/api/library/sessions.ts'
import { substanceOf } from '../../text/substance.ts'
import type { ChangedFile } from '../../text/tools/changes.ts'
import { isSameCommit } from '../../text/tools/work.ts'
import { oneLine } from './gist.ts'
import { pathInProject } from './paths.ts'
import { repeats, type Signature } from './runs.ts'
import type { Edit, Event, Origin, Run, TurnRecord } from './turn.ts'

type Commit = Extract<Event, { kind: 'commit' }> & { edits: Edit[] }
export interface Summary extends Omit<SessionSummary, 'branch' | 'turns'> {
  turns: SummaryTurn[]
}

export const limits = { files: 1000, editsOfFile: 50, editsOfFix: 10, commits: 500, fixes: 200, openFailures: 20 } as const
/** The second line of an outcome must stand for at least this share of the first one's work. */
const SECOND_LINE = 0.2
const NAMED_FILES = 4
const NEARBY_STEPS = 6
const NEARBY_EDITS = 6
const testFile = /(?:^|[/._-])(?:tests?|spec)[/._]/

const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0)

/** The commits that still stand at the end, and the edits that were thrown away. */
function historyOf(events: readonly Event[]): { commits: Commit[]; discarded: Set<Edit> } {
  const commits: Commit[] = []
  const discarded = new Set<Edit>()
  let pending: Edit[] = []
  const discard = (edits: readonly Edit[]): void => {
    for (const edit of edits) discarded.add(edit)
    pending = pending.filter((edit) => !discarded.has(edit))
  }
  for (const event of events) {
    if (event.kind === 'edit') pending.push(event)
    else if (event.kind === 'restore') {
      const isNamed = ({ path }: ChangedFile): boolean => event.paths.some((one) => one === '.' || `/${path}`.endsWith(`/${one}`))
      discard(pending.filter(({ files }) => files.every(isNamed)))
    } else if (event.kind === 'reset') {
      const { to } = event
      const kept = typeof to === 'number' ? commits.length - to : commits.findLastIndex(({ hash }) => isSameCommit(hash, to)) + 1
      pending = [...commits.splice(Math.max(0, kept)).flatMap(({ edits }) => edits), ...pending]
      if (event.discards) discard(pending)
    } else if (event.kind === 'commit') {
      const reverted = commits.findLastIndex(({ subject }) => event.subject === `Revert "${subject}"`)
      if (reverted >= 0) discard(commits.splice(reverted, 1).flatMap(({ edits }) => edits))
      else commits.push({ ...event, edits: [...((event.amends && commits.pop()?.edits) || []), ...pending.splice(0)] })
    }
  }
  return { commits, discarded }
}

/** One entry for each file, at its first edit. */
export function filesOf(edits: readonly Edit[]): (ChangedFile & Origin)[] {
  const files = new Map<string, ChangedFile & Origin>()
  for (const { unit, time, files: changed } of edits)
    for (const file of changed) {
      const before = files.get(file.path) ?? { unit, time, added: 0, removed: 0 }
      files.set(file.path, { ...before, ...file, added: before.added + file.added, removed: before.removed + file.removed })
    }
  return [...files.values()].slice(0, limits.files)
}

type Failed = Run & Required<Pick<Run, 'failure'>>
/** A failure, with the positions of its event and of the first later run that no longer shows its error. */
interface OpenFailure {
  run: Failed
  at: number
  until?: number
}
const withoutNumbers = (error: string): string => error.split('\n', 1)[0]?.replace(/\d+/g, '') ?? ''

function fixOf(
  { run, at, until }: Required<OpenFailure>,
  passed: Run,
  events: readonly Event[],
  named: (path: string) => string,
) {
  const between = events.slice(at + 1, until)
  const { error, said, result } = run.failure
  const all = between.filter((event) => event.kind === 'edit')
  // Among much other work, only a file that the error names can be tied to it.
  const isNear = all.length <= NEARBY_EDITS && !between.some(({ kind }) => kind === 'commit')
  const edits = all.filter(({ files }) => isNear || files.some(({ path }) => error.includes(path.replace(/^.*[\\/]/, ''))))
  // `lint --fix` repairs only what a linter found.
  const isRemedy = ({ mayRepair, checks }: Signature): boolean =>
    mayRepair && (checks.length === 0 || run.signature.checks.some(({ kind }) => kind === 'lint' || kind === 'all'))
  const commands = between.flatMap((event) =>
    event.kind === 'run' && !event.failure && event.command && isRemedy(event.signature) ? event : [],
  )
  const [first] = all.length > 0 || between.length > NEARBY_STEPS ? edits : commands
  // A command that passes with nothing in between was not fixed. One that is no check may pass much later for any reason.
  if (!first || (run.signature.checks.length === 0 && between.length > NEARBY_STEPS)) return []
  // A formatter repairs its own complaints.
  if (run.signature.checks[0]?.kind === 'format' && run.signature.checks.length === 1) return []
  const why = edits.find((edit) => edit.why)?.why ?? ''
  const remarks = why && why !== said && substanceOf(why) >= 8 ? [why] : [...new Set([said, why])]
  return {
    command: run.command,
    error,
    unit: result,
    explanation: oneLine(remarks.join(' '), 400),
    files: [...new Set(edits.flatMap(({ files }) => files.map(({ path }) => named(path))))].slice(0, 10),
    change:
      edits.length > 0
        ? [...new Set(edits.flatMap(({ change }) => change || []))].slice(0, 2).join('\n')
        : commands
            .slice(0, 3)
            .map(({ command }) => `$ ${command}`)
            .join('\n'),
    fix: first.unit,
    edits: edits.slice(0, limits.editsOfFix).map(({ unit }) => unit),
    passed: passed.unit,
  }
}

function failuresOf(events: readonly Event[], named: (path: string) => string): { fixes: Fix[]; open: Failed[] } {
  const fixes: Fix[] = []
  let open: OpenFailure[] = []
  for (const [at, event] of events.entries()) {
    if (event.kind !== 'run') continue
    const again = open.filter(({ run }) => repeats(event.signature, run.signature, run.failure.error))
    if (!event.failure) {
      fixes.push(...again.flatMap((one) => fixOf({ until: at, ...one }, event, events, named)))
      open = open.filter((one) => !again.includes(one))
    } else if (event.failure.error) {
      const error = withoutNumbers(event.failure.error)
      const isSame = ({ run }: OpenFailure): boolean => withoutNumbers(run.failure.error) === error
      for (const one of again) if (!isSame(one)) one.until ??= at
      // What was tried before the same error came back did not fix it.
      open = [...open.filter((one) => !isSame(one)), { run: event as Failed, at }].slice(-limits.openFailures)
    }
  }
  return { fixes: fixes.slice(-limits.fixes), open: open.map(({ run }) => run) }
}

/** A command that only changed a setting is no turn. */
const isTurn = ({ asked, answers, calls }: TurnRecord): boolean => answers + calls > 0 || (asked !== '' && !asked.startsWith('/'))

function outcomeOf(turns: readonly TurnRecord[], commits: readonly Commit[], weigh: (edit: Edit) => number): string[] {
  const editsOf = ({ events }: TurnRecord): Edit[] => events.filter((event) => event.kind === 'edit')
  const described = commits.filter(({ subject }) => subject !== '' && !subject.startsWith('Merge '))
  const committed = new Set(described.flatMap(({ edits }) => edits))
  const candidates = described.map(({ subject, edits }) => ({ line: subject, weight: 1 + sum(edits.map(weigh)) }))
  const unreported: Edit[] = []
  let carried: Edit[] = []
  for (const [at, turn] of turns.entries()) {
    const edits = [...carried, ...editsOf(turn).filter((edit) => !committed.has(edit))]
    // A reply, or a prompt that is typed while the agent works, splits a turn. The next answer covers both halves.
    carried = !turn.isClosed && (turns[at + 1]?.calls || (turn.endsInQuestion && turns[at + 1])) ? edits : []
    if (carried.length > 0) continue
    // An answer that tells of work which was thrown away later is no outcome.
    const isIntact = editsOf(turn).every((edit) => edit.files.length === 0 || weigh(edit) > 0)
    const line = isIntact && (turn.ended || turn.done)
    if (line && edits.length > 0) candidates.push({ line, weight: sum(edits.map(weigh)) })
    else unreported.push(...edits.filter((edit) => weigh(edit) > 0))
  }
  const names = filesOf(unreported)
    .sort((a, b) => b.added + b.removed - a.added - a.removed)
    .map(({ path, added, removed }) => `${path.split(/[\\/]/).at(-1)} +${added} −${removed}`)
  // File names say less than words, so they come first only if they stand for far more of the work.
  if (names.length > 0)
    candidates.push({ line: oneLine(names.slice(0, NAMED_FILES).join(', ')), weight: sum(unreported.map(weigh)) / 4 })
  const [first, second] = candidates.sort((a, b) => b.weight - a.weight)
  const lastWork = turns.findLastIndex(({ events }) => events.some(({ kind }) => kind !== 'run'))
  const recap = turns.slice(Math.max(0, lastWork)).findLast((turn) => turn.recap)?.recap
  if (recap) return [recap, ...described.slice(-1).map(({ subject }) => subject)]
  if (first) return [...new Set([first.line, ...(second && second.weight >= SECOND_LINE * first.weight ? [second.line] : [])])]
  // Nothing was changed, so the outcome is the answer that took the most work.
  const effort = ({ calls, answerLength }: TurnRecord): number => calls + answerLength / 500
  const answered = turns.filter((turn) => turn.ended && turn.events.every(({ kind }) => kind === 'run'))
  return answered
    .sort((a, b) => effort(b) - effort(a))
    .slice(0, 1)
    .map(({ ended }) => ended)
}

/** Grows slowly with a change's size. Tests count for less, and a plan or a note outside the project for little. */
function weightOf({ path, added, removed }: ChangedFile, folder: string | undefined): number {
  const name = pathInProject(path, folder, [])
  return Math.sqrt(1 + added + removed) * (name ? (testFile.test(name) ? 0.3 : 1) : 0.1)
}

/** `records` are those of the active path, in order. `folder` is the session's working folder. */
export function summarize(records: readonly TurnRecord[], folder: string | undefined): Summary {
  const turns = records.filter(isTurn)
  const events = turns.flatMap((turn) => turn.events)
  const { commits, discarded } = historyOf(events)
  const standing = (some: readonly Event[]): Event[] => some.filter((event) => event.kind !== 'edit' || !discarded.has(event))
  const named = (path: string): string => pathInProject(path, folder, []) ?? path
  const filesIn = (some: readonly Event[]) => filesOf(standing(some).filter((event) => event.kind === 'edit'))
  const weigh = (edit: Edit): number => (discarded.has(edit) ? 0 : sum(edit.files.map((file) => weightOf(file, folder))))

  const { fixes, open } = failuresOf(standing(events), named)
  const lastRuns = turns
    .findLast((turn) => turn.events.some(({ kind }) => kind === 'run'))
    ?.events.filter(({ kind }) => kind === 'run')
  const failing = open.findLast(
    (run) => !run.failure.isAside && lastRuns?.includes(run) && (run.signature.checks.length > 0 || run === lastRuns.at(-1)),
  )
  const shown = ({ hash, subject, unit, time }: Commit) => ({ hash, subject, unit, time })
  const commitsAt = Map.groupBy(commits, ({ unit }) => unit)
  const changes = standing(events).flatMap((event) =>
    event.kind === 'edit' ? event.files.map(({ path }) => ({ path, unit: event.unit })) : [],
  )
  const editsOf = Map.groupBy(changes, ({ path }) => path)
  const last = turns.at(-1)
  return {
    outcome: outcomeOf(turns, commits, weigh),
    pullRequest: records.findLast(({ pullRequest }) => pullRequest)?.pullRequest ?? null,
    unfinished: last !== undefined && !last.isClosed,
    failing: failing ? { command: failing.command, error: failing.failure.error, unit: failing.failure.result } : null,
    files: filesIn(events).map(({ unit: _unit, time: _time, ...file }) => ({
      ...file,
      name: named(file.path),
      edits: (editsOf.get(file.path) ?? []).slice(0, limits.editsOfFile).map(({ unit }) => unit),
    })),
    commits: commits.slice(-limits.commits).map(shown),
    fixes,
    turns: turns.map(({ unit, time, asked, ended, done, answer, isClosed, events: own }) => ({
      unit,
      time,
      asked,
      ended: ended || done,
      answer: answer ?? null,
      unfinished: !isClosed,
      files: filesIn(own).map(({ path }) => named(path)),
      commits: [...new Set(own.map(({ unit }) => unit))].flatMap((at) => commitsAt.get(at) ?? []).map(shown),
    })),
  }
}
