/**
 * Decides which conversations an assistant may see. A project's id allows the whole project. A name allows only what was imported
 * under that name, so that grouping or renaming projects never widens a limit.
 */
import type { Api } from '../../contract/api/index.ts'
import type { Access } from '../../contract/api/tokens.ts'
import type { Input, Output } from '../../contract/method.ts'

export type ConversationSummary = Output<Api['conversations.list']>['items'][number]

export interface Limits {
  /** Whether the user limited the assistant to tags or projects. */
  readonly isLimited: boolean
  /** Narrows a list or a search. A query can hold filters of its own, so check each result with `allows` too. */
  readonly filters: Pick<Input<Api['conversations.list']>, 'tag' | 'projectLimit' | 'private'>
  allows(conversation: ConversationSummary): boolean
}

const matches = (allowed: readonly string[], values: readonly (string | null)[]): boolean =>
  allowed.length === 0 || allowed.some((name) => values.some((value) => value?.toLowerCase() === name.toLowerCase()))

export const limitsOf = ({ tags, projects }: Pick<Access, 'tags' | 'projects'>): Limits => ({
  isLimited: tags.length + projects.length > 0,
  filters: { private: false, ...(tags.length > 0 && { tag: tags }), ...(projects.length > 0 && { projectLimit: projects }) },
  allows: ({ private: isPrivate, project, projectId, projectAliases = [], tags: own }) =>
    !isPrivate && matches(tags, own) && matches(projects, [project, projectId, ...projectAliases]),
})
