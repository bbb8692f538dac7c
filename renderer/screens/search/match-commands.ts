/** Matches commands against palette input. */
import { foldText } from '../../../node-core/text/search/fold.ts'
import type { PaletteCommand as Command } from './palette-commands.ts'

const mostNamed = 4
const mostOthers = 6
/** In scripts without spaces, a word can start anywhere. */
const unspaced = /[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}]/u

/** `label` is the setting that matched, if the command's own words did not. */
export type Match = Command & { readonly label?: string }

const wordsOf = (text: string): string[] => foldText(text).match(/[\p{L}\p{M}\p{N}]+/gu) ?? []

/** `named`: matches by name, which come before conversations. `others`: matches by other words, or defaults for empty input. */
export function matchCommands(all: readonly Command[], typed: string): { named: Match[]; others: Match[] } {
  if (typed === '') return { named: [], others: all.filter(({ first }) => first) }
  const wanted = wordsOf(typed)
  if (wanted.length === 0) return { named: [], others: [] }
  function countIn(text: string): number {
    const words = wordsOf(text)
    return wanted.filter((word) => words.some((one) => (unspaced.test(word) ? one.includes(word) : one.startsWith(word)))).length
  }
  const hasAll = (text: string): boolean => countIn(text) === wanted.length
  const [byName, partlyByName, byWords, byLabel]: [Match[], Match[], Match[], Match[]] = [[], [], [], []]
  for (const command of all) {
    const { name, handle = '', words = '', labels = [] } = command
    if (hasAll(`${name} ${handle}`)) byName.push(command)
    else if (hasAll(`${name} ${words}`)) (countIn(name) > 0 ? partlyByName : byWords).push(command)
    else {
      const label = labels.find(hasAll)
      if (label)
        (wanted.length > 1 && wordsOf(label).length <= wanted.length + 1 ? partlyByName : byLabel).push({ ...command, label })
    }
  }
  // “Ben” is a whole name, and only the start of “Benchmarks”.
  const isWhole = ({ name, handle = '' }: Match): number =>
    Number(wanted.every((word) => wordsOf(`${name} ${handle}`).includes(word)))
  const named = [...byName.sort((a, b) => isWhole(b) - isWhole(a)), ...partlyByName]
  return { named: named.slice(0, mostNamed), others: [...named.slice(mostNamed), ...byWords, ...byLabel].slice(0, mostOthers) }
}
