/** Handlers for `contract/api/library/projects.ts`. */

import type { ContextWith } from '../../base/feature.ts'
import type { Project, ProjectChange, projects } from '../../contract/api/library/projects.ts'
import type { ApiToken } from '../../contract/api/tokens.ts'
import { VivimError } from '../../contract/errors.ts'
import { type ConversationId, type Did, toBase32 } from '../../contract/ids.ts'
import { API_TOKEN_SESSION, type Call, type Handlers, type Method } from '../../contract/method.ts'
import { createLocks } from '../../util/lock.ts'
import { type AccountRef, foldedTag, type Library, rowsAt, type ScopedCall, scoped } from '../conversations/index.ts'
import { closedDownloads } from './downloads.ts'
import { normalFolder, withParents } from './folders.ts'
import type { FindRepository } from './git-files.ts'
import { type Groups, group } from './group.ts'
import type { Group } from './group-types.ts'
import type { ProjectIndex } from './project-index.ts'
import { type Choice, conversationChoices, privateAnswers, projectSettings, type Settings } from './records.ts'
import { findProject } from './scopes.ts'
import { sessionChoices, withSessionChoices } from './uploaded-sessions.ts'
import { projectViews, questionViews, shownAmong } from './views.ts'

export interface ProjectDeps {
  index: Pick<ProjectIndex, 'groups'>
  library: Library
  home: string
  finderFor(account: Did): FindRepository | undefined
  tokensOf(call: AccountCall): Promise<readonly ApiToken[]>
  /** The live shares of these conversations. */
  sharesOf(call: AccountCall, conversations: ConversationId[]): Promise<ProjectChange['shares']>
  isMember(account: Did, circle: string): Promise<boolean>
}
type AccountCall = Call<Method> & { account: Did }

/** The records that a change writes, and the project to answer with. */
interface Plan {
  project: string | undefined
  settings?: [id: string, Settings][]
  choices?: { local: number; id: ConversationId; choice: Choice }[]
  answers?: [question: string, isPrivate: boolean][]
  /** The download to open to assistants. */
  opened?: string
  movedFrom?: ProjectChange['movedFrom']
}
interface Confirmation {
  preview?: boolean | undefined
  lift?: boolean | undefined
}

const isToken = ({ session }: AccountCall): boolean => session?.startsWith(API_TOKEN_SESSION) ?? false

const settingsOf = (groups: Groups, { id, name }: Group): Settings =>
  groups.input.settings.get(id) ?? { rule: 'usual', ...(name && { foundName: name }) }

/** A merged project can still carry Private, if another computer set it meanwhile. */
const withoutInheritedRule = (groups: Groups, project: Group): [string, Settings][] =>
  [...groups.input.settings]
    .filter(([id, { rule }]) => rule === 'private' && id !== project.id && groups.find(id) === project)
    .map(([id, settings]) => [id, { ...settings, rule: 'usual' }])

/** Lifting Private from a session also says that it is part of no project that is private now. */
const decided = ({ privateIds }: Groups, isPrivate: boolean): Choice => ({
  private: isPrivate,
  byUpload: undefined,
  ...(!isPrivate && { outside: [...privateIds] }),
})

export function projectHandlers(
  context: ContextWith<'accountOf' | 'clock' | 'random' | 'reader' | 'records'>,
  { index, library, home, finderFor, tokensOf, sharesOf, isMember }: ProjectDeps,
): Handlers<typeof projects> {
  const { reader, accountOf } = context
  const inTurn = createLocks()
  const groupsOf = (account: Did): Promise<Groups> => index.groups(accountOf(account).id)
  const viewsOf = async ({ account, scope }: ScopedCall, groups: Groups, wanted: readonly Group[]): Promise<Project[]> =>
    await projectViews(reader, accountOf(account).id, groups, wanted, await scope())
  const viewOf = async (call: ScopedCall, groups: Groups, project: Group | undefined): Promise<Project | null> =>
    (project && (await viewsOf(call, groups, [project]))[0]) ?? null
  const idsOf = async (account: AccountRef, locals: readonly number[]): Promise<ConversationId[]> =>
    (await rowsAt(reader, account.id, locals)).flatMap((row) => library.shownOf(account, row)?.id ?? [])

  async function widenedTokens(call: AccountCall, before: Groups, after: Groups): Promise<ProjectChange['widened']> {
    const { id: account } = accountOf(call.account)
    const widened: ProjectChange['widened'] = []
    for (const { id, name, projects: limit, tags } of call.capabilities.includes('admin') ? await tokensOf(call) : []) {
      const names = new Set(limit.map(foldedTag))
      const had = new Set(limit.flatMap(before.withId))
      const tagged = tags.length > 0 ? await library.facets.having(account, 'tag', tags) : undefined
      const gained = [...new Set(limit.flatMap(after.withId))].filter((local) => {
        const origin = before.input.origins.get(local)
        const hadByName = origin && names.has(foldedTag(origin.name ?? origin.id))
        return !had.has(local) && !hadByName && !after.closed.has(local) && (tagged?.has(local) ?? true)
      })
      const { size } = await shownAmong(reader, account, gained)
      if (size > 0) widened.push({ id, name, conversations: size })
    }
    return widened
  }

  /** Groups the library as it would be after a change, and compares. So no way of lifting Private can miss the check. */
  function change(call: AccountCall, { preview, lift }: Confirmation, plan: (groups: Groups) => Plan | Promise<Plan>) {
    const account = accountOf(call.account)
    return inTurn(account.id, async (): Promise<ProjectChange> => {
      const before = await index.groups(account.id)
      const { project, settings = [], choices = [], answers = [], opened, movedFrom } = await plan(before)
      const planned = group({
        ...before.input,
        settings: new Map([...before.input.settings, ...settings]),
        choices: new Map([...before.input.choices, ...choices.map(({ local, choice }) => [local, choice] as const)]),
        answers: new Map([...before.input.answers, ...answers]),
        downloads: before.input.downloads.filter(({ id }) => id !== opened),
      })
      const named = new Set(choices.map(({ local }) => local))
      const sessions = await sessionChoices(context.records(call.account), before, planned, named)
      const after = sessions.length > 0 ? group(withSessionChoices(planned.input, sessions)) : planned
      const lifted = [...before.closed].filter((local) => !(before.private.has(local) ? after.private : after.closed).has(local))
      const liftsPrivate =
        lifted.length > 0 ||
        sessions.some(([, choice]) => !choice.private) ||
        settings.some(([id]) => before.find(id)?.rule === 'private' && after.find(id)?.rule !== 'private')
      if (liftsPrivate && isToken(call)) throw new VivimError('forbidden', 'A token cannot lift Private.')
      if (liftsPrivate && !preview && !lift) throw new VivimError('lifts-private')
      const hidden = [...after.private].filter((local) => !before.private.has(local))
      const madePrivate = await idsOf(account, hidden)
      const asked = hidden.filter((local) => after.of(local).privateBy === 'question')
      const isOwnMemory = (local: number): boolean => named.has(local) && Boolean(before.input.memories?.has(local))
      const effects = {
        project: await viewOf(call, after, project ? after.find(project) : undefined),
        madePrivate: (await shownAmong(reader, account.id, hidden)).size,
        ...(asked.length > 0 && { unanswered: (await shownAmong(reader, account.id, asked)).size }),
        lifted: (await shownAmong(reader, account.id, lifted)).size + lifted.filter(isOwnMemory).length,
        liftsPrivate,
        shares: await sharesOf(call, madePrivate),
        widened: await widenedTokens(call, before, after),
      }
      if (preview) return effects
      await context.records(call.account).update(async (batch) => {
        // A record that synced in meanwhile may say Private, and the write would replace it.
        for (const [id, value] of settings) {
          if ((await batch.get(projectSettings, id))?.rule === 'private' && before.find(id)?.rule !== 'private')
            throw new VivimError('conflict')
          batch.put(projectSettings, id, value)
        }
        for (const { local, id, choice } of choices) {
          if ((await batch.get(conversationChoices, id))?.private && !before.private.has(local)) throw new VivimError('conflict')
          batch.put(conversationChoices, id, choice)
        }
        for (const [id, choice] of sessions) {
          const stored = await batch.get(conversationChoices, id)
          if (!stored?.private || stored.byUpload) batch.put(conversationChoices, id, choice)
        }
        for (const [id, isPrivate] of answers) batch.put(privateAnswers, id, isPrivate)
        if (opened) await batch.delete(closedDownloads, opened)
      })
      return { ...effects, ...(movedFrom && !isToken(call) && { movedFrom }) }
    })
  }

  async function choose(
    call: ScopedCall,
    groups: Groups,
    ids: readonly ConversationId[],
    given: Choice,
  ): Promise<Plan['choices'] & {}> {
    const locals = await library.existing(scoped(accountOf, call), ids)
    if (locals.size < new Set(ids).size) throw new VivimError('not-found')
    return [...locals].map(([id, local]) => ({ local, id, choice: { ...groups.input.choices.get(local), ...given } }))
  }

  return {
    async 'projects.list'(_, call) {
      const groups = await groupsOf(call.account)
      const all = await viewsOf(call, groups, [...groups.projects.values()])
      // A new project is recent, however old the conversations are that were moved into it.
      const recency = ({ id, updated }: Project): number => Math.max(updated ?? 0, groups.input.settings.get(id)?.createdAt ?? 0)
      const items = all
        .filter(({ id, conversations, rule }) => conversations > 0 || rule !== 'usual' || groups.input.settings.get(id)?.created)
        .sort((a, b) => recency(b) - recency(a) || (a.id < b.id ? -1 : 1))
      return { items, next: null }
    },
    async 'projects.get'(input, call) {
      const groups = await groupsOf(call.account)
      const project = await viewOf(call, groups, groups.find(input.project))
      if (!project) throw new VivimError('not-found')
      return project
    },
    async 'projects.resolve'(input, call) {
      const { account } = call
      const folder = normalFolder(input.folder)
      if (!folder) throw new VivimError('bad-request', 'folder: must be an absolute path.')
      const groups = await groupsOf(account)
      const repository = (await finderFor(account)?.(folder))?.repository
      const homeAndAbove = withParents(normalFolder(home) ?? '')
      const parents = repository?.folder ? [] : withParents(folder).filter((parent) => !homeAndAbove.includes(parent))
      const project =
        groups.ofFolder(folder, repository) ?? parents.map((parent) => groups.ofFolder(parent, undefined)).find(Boolean)
      return { project: await viewOf(call, groups, project) }
    },
    async 'projects.create'({ name }, { account }) {
      const id = toBase32(context.random(16))
      const settings: Settings = { name, created: true, createdAt: context.clock.now(), rule: 'usual' }
      await context.records(account).update((batch) => batch.add(projectSettings, id, settings))
      return { id, name, repositories: [], folders: [], services: [], rule: 'usual', conversations: 0, updated: null }
    },
    'projects.update': ({ project: id, name, rule, circle, assistantsSearchCircle, offersSummary, ...confirmation }, call) =>
      change(call, confirmation, async (groups) => {
        const project = await findProject(groups, call.scope, id)
        if (
          isToken(call) &&
          ([circle, assistantsSearchCircle, offersSummary].some((one) => one !== undefined) || (rule && rule !== 'private'))
        )
          throw new VivimError('forbidden', 'A token can only rename a project or make it private.')
        if (circle && !(await isMember(call.account, circle))) throw new VivimError('not-found', 'There is no such circle.')
        const old = settingsOf(groups, project)
        const linked = circle === undefined ? old.circle : (circle ?? undefined)
        if (!linked && (rule === 'offer' || assistantsSearchCircle || offersSummary))
          throw new VivimError('bad-request', 'circle: choose one first.')
        const settings: Settings = {
          ...old,
          name: name ?? old.name,
          rule: rule ?? (old.rule === 'offer' && !linked ? 'usual' : old.rule),
          circle: linked,
          assistantsSearchCircle: assistantsSearchCircle ?? (linked === old.circle && old.assistantsSearchCircle),
          offersSummary: offersSummary ?? (linked === old.circle && old.offersSummary),
        }
        const inherited = rule && rule !== 'private' ? withoutInheritedRule(groups, project) : []
        return { project: project.id, settings: [[project.id, settings], ...inherited] }
      }),
    'projects.merge': ({ project: id, into, ...confirmation }, call) =>
      change(call, confirmation, async (groups) => {
        const [project, target] = [await findProject(groups, call.scope, id), await findProject(groups, call.scope, into)]
        if (project === target) throw new VivimError('bad-request', 'into: must be another project.')
        const kept = settingsOf(groups, target)
        return {
          project: target.id,
          settings: [
            [project.id, { ...settingsOf(groups, project), rule: 'usual', mergedInto: target.id }],
            [target.id, target.name === null && project.name !== null ? { ...kept, name: project.name } : kept],
            ...withoutInheritedRule(groups, project),
          ],
        }
      }),
    'projects.move': ({ conversations, project: id, ...confirmation }, call) =>
      change(call, confirmation, async (groups) => {
        const target = id === null ? undefined : await findProject(groups, call.scope, id)
        const choice = { project: target?.id, intoPrivate: target?.rule === 'private' }
        const choices = await choose(call, groups, conversations, choice)
        const origins = Map.groupBy(choices, ({ local }) => groups.find(groups.input.choices.get(local)?.project ?? '')?.id)
        origins.delete(target?.id)
        return {
          project: target?.id,
          // The record keeps the project's id and name, whatever happens to the conversations that it came from.
          settings: target && !groups.input.settings.has(target.id) ? [[target.id, settingsOf(groups, target)]] : [],
          choices,
          movedFrom: [...origins].map(([from, some]) => ({ project: from ?? null, conversations: some.map((one) => one.id) })),
        }
      }),
    'projects.set-private': ({ conversations, private: isPrivate, ...confirmation }, call) =>
      change(call, confirmation, async (groups) => {
        const choices = await choose(call, groups, conversations, decided(groups, isPrivate))
        // A token's “not private” is ignored: its chats are open already, and the record would exempt them from saved searches.
        return { project: undefined, choices: isToken(call) && !isPrivate ? [] : choices }
      }),
    async 'projects.questions'(_, { account }) {
      return { items: await questionViews(library, accountOf(account), await groupsOf(account)), next: null }
    },
    'projects.answer': ({ question, private: isPrivate, ...confirmation }, call) =>
      change(call, confirmation, async (groups) => {
        const { reason, members = [] } = groups.questions.find(({ id }) => id === question) ?? {}
        if (!reason && !groups.input.answers.has(question))
          throw new VivimError('not-found', 'There is no such question, or it has changed. List the questions again.')
        if (reason === 'download' && !isPrivate) return { project: undefined, opened: question }
        if (reason !== 'download' && reason !== 'unplaced' && reason !== 'unreadable')
          return { project: undefined, answers: [[question, isPrivate]] }
        const ids = await idsOf(accountOf(call.account), members)
        return { project: undefined, choices: await choose(call, groups, ids, decided(groups, isPrivate)) }
      }),
  }
}
