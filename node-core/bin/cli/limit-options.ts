/** The options that limit what an assistant may read. */

import { parseArgs } from 'node:util'
import { type AssistantReads, assistantReads } from '../../contract/api/fields.ts'
import { fromSchema, validators } from './values/validators.ts'

export const readsOption = {
  reads: {
    type: 'string',
    value: 'sessions|all',
    takes: fromSchema('“sessions” or “all”', assistantReads),
    summary: 'lets the assistant read only coding sessions, or all that is not private (default)',
  },
} as const

export const limitOptions = {
  ...readsOption,
  tag: {
    type: 'string',
    multiple: true,
    most: 20,
    value: 'TAG',
    takes: validators.tag,
    summary: 'limits the assistant to this tag',
  },
  project: {
    type: 'string',
    multiple: true,
    most: 20,
    value: 'PROJECT',
    takes: validators.name,
    summary: 'limits the assistant to a project’s id, or to what was imported under this name',
  },
  circle: {
    type: 'string',
    multiple: true,
    most: 20,
    value: 'CIRCLE',
    takes: validators.name,
    summary: 'lets it read this circle’s posts, and the replies to your shares',
  },
} as const

/** Only `all` opens everything, so a mistake in an edited settings file never widens the limit. */
export const readsOf = (value: unknown): AssistantReads | undefined =>
  value === undefined ? undefined : value === 'all' ? 'all' : 'sessions'

/** The limits among the arguments of `vivim mcp`. An option without a value gives an empty one, which the node refuses. */
export function limitsIn(
  args: readonly string[],
): Record<'tags' | 'projects' | 'circles', string[]> & { reads: AssistantReads | undefined } {
  const { values } = parseArgs({ args: [...args], options: limitOptions, strict: false })
  const listOf = (name: 'tag' | 'project' | 'circle'): string[] =>
    [values[name] ?? []].flat().map((value) => (typeof value === 'string' ? value : ''))
  return { reads: readsOf(values.reads), tags: listOf('tag'), projects: listOf('project'), circles: listOf('circle') }
}
