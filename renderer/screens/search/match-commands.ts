/** Matches commands against palette input. */

import type { Text } from '../../app/language/language.tsx'
import type { PaletteCommand as Command } from './palette-commands.ts'

const mostNamed = 3
const mostOthers = 6

/** `named`: word-prefix matches on the name. `others`: keyword matches, or defaults for empty input. */
export function matchCommands(all: readonly Command[], typed: string, text: Text): { named: Command[]; others: Command[] } {
  if (typed === '') return { named: [], others: all.filter(({ first }) => first) }
  const wanted = wordsOf(typed)
  const begin = (name: string) => wanted.every((word) => wordsOf(name).some((one) => one.startsWith(word)))
  const named = all.filter(({ name }) => begin(text(name)))
  const others = all.filter(
    (one) => !named.includes(one) && one.words !== undefined && begin(`${text(one.name)} ${text(one.words)}`),
  )
  return { named: named.slice(0, mostNamed), others: [...named.slice(mostNamed), ...others].slice(0, mostOthers) }
}

const wordsOf = (words: string): string[] => words.toLocaleLowerCase().split(/\s+/).filter(Boolean)
