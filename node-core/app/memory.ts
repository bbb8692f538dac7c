/** Wires up the memory feature, with the agents' folders that setup knows. */
import { otherFolders } from '../assistants/setup/other-folders.ts'
import type { ScopeOf } from '../contract/scope.ts'
import type { FilesContext } from '../library/memory/files.ts'
import { createMemory } from '../library/memory/memory.ts'
import type { LibraryFeature } from './library.ts'

export function createMemoryFeature(context: FilesContext, { library, projects }: LibraryFeature, scopeOf: ScopeOf) {
  const { claudeCode, codex, gemini, opencode } = context.config.agentFolders
  return createMemory(context, {
    library,
    scopeOf,
    groupsOf: projects.index.groups,
    finderFor: projects.finderFor,
    agentFolders: async () => [
      { source: 'claude-code', folder: claudeCode },
      { source: 'codex', folder: codex },
      { source: 'gemini-cli', folder: gemini },
      { source: 'opencode', folder: opencode },
      ...(await otherFolders(context.config)).map(({ target, folder }) => ({ source: target, folder })),
    ],
  })
}
