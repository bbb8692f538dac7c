/** The facts of all sources, and the lists that follow from them. */
import type { SourceFacts } from './source-facts.ts'
import { sourceTable } from './source-table.ts'

type Row = (typeof sourceTable)[number]
export type Source = Row['source']
/** A program whose folder is offered for auto-import. */
export type WatchedProgram = Extract<Row, { folders: unknown }>['folders'][number]['program']

/** In the order of their stored numbers. */
export const sourceFacts: readonly (SourceFacts & { readonly source: Source })[] = sourceTable

export const programFolders = sourceFacts.flatMap(({ folders = [] }) => folders) as readonly (NonNullable<
  SourceFacts['folders']
>[number] & { readonly program: WatchedProgram })[]

/** Matches a path that ends in one of these files, of any source. */
export const filePattern = (...kinds: ('sessions' | 'manifest' | 'companions')[]): RegExp =>
  new RegExp(`(?:^|/)(?:${sourceFacts.flatMap(({ files }) => kinds.flatMap((kind) => files?.[kind] ?? [])).join('|')})$`, 'i')

/** The sources of coding sessions. Aider writes into each repository, so it has no folder of its own. */
export const sessionSources: readonly Source[] = sourceFacts.flatMap(({ source, folders }) =>
  folders || source === 'aider' ? source : [],
)
