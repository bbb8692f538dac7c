/** Separates a person's words from what their agent program added, also in conversations that were imported without that. */
import { z } from 'zod'
import type { unit } from '../../../contract/api/library/conversations.ts'
import type { ShareSource } from '../../../contract/api/social/shares.ts'
import { findInjected, type Injected, withoutInjected } from '../../../text/injected.ts'

type Unit = z.output<typeof unit>

type Include = NonNullable<ShareSource['include']>

const wrapperTags = /<\/?[a-z_-]{1,40}>/g

/** Injected text that the user chose to include, labelled as what it is. */
function included(unit: Unit, { kind }: Injected, text: string, include: Include): Unit[] {
  const plain = { ...unit, code: undefined, language: undefined, data: undefined }
  if (kind === 'context' && include.includes('system')) return [{ ...plain, role: 'system', kind: 'prose', text }]
  const output = kind === 'output' && include.includes('tools') && text.replaceAll(wrapperTags, '').trim()
  return output ? [{ ...plain, role: 'tool', kind: 'tool-result', text: output }] : []
}

/** A chat site stores a prompt as it was typed, apart from its own reminders. */
const reminder = /^<system[-_]reminder/

/** Removes or labels a program's injected text in each unit of a message part. Such text can span several units. */
export function separate(units: readonly Unit[], include: Include, isFromSite = false): Unit[][] {
  const [head] = units
  if (head?.typed) return units.map((unit) => [unit])
  const isResult = head?.kind === 'tool-result'
  const whole = units.map(({ text }) => text).join('')
  const [opening] = isResult || head?.role === 'tool' ? findInjected(whole) : []
  if (opening?.kind === 'output' && opening.start === 0) return units.map((unit) => included(unit, opening, unit.text, ['tools']))
  if (isResult ? include.includes('system') : head?.role !== 'user' || head.file) return units.map((unit) => [unit])
  // A tool's result is output already, but programs append reminders to it.
  const blocks = findInjected(whole, isFromSite ? reminder : undefined).filter(
    ({ kind, start }) => !isResult || (kind === 'context' && whole[start] === '<'),
  )
  let end = 0
  let next = 0
  return units.map((unit) => {
    let at = end
    end += unit.text.length
    if ((blocks[next]?.start ?? end) >= end) return [unit]
    const shared: Unit[] = []
    const keepUpTo = (stop: number): void => {
      const text = whole.slice(at, Math.max(at, stop))
      if (text.trim()) shared.push({ ...unit, text, code: undefined, kind: isResult ? unit.kind : 'prose' })
    }
    for (let block = blocks[next]; block && block.start < end; block = blocks[++next]) {
      keepUpTo(block.start)
      if (block.start >= at) shared.push(...included(unit, block, whole.slice(block.start, block.end), include))
      at = block.end
      if (at > end) break
    }
    keepUpTo(end)
    return shared
  })
}

const rollback = z.object({ payload: z.object({ type: z.literal('thread_rolled_back'), num_turns: z.int().min(1) }) })
interface StoredMessage {
  id: string
  role: string
  folded?: boolean | undefined
  parts: readonly Record<string, unknown>[]
  extra?: Record<string, unknown> | undefined
}

/** The messages of a Codex thread that its user took back. Version 0.1.0 stored them in line, with the event beside them. */
export async function rolledBack(messages: AsyncIterable<StoredMessage>): Promise<Set<string>> {
  const turns: string[][] = []
  const gone = new Set<string>()
  for await (const { id, role, folded, parts, extra } of messages) {
    const hasContent = parts.some(({ type, text }) => type !== 'text' || withoutInjected(String(text)))
    if (role === 'user' && !folded && hasContent) turns.push([])
    turns.at(-1)?.push(id)
    for (const line of Array.isArray(extra?.['lines']) ? extra['lines'] : []) {
      const count = rollback.safeParse(line).data?.payload.num_turns
      if (count) for (const message of turns.splice(-count).flat()) gone.add(message)
    }
  }
  return gone
}

/** An untitled session was named after its first message, which may be injected or rolled back. */
export function ownTitle(title: string, all: readonly Unit[], shared: readonly Unit[]): string | undefined {
  const start = title.replace(/…$/, '').slice(0, 40)
  const prompts = (units: readonly Unit[]): Unit[] => units.filter(({ role, file }) => role === 'user' && !file)
  const opens = (units: readonly Unit[]): boolean =>
    prompts(units).some(({ text }) => text.replaceAll(/\s+/g, ' ').includes(start))
  if (!/^(?:<[\w-]+>|#? ?AGENTS\.md instructions)/.test(title) && (opens(shared) || !opens(all))) return title
  const line = prompts(shared)[0]?.text.trim().split('\n')[0]
  // A line is never cut, because half a secret would not be detected.
  return line && line.length <= 100 ? line : undefined
}
