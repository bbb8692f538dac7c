/** Loads the commands that a command line needs. Scripts and agents read the library often, and a node keeps what it loads, so those commands load alone. */
import type { Command } from '../cli/arguments.ts'

export async function loadCommands([first]: readonly string[]): Promise<readonly Command[]> {
  if (first === 'search') return [(await import('./library/search.ts')).searchCommand]
  if (first === 'list') return [(await import('./library/list.ts')).listCommand]
  if (first === 'show') return [(await import('./library/show.ts')).showCommand]
  if (first === 'blame') return [(await import('./library/blame.ts')).blameCommand]
  if (first === 'recall') return [(await import('./library/recall.ts')).recallCommand]
  if (first === 'mcp') return [(await import('./library/mcp.ts')).mcpCommand]
  if (first === 'serve') return [(await import('./server/serve.ts')).serveCommand]
  return (await import('./index.ts')).commands
}
