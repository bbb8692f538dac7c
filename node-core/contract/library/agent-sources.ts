/** The sources whose tool calls are an agent's work, such as edits and commands. `vivim` is a saved post. */
export const agentSources: readonly string[] = ['claude-code', 'codex', 'gemini-cli', 'qwen-code', 'opencode', 'cursor', 'vivim']
