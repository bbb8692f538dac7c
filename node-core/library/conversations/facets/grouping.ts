/** Which project each conversation is in, and which are private. `library/projects` works that out. */
import type { z } from 'zod'
import type { conversationSummary } from '../../../contract/api/library/conversations.ts'

export type Membership = Pick<
  z.output<typeof conversationSummary>,
  'projectId' | 'projectName' | 'projectAliases' | 'private' | 'privateBy' | 'awaitsAnswer' | 'uploadedBy'
>

/** Conversations are given by their local ids. */
export interface Grouping {
  readonly projects: ReadonlyMap<
    string,
    { id: string; name: string | null; services: readonly { id: string }[]; members: readonly number[] }
  >
  readonly private: ReadonlySet<number>
  of(local: number): Membership
  /** The conversations that have this id as their project's, or among its aliases. */
  withId(id: string): number[]
}
export type GroupingOf = (account: number) => Promise<Grouping>
