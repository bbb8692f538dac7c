/** Works out what the limits of a token or an assistant leave open. This is the only place that decides it. */
import type { Source } from '../../contract/content.ts'
import { VivimError } from '../../contract/errors.ts'
import type { ConversationId, Did } from '../../contract/ids.ts'
import { sessionSources } from '../../contract/library/sources.ts'
import { closedAmong, type Limits, type Scope, type ScopeOf, type Sources, type Visible } from '../../contract/scope.ts'
import { assertReviewed } from '../../log/beyond-cut.ts'
import { assertNotPaused } from '../../log/damage/rows.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import {
  type AccountRef,
  foldedTag,
  hasDeleted,
  keptNotesHolder,
  type Library,
  partlyLost,
  rowsAt,
  states,
  statesOf,
  summaryOf,
  tagsOfMany,
} from '../conversations/index.ts'
import { type Groups, group } from './group.ts'
import type { Group } from './group-types.ts'

/** The conversations that posts came from, or were saved as. */
export interface PostSources {
  sharesOf(account: Did): Promise<readonly { key: string; sources: Sources }[]>
  savedCopiesOf(account: Did): Promise<{ post: string; conversation: ConversationId }[]>
}
interface ScopeDeps {
  library: Library
  accountOf(did: Did): AccountRef
  groupsOf(account: number): Promise<Groups>
  /** The conversations that a saved search keeps private, and that have no Private record yet. */
  newlyPrivate?(account: AccountRef, groups: Groups): Promise<number[]>
  /** Increases with every commit. */
  generation(): number
  posts(): Promise<PostSources>
}

const ROWS_PER_STEP = 200

const hasRepository = (project: Group | undefined): boolean => Boolean(project?.repositories.length)

/** Whether `reads: 'sessions'` includes a conversation. */
export const isSession = (groups: Groups, id: string, source: Source, project: string | null | undefined): boolean =>
  sessionSources.includes(source) ||
  // Stryker disable next-line StringLiteral: any text that is no project's id will do.
  hasRepository(groups.find(project ?? '')) ||
  groups.input.links.values().some((link) => link.withSessions && link.conversation === id)

/** Error: `not-found`, also for a private project unless the scope is the owner's. */
export async function findProject(groups: Groups, scope: Scope, id: string): Promise<Group> {
  const project = groups.find(id)
  const { open } = await scope()
  if (!project || (open && project.rule === 'private')) throw new VivimError('not-found', 'There is no such project.')
  return project
}

/** Closes everything but these conversations. */
function keepOnly(open: Uint8Array, locals: Iterable<number>): Uint8Array {
  const kept = new Uint8Array(open.length)
  for (const local of locals) kept[local] = open[local] ?? 0
  return kept
}

export function createScopes({ library, accountOf, groupsOf, generation, newlyPrivate, posts: postSources }: ScopeDeps): ScopeOf {
  const { reader, facets } = library
  const known = new WeakMap<Groups, { generation: number; byLimits: Map<string, Visible> }>()

  function sessionsOf(groups: Groups): number[] {
    const moved = [...groups.projects.values()].filter(hasRepository).flatMap(({ members }) => members)
    const snippets = [...groups.input.links].filter(([, { withSessions }]) => withSessions).map(([local]) => local)
    return [...groups.input.sessions.keys(), ...moved, ...snippets]
  }

  /** The index also finds a tag on a single message, which does not open its conversation. */
  async function taggedWith(account: AccountRef, tags: readonly string[]): Promise<number[]> {
    const wanted = new Set(tags.map(foldedTag))
    return await mapInSteps([...(await facets.having(account.id, 'tag', tags))], ROWS_PER_STEP, async (locals) => {
      const own = await tagsOfMany(library, account, locals)
      const tagged = (await rowsAt(reader, account.id, locals)).filter((row) => {
        const shown = library.shownOf(account, row)
        // Stryker disable next-line ArrayDeclaration: no limit names the tag that Stryker makes up.
        return shown && summaryOf(shown, own.get(row.id) ?? []).tags.some((tag) => wanted.has(foldedTag(tag)))
      })
      return tagged.map(({ id }) => id)
    })
  }

  /**
   * A project's id opens the whole project. A name opens only what was imported under it, so renaming never widens a limit.
   * Limits without `reads` may date from 0.5.0, whose projects were smaller, and an upgrade must not widen them.
   */
  async function inProject(account: number, groups: Groups, project: string, reads: Limits['reads']): Promise<number[]> {
    const all = [...(await facets.having(account, 'projectLimit', [project]))]
    if (reads) return all
    const closed = new Set(groups.joinedIndirectly(project))
    return all.filter((local) => !closed.has(local))
  }

  /**
   * Builds `openCopies`. `closesAny` says that some conversation is closed. A source that is missing here, because it is on
   * another computer or its import was undone, then counts as closed too.
   */
  const copyCheck =
    (account: number, open: Uint8Array, closesAny: boolean): NonNullable<Visible['openCopies']> =>
    async (copies) => {
      const rows = await statesOf(
        library,
        account,
        copies.flatMap((sources) => sources ?? []),
      )
      function isOpen(conversation: string): boolean {
        const { id = 0, state } = rows.get(conversation) ?? {}
        return state === states.shown ? open[id] === 1 : state !== states.deleted && !closesAny
      }
      return copies.map((sources) => sources?.every(isOpen) ?? false)
    }

  async function closedPostsOf(account: AccountRef, groups: Groups, visible: Pick<Visible, 'openCopies'>): Promise<Set<string>> {
    const { sharesOf, savedCopiesOf } = await postSources()
    const [shares, saved] = await Promise.all([sharesOf(account.did), savedCopiesOf(account.did)])
    const rows = await statesOf(
      library,
      account.id,
      saved.map(({ conversation }) => conversation),
    )
    const isPrivate = (row?: { id: number; state: number }): boolean => row?.state === states.shown && groups.private.has(row.id)
    return new Set([
      ...(await closedAmong(visible, shares, ({ sources }) => sources)).map(({ key }) => key),
      ...saved.flatMap(({ post, conversation }) => (isPrivate(rows.get(conversation)) ? post : [])),
    ])
  }

  /** The groups as they will be once the records are stored, so that a match's copies close with it. */
  async function currentGroups(account: AccountRef): Promise<Groups> {
    const stored = await groupsOf(account.id)
    const found = (await newlyPrivate?.(account, stored)) ?? []
    if (found.length === 0) return stored
    const choices = new Map(stored.input.choices)
    for (const local of found) choices.set(local, { ...choices.get(local), private: true })
    return group({ ...stored.input, choices })
  }

  async function visibleWith(account: AccountRef, { reads, tags = [], projects = [] }: Limits): Promise<Visible> {
    // The order matters: the groups must know of every conversation that gets a byte.
    const last = await reader.get<{ id: number | null }>('SELECT max(id) AS id FROM conversation WHERE account = ?', [account.id])
    const groups = await currentGroups(account)
    // Stryker disable next-line OptionalChaining: `max` always gives a row.
    let open: Uint8Array = new Uint8Array((last?.id ?? 0) + 1).fill(1)
    // After the groups were read, which is when a damaged rule is found.
    await assertNotPaused(reader, account.id)
    await assertReviewed(reader, account.id)
    const closed = [...groups.closed, ...(await partlyLost(reader, account.id))]
    for (const local of [...closed, ...(await keptNotesHolder(library, account.id))]) open[local] = 0
    if (reads === 'sessions') open = keepOnly(open, sessionsOf(groups))
    // Tags and projects do not limit copies. An assistant with such limits gets posts only of the circles that it was given.
    const forCopies = open
    const closesAny = reads === 'sessions' || closed.length + groups.input.absentPrivate.size + groups.privateIds.length > 0
    const openCopies = closesAny || (await hasDeleted(reader, account.id)) ? copyCheck(account.id, open, closesAny) : undefined
    if (tags.length > 0) open = keepOnly(open, await taggedWith(account, tags))
    if (projects.length > 0)
      open = keepOnly(open, (await Promise.all(projects.map((project) => inProject(account.id, groups, project, reads)))).flat())
    let posts: ReadonlySet<string> | undefined = openCopies ? undefined : new Set()
    return {
      open,
      openCopies,
      isWhole: !closesAny && open === forCopies,
      async closedPosts() {
        posts ??= await closedPostsOf(account, groups, { openCopies })
        return posts
      },
    }
  }

  return (did, limits) => {
    const key = JSON.stringify([limits.reads, limits.tags, limits.projects])
    return async () => {
      const [account, now] = [accountOf(did), generation()]
      const groups = await groupsOf(account.id)
      const before = known.get(groups)
      const kept = before?.generation === now ? before : { generation: now, byLimits: new Map<string, Visible>() }
      known.set(groups, kept)
      const visible = kept.byLimits.get(key) ?? (await visibleWith(account, limits))
      kept.byLimits.set(key, visible)
      return visible
    }
  }
}
