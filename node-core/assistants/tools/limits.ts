/**
 * Decides which conversations an assistant may see. A project's id allows the whole project. A name allows only what was imported
 * under that name, so that grouping or renaming projects never widens a limit.
 */
import type { Api } from '../../contract/api/index.ts'
import type { Access } from '../../contract/api/tokens.ts'
import { sessionSources } from '../../contract/library/sources.ts'
import type { Input, Output } from '../../contract/method.ts'

export type ConversationSummary = Output<Api['conversations.list']>['items'][number]

export interface Limits {
  /** Whether the user limited the assistant to sessions, tags or projects. */
  readonly isLimited: boolean
  /** Narrows a list or a search. A query can hold filters of its own, so check each result with `allows` too. */
  readonly filters: Pick<Input<Api['conversations.list']>, 'source' | 'tag' | 'projectLimit' | 'private'>
  allows(conversation: ConversationSummary): boolean
}

const matches = (allowed: readonly string[], values: readonly (string | null)[]): boolean =>
  allowed.length === 0 || allowed.some((name) => values.some((value) => value?.toLowerCase() === name.toLowerCase()))

export const limitsOf = ({ reads, tags, projects }: Pick<Access, 'reads' | 'tags' | 'projects'>): Limits => ({
  isLimited: reads === 'sessions' || tags.length + projects.length > 0,
  filters: {
    private: false,
    ...(reads === 'sessions' && { source: [...sessionSources] }),
    ...(tags.length > 0 && { tag: tags }),
    ...(projects.length > 0 && { projectLimit: projects }),
  },
  allows: ({ private: isPrivate, source, project, projectId, projectAliases = [], tags: own }) =>
    !isPrivate &&
    (reads !== 'sessions' || sessionSources.includes(source)) &&
    matches(tags, own) &&
    matches(projects, [project, projectId, ...projectAliases]),
})
