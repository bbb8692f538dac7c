/** Helps a source to state its steps from a table of its tools. */
import type { Json, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { endingOf, type Frame } from '../../../../text/tools/endings.ts'
import { readerByName } from '../../../../text/tools/inputs.ts'
import type { Ending, Step } from '../../../../text/tools/step-types.ts'
import { inputOf, isTool, pairResults, toolUnitOf } from '../../../../text/tools/steps.ts'
import { ident, lookUp, obj } from '../fields.ts'

export interface Call {
  part: Extract<Part, { type: 'tool-call' }>
  message: Message
  /** Its place among the calls of its message. */
  index: number
  result: Extract<Part, { type: 'tool-result' }> | undefined
  /** The message that holds the result. */
  reply: Message | undefined
}
/** Undefined if the input is not understood. */
export type ToolReader = (input: Json, call: Call) => Step | Step[] | undefined

export interface Tools {
  /** By name. The fallback reads any other tool, such as a search or a plan. */
  tools: Readonly<Record<string, ToolReader>>
  frame?: Frame
  /** What the program records of a call's ending beside its result. */
  ending?(call: Call): Partial<Ending> | undefined
}

export function callsIn(messages: readonly Message[]): Call[] {
  const units = messages.flatMap((message) =>
    message.parts.map((part) => ({ ...toolUnitOf(part), part, message })).filter(isTool),
  )
  const results = pairResults(units)
  const calls: Call[] = []
  for (const unit of units) {
    const [{ part, message }, answer, last] = [unit, results.get(unit), calls.at(-1)]
    if (part.type !== 'tool-call') continue
    const result = answer?.part.type === 'tool-result' ? answer.part : undefined
    calls.push({ part, message, index: last?.message === message ? last.index + 1 : 0, result, reply: answer?.message })
  }
  return calls
}

/** Undefined if the fallback reads the call in the same way. That spares storing most edits and outputs twice. */
export function stepsOfCall(call: Call, { tools, frame = () => undefined, ending }: Tools): Step[] | undefined {
  const { part, result } = call
  const usualReader = readerByName(part.name)
  const reader = lookUp(tools, part.name)
  const usual: Ending = result ? endingOf(result) : { state: part.id === undefined ? 'unknown' : 'not-run', output: '' }
  const own: Ending = { ...(result ? endingOf(result, frame) : { state: 'not-run', output: '' }), ...ending?.(call) }
  const endsAlike = own.state === usual.state && (own.exit ?? 0) === (usual.exit ?? 0) && own.output === usual.output
  if (endsAlike && (reader ?? usualReader) === usualReader) return undefined
  const read = reader ? reader(part.input, call) : usualReader?.(inputOf(toolUnitOf(part)))
  return [read ?? { kind: 'other' as const }].flat().map((step) => {
    const output = step.output ?? own.output
    const isKept = output !== usual.output && step.kind !== 'edit'
    return { state: own.state, exit: step.state ? undefined : own.exit, ...step, ...(isKept && { output }) }
  })
}

export const byTool =
  (tools: Tools) =>
  (messages: readonly Message[]): Map<Part, Step[] | undefined> =>
    new Map(callsIn(messages).map((call) => [call.part, stepsOfCall(call, tools)]))

export const exitedWith = (exit: Json | undefined): Partial<Ending> | undefined =>
  /^-?\d{1,10}$/.test(ident(exit) ?? '') ? { state: Number(exit) === 0 ? 'done' : 'failed', exit: Number(exit) } : undefined

/** For a program that records no folder but the one that its reader gives as the project. */
export const onlyProject = (): Record<string, never> => ({})

/** The values that `keepLeftover` kept of the object at `path`. */
export const keptAt = (message: Message | undefined, path: string): JsonObject => obj(obj(message?.extra?.['raw'])?.[path]) ?? {}

const listed = new WeakMap<Message, Map<RegExp, string[]>>()

/** The paths of the kept items of a list that have `field`, in order. `item` matches such a path, and captures its index. */
export function keptItems(message: Message, item: RegExp, field: string): string[] {
  const indexOf = (path: string): number => Number(item.exec(path)?.[1])
  const known = listed.get(message) ?? new Map<RegExp, string[]>()
  const paths =
    known.get(item) ??
    Object.keys(obj(message.extra?.['raw']) ?? {})
      .filter((path) => item.test(path) && keptAt(message, path)[field] !== undefined)
      .sort((a, b) => indexOf(a) - indexOf(b))
  listed.set(message, known.set(item, paths))
  return paths
}

/** Gives calls and results the ids that were kept beside them. A result's is in `toolCallId`. */
export function linkById(message: Message, item: RegExp, field: string): void {
  const ids = keptItems(message, item, field).map((path) => keptAt(message, path)[field])
  const isComplete = ids.length === message.parts.filter(({ type }) => type === 'tool-call').length
  let next = 0
  message.parts = message.parts.map((part) => {
    if (part.type !== 'tool-call' && part.type !== 'tool-result') return part
    const id = part.type === 'tool-call' ? isComplete && ids[next++] : keptAt(message, '')['toolCallId']
    return typeof id === 'string' ? { id, ...part } : part
  })
}

/** For programs that keep each result with its call. A call without one gets an id, so that it takes no other call's. */
export function linkByPlace(message: Message): void {
  message.parts = message.parts.map((part, at, parts) => {
    const next = parts[at + (parts[at + 1]?.type === 'artifact' ? 2 : 1)]
    return part.type === 'tool-call' && next?.type !== 'tool-result' ? { id: `${message.id}/${at}`, ...part } : part
  })
}
