/** The agent programs and tokens that can read a library, so that the user can be told before adding to it. */
import type { AssistantReads } from '../api/fields.ts'
import { agentNames, type Setup } from '../api/library/agents.ts'
import { type ApiToken, readsNothing } from '../api/tokens.ts'

export interface Reader {
  readonly name: string
  readonly reads: AssistantReads
  /** It reads only certain tags or projects. */
  readonly isLimited: boolean
  /** False if it reads everything because nobody has chosen. */
  readonly isChosen: boolean
}

export function readersOf(
  { items = [], others = [] }: { items?: readonly Setup[]; others?: readonly Setup[] },
  tokens: readonly ApiToken[],
  now: number,
): Reader[] {
  const programs = [...items, ...others].flatMap(({ target, reads, readsChosen = true, limited = false }) =>
    target !== 'command' && reads ? [{ name: agentNames[target], reads, isLimited: limited, isChosen: readsChosen }] : [],
  )
  const reading = tokens.filter((token) => !readsNothing(token) && (token.expires === null || token.expires > now))
  return [
    ...programs,
    ...reading.map(({ name, reads, tags, projects }) => ({
      name,
      reads: reads ?? 'all',
      isLimited: tags.length + projects.length > 0,
      isChosen: reads !== undefined,
    })),
  ]
}

const reaches = ['all', 'sessions', 'limited'] as const
export type Reach = (typeof reaches)[number]

/** The readers' names by how much they can read, widest first and without empty groups. */
export function namesByReach(readers: readonly Reader[]): [Reach, string[]][] {
  return reaches.flatMap((reach): [Reach, string[]][] => {
    const names = readers.filter(({ reads, isLimited }) => (isLimited ? 'limited' : reads) === reach).map(({ name }) => name)
    return names.length > 0 ? [[reach, [...new Set(names)]]] : []
  })
}
