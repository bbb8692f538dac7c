/** The link between a project and its circle, as posts carry it. */
import { z } from 'zod'
import { defineCollection, lastWriter, type RecordBatch } from '../../base/records/index.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { ConversationId } from '../../contract/ids.ts'
import { asOwner } from '../../contract/owner-scope.ts'
import { MAX_POST_PROJECTS, type ProjectLink } from '../../contract/social/post.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import type { AccountRef, Library } from '../../library/conversations/index.ts'
import { copyPairs, type Group, type Groups } from '../../library/projects/index.ts'

export interface ProjectReads {
  library: Library
  groups(account: number): Promise<Groups>
}
export interface ProjectLinks {
  /** The conversations whose text `conversation` copies, also through other copies. They need not be in the library. */
  originalsOf(account: AccountRef, conversation: string): Promise<string[]>
  /**
   * For a share of `items` with `circles`. Undefined unless all are in one project, and its circle is among these. Call `note` in
   * the batch that stores the share, so that its conversations are not offered again after a revocation.
   */
  forShare(
    account: AccountRef,
    items: readonly string[],
    circles: readonly string[],
  ): Promise<{ link: ProjectLink; note(batch: RecordBatch): void } | undefined>
}

/** By conversation id: those that the user has skipped or shared. */
export const answeredOffers = defineCollection({
  name: 'projects.offer',
  source: 'none',
  subject: 'library',
  schema: z.literal(true),
  merge: lastWriter,
  repeated: 'bookkeeping',
})

/**
 * The circle's id is part of each hash, so the same repository looks different in every circle. A fork also names its upstream,
 * which is what the members of a team have in common.
 */
export function linkOf({ circle, remotes, upstreams }: Pick<Group, 'circle' | 'remotes' | 'upstreams'>): ProjectLink | undefined {
  const addresses = [...new Set([...upstreams.toSorted(), ...remotes.toSorted()])]
  return circle ? { circle, hashes: addresses.map((remote) => scopedId('project', circle, remote)) } : undefined
}

export const createProjectLinks = ({ library, groups }: ProjectReads): ProjectLinks => ({
  async originalsOf(account, conversation) {
    const { input } = await groups(account.id)
    const pairs = Map.groupBy(copyPairs(input), ({ copy }) => copy)
    const locals = new Map<string, number>(input.locals)
    for (const [local, links] of input.links) locals.set(links.conversation, local)
    const seen = new Set([conversation])
    for (const id of seen) for (const { original } of pairs.get(locals.get(id) ?? -1) ?? []) seen.add(original)
    return [...seen].slice(1)
  },
  async forShare(account, items, circles) {
    if (items.length === 0 || circles.length === 0) return undefined
    const conversations = new Set(items.map((item) => item.slice(0, 26) as ConversationId))
    const all = await groups(account.id)
    const ids = new Set<string | null | undefined>()
    for (const id of conversations) {
      const shown = await library.find(asOwner(account), id).catch(ignoreErrors('not-found'))
      ids.add(shown && all.of(shown.row.id).projectId)
    }
    const [only] = ids
    const project = only && ids.size === 1 ? all.find(only) : undefined
    const link = project && linkOf(project)
    if (!link || !circles.includes(link.circle)) return undefined
    return {
      link: { ...link, hashes: link.hashes.slice(0, MAX_POST_PROJECTS) },
      note(batch) {
        for (const id of conversations) batch.put(answeredOffers, id, true)
      },
    }
  },
})
