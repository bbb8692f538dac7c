/** Finds the turns that wrote given lines, among the stored edits of sessions. It never looks at a file or at git. */
import type { Blame, BlameItem } from '../../contract/api/library/sessions.ts'
import { type ConversationId, splitMessageId, splitUnitId } from '../../contract/ids.ts'
import { changesOf as changesOfCall, pairResults, toolUnitOf } from '../../text/tools/steps.ts'
import { type Library, unitsOf, type VisibleConversation } from '../conversations/index.ts'
import { attribute, type Candidate, sharedNames, touchedLines, type Written, writtenBy } from './blame-match.ts'
import type { SessionTurns } from './facts.ts'
import type { Edit, TurnRecord } from './turn.ts'
import { valueAt } from './usage.ts'
import { mayHold, pairsIn } from './word-pairs.ts'

export interface BlameRequest {
  path: string
  text: string
  before?: string | undefined
  after?: string | undefined
}
/** Gives texts as the caller may read them. Only those are matched, so a guess at a removed secret is never confirmed. */
export interface Readable {
  texts(texts: readonly string[]): Promise<string[]>
  excerpts(texts: readonly string[], conversation: ConversationId): Promise<string[]>
}
interface Source {
  /** The conversation's local id. */
  session: number
  turn: Pick<TurnRecord, 'unit' | 'asked' | 'ended'> & { isActive: boolean }
  edit: Edit
}

/** How many edits are loaded for one line. Those of a file with its name come first. */
const EDITS_PER_LINE = 40
const MAX_EDITS = 400

const linesIn = (text: string | undefined): string[] => (text ? text.replace(/\r?\n$/, '').split(/\r?\n/) : [])

/** Give `add` every session's turns, and then call `finish`. */
export function createBlame(library: Library, { path, text, before, after }: BlameRequest, readable?: Readable) {
  const [above, asked] = [linesIn(before), linesIn(text)]
  const lines = [...above, ...asked, ...linesIn(after)]
  const wanted = [...new Set(lines)]
    .map((line) => ({ pairs: pairsIn(line), found: [] as Source[] }))
    .filter(({ pairs }) => pairs.length > 0)

  async function changesOf(shown: VisibleConversation, { edit }: Source): Promise<Written[]> {
    const { message: id, index } = splitUnitId(edit.unit)
    const { message } = await library.message(await library.indexed(shown), splitMessageId(id).message.toHex())
    const tools = message.parts.map(toolUnitOf)
    const call = tools[unitsOf(message)[index]?.part ?? -1]
    if (!call) return []
    const result = message.parts[tools.indexOf(pairResults(tools).get(call) ?? call)]
    const replaced = valueAt(result, 'raw', 'toolUseResult', 'originalFile')
    return changesOfCall(call).map((change) =>
      writtenBy(change, change.written !== undefined && typeof replaced === 'string' ? replaced : ''),
    )
  }

  /** Marks the lines that hold a credential. */
  async function redact(shown: VisibleConversation, changes: readonly Written[], { texts, excerpts }: Readable): Promise<void> {
    const touched = changes.flatMap((change) => touchedLines(change, lines).flatMap((at) => change.lines[at] ?? []))
    const whole = (await texts(changes.map((change) => change.lines.map((line) => line?.text ?? '').join('\n')))).map(
      (one) => new Set(one.split('\n')),
    )
    for (const [at, change] of changes.entries())
      for (const line of change.lines) if (line && !whole[at]?.has(line.text)) line.isSecret = true
    const checked = await excerpts(
      touched.map((line) => line.text),
      shown.id,
    )
    for (const [at, line] of touched.entries()) if (checked[at] !== line.text) line.isSecret = true
  }

  return {
    add(session: number, { turns }: SessionTurns): void {
      for (const { unit, asked, ended, isActive, events } of turns)
        for (const edit of events) {
          if (edit.kind !== 'edit') continue
          const source = { session, turn: { unit, asked, ended, isActive }, edit }
          for (const { pairs, found } of wanted) if (mayHold(edit.pairs, pairs)) found.push(source)
        }
    },

    async finish(open: (session: number) => Promise<VisibleConversation | undefined>): Promise<Omit<Blame, 'pending'>> {
      const names = ({ edit }: Source): number =>
        Math.max(0, ...edit.files.map((file) => Math.min(2, sharedNames(file.path, path))))
      const chosen = wanted
        .sort((a, b) => a.found.length - b.found.length)
        .flatMap(({ found }) => found.sort((a, b) => names(b) - names(a)).slice(0, EDITS_PER_LINE))
      const candidates: Candidate<Source>[] = []
      const sessions = new Map<number, VisibleConversation>()
      for (const [session, sources] of Map.groupBy([...new Set(chosen)].slice(0, MAX_EDITS), (source) => source.session)) {
        const shown = await open(session)
        if (!shown) continue
        sessions.set(session, shown)
        const own: Candidate<Source>[] = []
        // The edits of one script have one unit.
        for (const source of new Map(sources.map((one) => [one.edit.unit, one])).values())
          for (const change of await changesOf(shown, source))
            if (touchedLines(change, lines).length > 0)
              own.push({ ...change, source, time: source.edit.time ?? 0, isUndone: !source.turn.isActive })
        if (readable && own.length > 0) await redact(shown, own, readable)
        candidates.push(...own)
      }

      const items = new Map<string, BlameItem>()
      const rest = { unknown: [] as number[], common: [] as number[] }
      for (const [at, verdict] of attribute(path, lines, candidates)
        .slice(above.length, above.length + asked.length)
        .entries()) {
        if (typeof verdict === 'string') {
          if (asked[at]?.trim()) rest[verdict].push(at + 1)
          continue
        }
        const { session, turn, edit } = verdict.source
        const { id: conversation, head, source } = sessions.get(session) as VisibleConversation
        const item = items.getOrInsert(turn.unit, {
          conversation,
          title: head.title,
          source,
          turn: turn.unit,
          unit: edit.unit,
          time: edit.time,
          prompt: turn.asked,
          explanation: edit.why,
          ended: turn.ended,
          path: verdict.path,
          lines: [],
          link: `vivim://open/${conversation}/${edit.unit}`,
        })
        item.lines.push(at + 1)
      }
      return { items: [...items.values()].sort((a, b) => b.lines.length - a.lines.length), ...rest }
    },
  }
}
