/** The first features: the library, and what agents ask of it. `features.ts` has the others. */

import { createBackups } from '../account/backup/handlers.ts'
import type { Tokens } from '../account/tokens/index.ts'
import { briefHandlers } from '../assistants/brief/brief.ts'
import type { Connectors } from '../assistants/connectors/index.ts'
import { createAssistant } from '../assistants/tools/assistant.ts'
import type { FeatureHooks } from '../base/feature.ts'
import type { Api } from '../contract/api/index.ts'
import { ignoreErrors } from '../contract/errors.ts'
import type { Did } from '../contract/ids.ts'
import { decoded, type Handlers } from '../contract/method.ts'
import { asOwner } from '../contract/owner-scope.ts'
import type { Dispatch } from '../dispatch/dispatch.ts'
import { bulkHandlers } from '../library/bulk/handlers.ts'
import { createRepair } from '../library/imports/repair.ts'
import { createInstallations } from '../library/models/installation.ts'
import { createLibraryOverview } from '../library/overview/overview.ts'
import { projectHandlers } from '../library/projects/handlers.ts'
import type { PostSources } from '../library/projects/scopes.ts'
import { createScopes } from '../library/projects/scopes.ts'
import { createSavedSearches } from '../library/saved-searches/saved-searches.ts'
import { cachedRemoval } from '../library/search/redacted.ts'
import { createAssistantLimits } from '../library/sessions/assistant-limits.ts'
import { createSessionFinder } from '../library/sessions/session-source.ts'
import { createSessions } from '../library/sessions/sessions.ts'
import { accountListHandlers } from '../operations/admin/account-list.ts'
import type { Blobs } from '../ports/blobs.ts'
import type { LocalModel } from '../ports/local-model.ts'
import { withWorkConditions } from '../social/search/library-work.ts'
import type { CleanupStack } from './cleanup.ts'
import { featureList } from './feature-list.ts'
import { createImports } from './imports.ts'
import { internalApi } from './internal-api.ts'
import { createLibraryFeature } from './library.ts'
import { createMeaningFeature } from './meaning.ts'
import { createMemoryFeature } from './memory.ts'
import type { StageRestore } from './restore/stage-type.ts'
import type { OpenedStore } from './storage/store.ts'
import { createUpgradeCopies } from './storage/upgrade-copies.ts'
import { threadEntry } from './workers/entry.ts'

/** The parts of other features that the library's rarer calls need. */
export interface LaterFeatures {
  readonly tokens: Pick<Tokens, 'handlers' | 'list' | 'verify'>
  readonly connectors: Pick<Connectors, 'challengeAt'>
  readonly sharing: { readonly handlers: Pick<Handlers<Api>, 'shares.of-conversations'> }
  readonly circles: { roster(account: Did, circle: string): Promise<unknown> }
  readonly computers: { isIncomplete(account: Did): Promise<boolean> }
  readonly postSources: PostSources
}

/** The parts of the node that exist before any feature. */
export interface LibraryCore {
  readonly store: OpenedStore
  /** Unlike the context's blobs, these are not counted against a quota. */
  readonly blobs: Blobs
  /** Replaces the installed model. */
  readonly searchModel?: LocalModel<Int8Array> | undefined
  readonly closing: CleanupStack
  readonly hooks: FeatureHooks[]
  readonly stageRestore: StageRestore
  /** Usable once the features are created. */
  dispatch(): Dispatch
  /** Resolves once the other features are created. */
  later(): Promise<LaterFeatures>
}

export const libraryFeatures = featureList<LibraryCore>()
  .add('library', {
    hosted: ['conversations', 'messages', 'units', 'facets', 'library.capture', 'tags', 'search', 'blobs', 'events'],
    create: (context, { store, blobs }) => createLibraryFeature(store, blobs, context),
  })
  .add('imports', {
    hosted: ['upload', 'upload-files', 'list', 'get', 'report', 'cancel', 'resume', 'undo', 'events'].map(
      (verb) => `imports.${verb}`,
    ),
    create: ({ problems }, { store, blobs, library }) => createImports(store, { blobs, library, problems }),
  })
  .add('repair', {
    create(context, { library: { library } }) {
      const { hooks, now } = createRepair(context, library)
      return { ...hooks, now }
    },
  })
  .add('backups', {
    hosted: ['backups.get'],
    async create({ blobs, failed, problems, accounts }, { store, library, imports }) {
      const clustered = store.cluster !== undefined
      function onChange(): void {
        for (const { did } of accounts()) problems.changed(did)
      }
      const { handlers, close } = await createBackups(store, {
        clustered,
        async checkData(only) {
          await library.sweep.finish()
          await imports.finishPurge(only?.id)
          return await library.damage.beforeBackup(only)
        },
        blobs,
        problems,
        onChange,
        onError: failed('backing up'),
      })
      return { handlers, stop: close }
    },
  })
  .add('upgradeCopies', {
    hosted: ['upgrade-copies.list'],
    create: (context) => createUpgradeCopies(context),
  })
  .add('savedSearches', {
    hosted: ['saved-searches'],
    create(context, { store: { generation }, library: { projects, unscoped, handlers } }) {
      const deps = { generation, select: unscoped.select, groupsOf: projects.index.groups, snippets: handlers }
      return createSavedSearches(context, deps)
    },
  })
  .add('scopes', {
    create({ accountOf }, { store, library: { library, projects, damage }, savedSearches, later }) {
      const unchecked = createScopes({
        library,
        accountOf,
        groupsOf: projects.index.groups,
        newlyPrivate: savedSearches.newlyPrivate,
        generation: store.generation,
        posts: async () => (await later()).postSources,
      })
      const scopeOf: typeof unchecked = (did, limits) => {
        const scope = unchecked(did, limits)
        return () => damage.retrying(accountOf(did), () => damage.checkKeys().then(scope))
      }
      return { scopeOf }
    },
  })
  .add('projects', {
    hosted: [
      'list',
      'get',
      'create',
      'update',
      'merge',
      'move',
      'set-private',
      'questions',
      'answer',
      'activity',
      'work',
      'blame',
    ].map((verb) => `projects.${verb}`),
    create: (context, { library: { library, projects }, later }) => ({
      handlers: projectHandlers(context, {
        ...projects,
        library,
        tokensOf: async (call) => decoded(await (await later()).tokens.handlers['tokens.list']({}, call)).items,
        sharesOf: async (call, conversations) =>
          decoded(await (await later()).sharing.handlers['shares.of-conversations']({ conversations }, call)).items.map(
            ({ id, title }) => ({
              id,
              title,
            }),
          ),
        isMember: async (account, circle) => Boolean(await (await later()).circles.roster(account, circle)),
      }),
    }),
  })
  .add('bulk', {
    create({ accountOf }, { store: { append }, library: { library, unscoped }, scopes: { scopeOf }, later }) {
      const tokensOf = async (account: Did) => (await later()).tokens.list(account)
      return { handlers: bulkHandlers({ library, accountOf, append, select: unscoped.select, scopeOf, tokensOf }) }
    },
  })
  .add('libraryOverview', {
    hosted: ['library.months', 'library.subjects'],
    create: (context, { store: { generation }, library: { library, unscoped } }) =>
      createLibraryOverview(context, { library, generation, ...unscoped }),
  })
  .add('workAhead', {
    create: (context, { store: { workPolicy }, imports: { jobs } }) => ({
      assistants: createAssistantLimits(context),
      isAllowed: (): boolean =>
        workPolicy.allows('maintenance') && context.accounts().every((account) => jobs.counts(account).running === 0),
    }),
  })
  .add('sessions', {
    create(context, { library: { library, projects, sweep }, imports: { jobs }, workAhead, scopes: { scopeOf } }) {
      const findSession = createSessionFinder(context, jobs)
      const sessions = createSessions(context, {
        library,
        findSession,
        readAhead: { mayRun: workAhead.isAllowed, assistants: workAhead.assistants, scopeOf },
        groups: projects.index.groups,
      })
      sweep.add(sessions.finishErasing)
      return sessions
    },
  })
  .add('memory', {
    hosted: ['status', 'list', 'get', 'notes', 'set-note', 'files'].map((verb) => `memory.${verb}`),
    create: (context, { library, scopes: { scopeOf } }) => createMemoryFeature(context, library, scopeOf),
  })
  .add('assistant', {
    hosted: ['assistant.activity'],
    create(
      context,
      {
        library: { library, projects, handlers, damage },
        imports,
        sessions,
        memory,
        workAhead,
        scopes: { scopeOf },
        dispatch,
        later,
      },
    ) {
      const assistant = createAssistant(context, {
        tokens: { verify: async (...given) => (await later()).tokens.verify(...given) },
        connectors: { challengeAt: async (host) => (await later()).connectors.challengeAt(host) },
        sessions,
        scopeOf,
        readMemory: memory.read,
        onAccess: workAhead.assistants.add,
        groupsOf: projects.index.groups,
        catchUp: imports.catchUp,
        isIncomplete: async (account) => (await later()).computers.isIncomplete(account),
        retrying: (did, read) => damage.retrying(context.accountOf(did), read),
        isDamaged: async (did) => (await damage.list(context.accountOf(did))).total > 0,
        detailOf: handlers['conversations.get'],
        titleOf: async (account, id) => (await library.find(asOwner(context.accountOf(account)), id).catch(ignoreErrors()))?.head,
        nameOfToken: async (account, token) => (await (await later()).tokens.list(account)).find(({ id }) => id === token)?.name,
        apiOf: (account, limits) => internalApi(dispatch(), account, limits),
      })
      damage.onChange(assistant.release)
      return assistant
    },
  })
  .add('brief', {
    create: (_, { assistant }) => ({
      handlers: briefHandlers(assistant),
    }),
  })
  .add('localModels', {
    create: ({ config }) => createInstallations(config, threadEntry('model-process')),
  })
  .add('meaning', {
    create: (context, { store: { workPolicy }, library, localModels, searchModel }) =>
      createMeaningFeature(context, { model: searchModel ?? localModels.search, library, workPolicy }),
  })
  .add('librarySearch', {
    create(_, { library, meaning }) {
      const byWords = withWorkConditions(library.handlers, cachedRemoval())
      return { byWords, handlers: { 'search.find': meaning.extend(byWords) } }
    },
  })
  .add('accountList', {
    create: (_, { store }) => ({
      handlers: accountListHandlers(store),
    }),
  })
