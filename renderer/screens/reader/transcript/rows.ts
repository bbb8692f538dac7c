/** Maps each unit to a row: content, a collapsed group, nothing or a placeholder. */
import type { MessageId } from '../../../../node-core/contract/ids.ts'
import { isTool, pairResults } from '../../../../node-core/text/tools/steps.ts'
import type { Unit } from '../../../queries/library/units.ts'
import { isAnswer, isSaid } from './answers.ts'

export interface RowSource {
  readonly total: number | undefined
  at(index: number): Unit | undefined
}
export interface RowChoices {
  /** Messages whose fold is open. */
  readonly opened: ReadonlySet<MessageId>
  readonly showHidden: boolean
  /** Whether a tool's result needs a row of its own. Otherwise it is shown inside its call. */
  readonly needsRow?: (result: Unit) => boolean
}
/** A collapsible run of system prompts, tool calls and tool results. */
export interface Fold {
  /** Index of its first unit. */
  readonly start: number
  readonly messages: readonly MessageId[]
  readonly system: boolean
  /** Its calls and results. */
  readonly tools: readonly Unit[]
  /** The same, if there are several calls. */
  readonly run: readonly Unit[] | undefined
  readonly open: boolean
}
export type Row =
  | { readonly kind: 'missing' }
  | { readonly kind: 'none' }
  | { readonly kind: 'fold'; readonly fold: Fold }
  | {
      readonly kind: 'unit'
      readonly unit: Unit
      /** The message's first unit, which carries its metadata. */
      readonly head: Unit
      /** Whether this is the message's last unit. */
      readonly last: boolean
      /** Set on the last words of an answer, and of each earlier message in it. */
      readonly ends: 'answer' | 'message' | undefined
      /** Whether to show speaker and time. False when the same speaker continues. */
      readonly named: boolean
      /** The previous message's time, used to show the date only when it changes. */
      readonly before: number | undefined
      /** The open fold that begins here. */
      readonly fold: Fold | undefined
      /** Whether the unit is inside a fold. */
      readonly folded: boolean
      /** For a tool call: its result, which then has no row. */
      readonly result: Unit | undefined
      /** Units of the message that define links and footnotes. */
      readonly around: readonly Unit[] | undefined
      /** For a heading, the number of enclosing headings in its message. */
      readonly under: number
    }

export interface Rows {
  at(index: number): Row
  /** The nearest visible row from `index` in direction `step`, if any. */
  shown(index: number, step: 1 | -1): number | undefined
}

/** A unit's number in its message, which is the end of its id. */
export const numberOf = (unit: Unit): number => Number(unit.id.slice(unit.id.lastIndexOf('-') + 1))

/** The first unit of the message at `index`, if loaded. */
export function headAt(source: RowSource, index: number): Unit | undefined {
  const unit = source.at(index)
  return !unit || unit.first ? unit : source.at(index - numberOf(unit))
}

/** Patterns for Markdown references and definitions. */
const refers = /\[[^\]]+\](?!\()/
const defines = /^ {0,3}\[[^\]]+\]:/m

/** Maximum units to scan backwards for enclosing headings. */
const mostUnder = 500
/** The level of an ATX or setext heading, or 0 for other units. */
const depthOf = (unit: Unit | undefined): number =>
  unit?.kind !== 'heading' ? 0 : (/^ {0,3}(#{1,6})/.exec(unit.text)?.[1]?.length ?? (/^ {0,3}=+\s*$/m.test(unit.text) ? 1 : 2))

const missing: Row = { kind: 'missing' }
const none: Row = { kind: 'none' }

export function rowsOf(source: RowSource, { opened, showHidden, needsRow = () => true }: RowChoices): Rows {
  const folds = new Map<number, Fold>()
  const rows = new Map<number, Row>()
  /** For each unit of a run that has been paired: a call's result, or a result's call. */
  const partners = new Map<Unit, Unit | undefined>()
  const total = source.total ?? 0
  const hidden = (head: Unit | undefined) => head?.hidden === true && !showHidden

  /** Index of the first unit of the nearest message before `start` that is not hidden. */
  function before(start: number): number | undefined {
    for (let index = start - 1; index >= 0;) {
      const unit = source.at(index)
      const head = headAt(source, index)
      if (!unit || !head) return undefined
      const first = index - numberOf(unit)
      if (!hidden(head)) return first
      index = first - 1
    }
    return undefined
  }

  /** Whether the unit can be part of a run: folded by its provider, hidden, a tool call or result, or reasoning. */
  function joinsRun(index: number): boolean {
    const unit = source.at(index)
    const head = headAt(source, index)
    // A branch switch must stay visible.
    return (
      !!unit &&
      !!head &&
      (head.folded === true || hidden(head) || (!unit.siblings && (isTool(unit) || unit.kind === 'reasoning')))
    )
  }

  /** The range around `index` in which `test` holds, without hidden messages at its start. */
  function rangeOf(index: number, test: (index: number) => boolean): [start: number, end: number] {
    let [start, end] = [index, index + 1]
    while (start > 0 && test(start - 1)) start--
    while (end < total && test(end)) end++
    while (start < index && hidden(headAt(source, start))) start++
    return [start, end]
  }

  function foldOver([start, end]: [number, number]): Fold {
    const messages = new Set<MessageId>()
    const tools: Unit[] = []
    let system = true
    for (let at = start; at < end; at++) {
      const unit = source.at(at)
      const head = headAt(source, at) ?? unit
      if (!unit || !head || hidden(head)) continue
      messages.add(unit.message)
      if (isTool(unit)) tools.push(unit)
      if (head.role !== 'system') system = false
    }
    const run = tools.filter(({ kind }) => kind === 'tool-call').length > 1 ? tools : undefined
    const open = [...messages].some((one) => opened.has(one))
    return { start, messages: [...messages], system, tools, run, open }
  }

  /** A run of several tool calls is one fold. Otherwise only what the provider folded is. */
  function foldAt(index: number): Fold | undefined {
    if (folds.has(index)) return folds.get(index)
    const wide = rangeOf(index, joinsRun)
    const run = foldOver(wide)
    if (!run.run && !headAt(source, index)?.folded) return undefined
    const range = run.run ? wide : rangeOf(index, (at) => headAt(source, at)?.folded === true || hidden(headAt(source, at)))
    const fold = run.run ? run : foldOver(range)
    for (let at = range[0]; at < range[1]; at++) folds.set(at, fold)
    return fold
  }

  function partnerOf(index: number, unit: Unit): Unit | undefined {
    if (partners.has(unit) || !isTool(unit) || !joinsRun(index)) return partners.get(unit)
    const [start, end] = rangeOf(index, joinsRun)
    const places = new Map<Unit, number>()
    for (let at = start; at < end; at++) {
      const one = source.at(at)
      if (one && !hidden(headAt(source, at))) places.set(one, at)
    }
    for (const one of places.keys()) partners.set(one, undefined)
    for (const [call, result] of pairResults([...places.keys()])) {
      const at = places.get(result) ?? 0
      const fold = foldAt(at)
      // A fold's line is drawn in its first row, and a branch switch in its unit's.
      const holdsLine = fold?.start === at && joinsRun(at + 1) && foldAt(at + 1) === fold
      if (!holdsLine && !result.siblings && !needsRow(result)) partners.set(call, result).set(result, call)
    }
    return partners.get(unit)
  }

  /** Whether a tool only confirms that the document above was written. The document says that itself. */
  function isReceipt(index: number, unit: Unit, fold: Fold | undefined): boolean {
    const isResult = unit.kind === 'tool-result' || (unit.role === 'tool' && fold !== undefined)
    const isAlone = !fold || (fold.start === index && fold.messages.length === 1 && !fold.run && !fold.open)
    if (!isResult || !isAlone || source.at(index - 1)?.kind !== 'artifact') return false
    return !(showHidden || unit.error || unit.siblings || needsRow(unit))
  }

  function definitionsAround(index: number, unit: Unit): readonly Unit[] | undefined {
    const found: Unit[] = []
    for (let at = index - numberOf(unit); ; at++) {
      const other = source.at(at)
      if (other?.message !== unit.message) {
        if (at > index) break
      } else if (defines.test(other.text)) found.push(other)
    }
    return found.length > 0 ? found : undefined
  }

  function headingsOver(index: number, unit: Unit): number {
    let depth = depthOf(unit)
    let over = 0
    const farthest = index - Math.min(numberOf(unit), mostUnder)
    for (let at = index - 1; depth > 1 && at >= farthest; at--) {
      const other = depthOf(source.at(at))
      if (other === 0 || other >= depth) continue
      over += 1
      depth = other
    }
    return over
  }

  function endedBy(index: number, unit: Unit): 'answer' | 'message' | undefined {
    for (let at = index + 1; at < total; at++) {
      const next = source.at(at)
      if (!next) return undefined
      if (!isSaid(next, headAt(source, at) ?? next)) continue
      if (!isAnswer(next)) break
      return next.message === unit.message ? undefined : 'message'
    }
    return 'answer'
  }

  function make(index: number): Row {
    const unit = source.at(index)
    if (!unit) return missing
    const head = headAt(source, index) ?? unit
    if (hidden(head)) return none
    const fold = joinsRun(index) ? foldAt(index) : undefined
    if ((fold && !fold.open && fold.start !== index) || isReceipt(index, unit, fold)) return none
    const partner = partnerOf(index, unit)
    if (partner && unit.kind === 'tool-result') return none
    if (fold && !fold.open) return { kind: 'fold', fold }
    // A folded run names nobody, so an answer after it is compared with what precedes the run.
    const above = !fold && joinsRun(index - 1) ? foldAt(index - 1) : undefined
    const start = above?.run && unit.role !== 'user' ? above.start : index
    const opens = source.at(start)?.first === true
    const previous = opens ? before(start) : undefined
    const previousUnit = previous === undefined ? undefined : source.at(previous)
    const next = source.at(index + 1)
    return {
      kind: 'unit',
      unit,
      head,
      last: next ? next.first === true : index + 1 === total,
      ends: isAnswer(unit) && isSaid(unit, head) ? endedBy(index, unit) : undefined,
      named: !fold?.run && (unit.siblings !== undefined || (opens && (!previousUnit || !sameSpeaker(previousUnit, head)))),
      before: previousUnit?.time,
      fold: fold?.start === index ? fold : undefined,
      folded: fold !== undefined,
      result: partner,
      under: headingsOver(index, unit),
      around: refers.test(unit.text) ? definitionsAround(index, unit) : undefined,
    }
  }

  function at(index: number): Row {
    const known = rows.get(index)
    if (known) return known
    const row = make(index)
    rows.set(index, row)
    return row
  }
  return {
    at,
    shown(index, step) {
      for (let next = index; next >= 0 && next < total; next += step) if (at(next).kind !== 'none') return next
      return undefined
    },
  }
}

const sameSpeaker = (one: Unit, other: Unit): boolean =>
  one.role === other.role &&
  one.author === other.author &&
  one.model === other.model &&
  one.folded === other.folded &&
  one.hidden === other.hidden
