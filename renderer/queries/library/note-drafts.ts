/** The new notes that were begun in a conversation. They share one saved draft, so the reader finds them with one request. */
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { type DraftChange, joinLines, useSavedDraft } from '../drafts.ts'
import type { Target } from './notes.ts'

type NoteDrafts = Partial<Record<Target, string>>

function parse(stored: string): NoteDrafts {
  try {
    return Object.fromEntries(Object.entries(JSON.parse(stored)).filter(([, text]) => typeof text === 'string')) as NoteDrafts
  } catch {
    return {}
  }
}

function join(storedText: string, typedText: string): string {
  const [stored, typed] = [parse(storedText), parse(typedText)]
  const targets = Object.keys({ ...typed, ...stored }) as Target[]
  return JSON.stringify(Object.fromEntries(targets.map((at) => [at, joinLines(stored[at] ?? '', typed[at] ?? '')])))
}

/** The texts are by target, and undefined while they load. */
export function useNoteDrafts(conversation: ConversationId) {
  const [stored, write] = useSavedDraft(`note ${conversation}`, join)
  function change(target: Target, next: DraftChange): void {
    write((current) => {
      const { [target]: before = '', ...others } = parse(current)
      const text = typeof next === 'string' ? next : next(before)
      const all = text ? { [target]: text, ...others } : others
      return Object.keys(all).length > 0 ? JSON.stringify(all) : ''
    })
  }
  return { texts: stored === undefined ? undefined : parse(stored), change }
}
