/**
 * Spares the rules the parts of a long text that they have read before, such as the old turns of a share that is updated.
 * The text is cut into blocks of whole messages. A block's finds are reused while it and its surroundings stay the same.
 */
import { hash } from 'node:crypto'
import { crc32 } from 'node:zlib'
import type { Reading } from '../people/context.ts'
import { countUpTo, type Range } from './decode.ts'

/** A cache of finds, keyed by a block's hash and a rule's name. It holds positions and kinds, but no text. */
export type Scans = Map<string, Record<string, Range[]>>

/**
 * Gives a rule's finds in the whole text. The rule must decide by a find's own message and the `MARGIN` around that.
 * It must not search for repetitions. If one of its finds can lead to the next, `reach` is the greatest gap between the two.
 */
export type Scan = <Find extends Range>(name: string, rule: (part: Reading) => Find[], reach?: number) => Find[]

interface Scanner {
  scan: Scan
  /** Like `scan`, for a rule that reads only the text. */
  scanAsync<Find extends Range>(name: string, rule: (text: string) => Promise<Find[]>): Promise<Find[]>
  /** Filled as the rules run. */
  scans: Scans
}

const AVERAGE_BLOCK = 4096
const MARGIN = 1000
/** A shorter text is read again in a few milliseconds. */
const SHORTEST_TEXT = 2 * AVERAGE_BLOCK

/** A message's own content decides whether it ends a block, so that an insertion leaves the other blocks as they are. */
function blocksOf(text: string): Range[] {
  const blocks: Range[] = []
  let [start, end] = [0, 0]
  for (const message of text.split('\0')) {
    end += message.length + 1
    if (end < text.length && crc32(message) % AVERAGE_BLOCK >= message.length) continue
    blocks.push({ start, end })
    start = end
  }
  return blocks
}

const withMargins = ({ start, end }: Range): Range => ({ start: Math.max(0, start - MARGIN), end: end + MARGIN })
const moved = <Find extends Range>(find: Find, by: number): Find => ({ ...find, start: find.start + by, end: find.end + by })

/** Lists the positions at which the speaker changes, or fiction begins or ends. That happens only at the start of a line. */
function speakersOf({ text, voiceAt, isFiction }: Reading): { starts: number[]; speakers: string[] } {
  const starts: number[] = []
  const speakers: string[] = []
  for (const { index } of text.matchAll(/[\n\0]/g)) {
    const speaker = `${voiceAt(index + 1)} ${isFiction(index + 1)}`
    if (speaker === speakers.at(-1)) continue
    starts.push(index + 1)
    speakers.push(speaker)
  }
  return { starts, speakers }
}

/** `settings` stands for everything besides the text that the rules depend on. */
export function createScanner(reading: Reading, settings: string, earlier?: Scans): Scanner {
  const { text, voiceAt, isFiction } = reading
  const scans: Scans = new Map()
  if (text.length < SHORTEST_TEXT) return { scans, scan: (_, rule) => rule(reading), scanAsync: (_, rule) => rule(reading.text) }

  const { starts, speakers } = speakersOf(reading)
  const blocks = blocksOf(text).map((block) => {
    const { start, end } = withMargins(block)
    const [from, to] = [Math.max(0, countUpTo(starts, start) - 1), countUpTo(starts, end)]
    const changes = starts.slice(from, to).map((at) => Math.max(0, at - start))
    const about = [settings, block.start - start, block.end - start, changes, speakers.slice(from, to)]
    const key = hash('sha256', `${about.join()}\0${text.slice(start, end)}`, 'base64')
    const finds = scans.getOrInsertComputed(key, () => ({ ...earlier?.get(key) }))
    return { ...block, finds }
  })
  const blockStarts = blocks.map(({ start }) => start)

  /** Related matches can span blocks. Rescan from the nearest earlier block that none reaches into. */
  function forgetChains(name: string, reach: number): void {
    let from = blocks.findIndex(({ finds }) => !finds[name])
    if (from < 0) return
    const ends = blocks.slice(0, from).flatMap(({ start, finds }) => finds[name]?.map(({ end }) => start + end) ?? [])
    const isEntered = (start = 0): boolean => ends.some((end) => end <= start && end > start - reach)
    while (isEntered(blockStarts[from])) from--
    for (const { finds } of blocks.slice(from)) delete finds[name]
  }
  /** Neighbouring blocks are joined, so a text that is all new is read in one piece. */
  function unreadBy(name: string): Range[] {
    const runs: Range[] = []
    for (const { start, end } of blocks.filter(({ finds }) => !finds[name])) {
      const last = runs.at(-1)
      if (last?.end === start) last.end = end
      else runs.push({ start, end })
    }
    return runs
  }
  function partOf(run: Range): Reading {
    const { start, end } = withMargins(run)
    return { text: text.slice(start, end), voiceAt: (at) => voiceAt(start + at), isFiction: (at) => isFiction(start + at) }
  }
  /** Keeps what the rule found in the part of each run, and returns its finds in all blocks. */
  function merge<Find extends Range>(name: string, runs: readonly Range[], found: readonly Find[][]): Find[] {
    const fresh = runs.flatMap((run, index) =>
      (found[index] ?? [])
        .map((find) => moved(find, withMargins(run).start))
        .filter(({ start }) => start >= run.start && start < run.end),
    )
    const byBlock = Map.groupBy(fresh, ({ start }) => countUpTo(blockStarts, start) - 1)
    return blocks.flatMap(({ start, finds }, index) => {
      const own = byBlock.get(index)
      finds[name] ??= own?.map((find) => moved(find, -start)) ?? []
      return own ?? finds[name].map((find) => moved(find as Find, start))
    })
  }

  return {
    scans,
    scan(name, rule, reach) {
      if (reach) forgetChains(name, reach)
      const runs = unreadBy(name)
      return merge(name, runs, runs.map(partOf).map(rule))
    },
    async scanAsync(name, rule) {
      const runs = unreadBy(name)
      return merge(name, runs, await Promise.all(runs.map((run) => rule(partOf(run).text))))
    },
  }
}
