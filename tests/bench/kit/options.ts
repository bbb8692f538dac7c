/** A benchmark's command-line options. */
import { parseArgs } from 'node:util'

export interface Options {
  /** How much: messages, requests or appends, by the benchmark. */
  size: number
  /** The random seed. The same seed measures the same work. */
  seed: number
  /** How often ours and the limit's are measured, in turn. */
  rounds: number
}

/** Reads `--size`, `--seed`, `--rounds` and a benchmark's own `switches`. An unknown option or a bad number ends the program. */
export function readOptions<Switch extends string = never>(
  defaults: Options,
  switches: readonly Switch[] = [],
  texts: readonly string[] = [],
): Options & {
  has(name: Switch): boolean
  /** The value of an option in `texts`. */
  textOf(name: string): string | undefined
  /** Shrinks another count of the benchmark in proportion when `--size` is below its default. */
  scaled(count: number, least?: number): number
} {
  const own = Object.fromEntries(switches.map((name) => [name, { type: 'boolean' } as const]))
  const withText = Object.fromEntries(texts.map((name) => [name, { type: 'string' } as const]))
  const { values } = parseArgs({
    options: { ...own, ...withText, size: { type: 'string' }, seed: { type: 'string' }, rounds: { type: 'string' } },
  })
  const numberOf = (text: string | undefined, otherwise: number): number => {
    const number = text === undefined ? otherwise : Number(text.replaceAll('_', ''))
    if (!Number.isSafeInteger(number) || number < 1) throw new RangeError(`“${text}” is no whole number from 1 on.`)
    return number
  }
  const size = numberOf(values.size, defaults.size)
  return {
    size,
    seed: numberOf(values.seed, defaults.seed),
    rounds: numberOf(values.rounds, defaults.rounds),
    has: (name) => name in values,
    textOf: (name) => new Map(Object.entries(values)).get(name),
    scaled: (count, least = 1) => Math.max(least, Math.ceil(count * Math.min(1, size / defaults.size))),
  }
}
