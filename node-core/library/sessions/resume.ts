/** The command that resumes a session in its own program. Pure. */
import { changeFolder, inSequence } from '../../util/shell.ts'

const commands: Readonly<Record<string, string>> = {
  'claude-code': 'claude --resume',
  'codex': 'codex resume',
  'gemini-cli': 'gemini --resume',
  'opencode': 'opencode --session',
}

/** The id and the folder come from a transcript. A folder that cannot be quoted safely for every usual shell is left out. */
export function resumeCommand(source: string, key: string, folder: string | undefined, platform: NodeJS.Platform): string | null {
  const id = source === 'gemini-cli' ? key.split('/')[0] : key
  if (!Object.hasOwn(commands, source) || !id || !/^\w[\w-]{0,100}$/.test(id)) return null
  const safeFolder = platform === 'win32' ? /^[a-z]:[\\/][^\p{C}"“”„%$`!]*$/iu : /^\/[^\p{C}\\]*$/u
  const change = folder && safeFolder.test(folder) ? [changeFolder(folder, platform)] : []
  return inSequence([...change, `${commands[source]} ${id}`], platform)
}
