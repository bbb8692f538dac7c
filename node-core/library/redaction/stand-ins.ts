/** The texts that replace finds, and the names that a share remembers so that its updates hide them in the same way. */
import type { RememberedName } from '../../contract/api/social/shares.ts'
import type { Span } from './detect/spans.ts'
import { fold } from './people/lexicon.ts'
import type { Replacement } from './replace.ts'

const labels: Partial<Record<Span['kind'], string>> = { birth: 'birth date', health: 'health detail', money: 'money detail' }

interface Series {
  numbers: Map<string, number>
  used: Set<number>
  next: number
}
interface StandIns {
  /** Gives each person, account and address its own number, so that the text still makes sense. */
  standIn(span: Span, original: string): string
  /** The earlier names, and those that have been given a stand-in since. */
  names(): RememberedName[]
}

/** Returns a function that shortens a name to the words that `text` has. */
function wordsWithin(text: string): (name: string) => string {
  let folded: string | undefined
  const known = new Map<string, string>()
  return (name) => {
    folded ??= fold(text)
    return known.getOrInsertComputed(name, () =>
      name
        .split(' ')
        .filter((word) => folded?.includes(fold(word)))
        .join(' '),
    )
  }
}

/** `sent` is given if names can come from turns that are not sent. Only those of their words that it has are remembered. */
export function createStandIns(earlier: readonly RememberedName[], sent?: string): StandIns {
  const toRemember = sent === undefined ? (name: string) => name : wordsWithin(sent)
  const allSeries = new Map<string, Series>()
  const names = new Map<string, RememberedName>()

  function numberOf(kind: string, spellings: readonly string[], given?: number): number {
    const series = allSeries.getOrInsertComputed(kind, () => ({ numbers: new Map(), used: new Set(), next: 1 }))
    while (series.used.has(series.next)) series.next++
    const keys = spellings.map((spelling) => spelling.toLowerCase())
    const number = given ?? keys.map((key) => series.numbers.get(key)).find(Boolean) ?? series.next
    for (const key of keys) series.numbers.set(key, number)
    series.used.add(number)
    return number
  }
  function remember({ kind, number, spellings }: RememberedName): void {
    const known = names.get(`${kind} ${number}`)?.spellings ?? []
    if (spellings.some((spelling) => !known.includes(spelling)))
      names.set(`${kind} ${number}`, { kind, number, spellings: [...new Set([...known, ...spellings])] })
  }
  for (const name of earlier) remember({ ...name, number: numberOf(name.kind, name.spellings, name.number) })

  return {
    names: () => [...names.values()],
    standIn({ kind, identity, spellings }, original) {
      if (kind === 'custom') return '[redacted]'
      if (kind === 'uncertain') return '[redacted secret]'
      if (['secret', 'email', 'phone', 'model'].includes(kind)) return `[redacted ${kind}]`
      const number = numberOf(kind === 'home' ? 'user' : kind, [identity ?? original, ...(spellings ?? [])])
      if (kind === 'name' || kind === 'organization' || kind === 'word')
        remember({ kind, number, spellings: (spellings ?? [identity ?? original]).map(toRemember).filter(Boolean) })
      if (kind === 'home') return number === 1 ? '~' : `~user${number}`
      return kind === 'user' ? `user${number === 1 ? '' : number}` : `[redacted ${labels[kind] ?? kind} ${number}]`
    },
  }
}

/**
 * A stand-in as an identifier. It keeps an initial capital: a component needs one, and `anna` and `Anna` may both be declared.
 */
export function asIdentifier(text: string, span: Replacement): string {
  const name = span.text.replaceAll(/[[\]]/g, '').replaceAll(' ', '_')
  if (!name.startsWith('redacted')) return span.text
  const whole = name === 'redacted' ? 'redacted_text' : name
  return /\p{Lu}/u.test(text.charAt(span.start)) ? `R${whole.slice(1)}` : whole
}

/** Whether a stand-in replaces a name or a word of the user's, which can be part of an identifier or an address. */
export const standsForName = ({ text }: Replacement): boolean => /^\[redacted(?: (?:name|organization|word) \d+)?\]$/.test(text)
