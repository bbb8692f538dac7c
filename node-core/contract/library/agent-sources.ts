import { sourceFacts } from './sources.ts'

/** The sources whose tool calls are an agent's work, such as edits and commands. `vivim` is a saved post. */
export const agentSources: readonly string[] = [
  ...sourceFacts.flatMap(({ source, folders }) => (folders ? source : [])),
  // Aider writes into each project, so it has no folder to watch.
  'aider',
  'vivim',
]

/** Whether a source's conversations are the user's own sessions with an agent, which have an outcome. */
export const isAgentSession = (source: string): boolean => source !== 'vivim' && agentSources.includes(source)
