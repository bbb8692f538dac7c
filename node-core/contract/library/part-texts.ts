/** The texts of a message that an assistant can read or search, and the same message with other texts. */
import type { Step } from '../../text/tools/step-types.ts'
import type { Json, Part } from '../content.ts'

const FIELDS = ['title', 'name', 'summary', 'text', 'input', 'raw'] as const

const fieldsOf = (part: Part): { name: string; value: Json }[] =>
  FIELDS.map((name) => ({ name, value: Reflect.get(part, name) })).filter(({ value }) => value)

/** JSON is read with its keys, because a key such as `password` is often the only sign of a credential. */
const asText = (value: Json): string => (typeof value === 'string' ? value : JSON.stringify(value, null, 2))

/** Steps repeat a call's input and its result. An assistant gets only a call's commands and the paths that it changed. */
const textsOfStep = (step: Step): string[] =>
  step.kind === 'shell' ? [step.command] : step.kind === 'edit' ? step.changes.map(({ path }) => path) : []

const stepsOf = (part: Part): readonly Step[] | undefined => (part.type === 'tool-call' ? part.steps : undefined)

export const textsOfParts = (parts: readonly Part[]): string[] =>
  parts.flatMap((part) => [...(stepsOf(part) ?? []).flatMap(textsOfStep), ...fieldsOf(part).map(({ value }) => asText(value))])

/** `texts` stand for those of `textsOfParts`. A part that does not change stays the same object. */
export function partsWithTexts(parts: readonly Part[], texts: readonly string[]): Part[] {
  const remaining = texts.values()
  const next = (): string => remaining.next().value ?? ''
  function changedStep(step: Step): Step {
    if (step.kind === 'shell') return { kind: 'shell', command: next() }
    return step.kind === 'edit'
      ? { kind: 'edit', changes: step.changes.map(() => ({ path: next(), lines: [] })) }
      : { kind: 'other' }
  }
  return parts.map((part) => {
    const steps = stepsOf(part)?.map(changedStep)
    const changes = fieldsOf(part).flatMap(({ name, value }) => {
      const text = next()
      return text === asText(value) ? [] : [[name, typeof value === 'string' ? text : JSON.parse(text)]]
    })
    const { steps: stated, ...rest } = part
    return stated || changes.length > 0 ? { ...rest, ...Object.fromEntries(changes), ...(steps && { steps }) } : part
  })
}
