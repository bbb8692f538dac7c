/** The sources whose tool calls are an agent's work, such as edits and commands. `vivim` is a saved post. */
export const agentSources: readonly string[] = ['claude-code', 'codex', 'gemini-cli', 'qwen-code', 'opencode', 'cursor', 'vivim']

/** Whether a source's conversations are the user's own sessions with an agent, which have an outcome. */
export const isAgentSession = (source: string): boolean =>
  source === 'pi' || (source !== 'vivim' && agentSources.includes(source))
