/** The script that puts `vivim` on the user's PATH. */
import { join } from 'node:path'
import { shellWord } from '../../util/shell.ts'
import type { AgentHost } from '../host.ts'
import { type Edit, fileEdit, OWN_FILE_MARK } from './settings-edits.ts'

/**
 * cmd.exe reads a batch file in the console's code page, which garbles UTF-8. The user's name is the usual source of accents,
 * so the profile is written as a variable. For any others, the code page is changed while the paths are read.
 */
export function batchFile(words: readonly string[], { dataDirectory, agentFolders: { home } }: AgentHost): string {
  const line = words.map((word) => (/^[\w.-]+$/.test(word) ? word : `"${word}"`)).join(' ')
  const literal = (text: string): string =>
    text
      .split(`${home}\\`)
      .map((part) => part.replaceAll('%', '%%'))
      .join('%USERPROFILE%\\')
  const paths = [`if not defined VIVIM_DATA set "VIVIM_DATA=${literal(dataDirectory)}"`, `set VIVIM_COMMAND=${literal(line)}`]
  const inUtf8 = [
    `for /f "tokens=2 delims=:." %%p in ('chcp ^<nul') do @set VIVIM_CODE_PAGE=%%p`,
    'chcp 65001 >nul <nul',
    ...paths,
    'chcp %VIVIM_CODE_PAGE% >nul <nul',
  ]
  const lines = [
    `rem ${OWN_FILE_MARK}`,
    'setlocal',
    'set "VIVIM_WORKING_FOLDER=%CD%"',
    ...(/\P{ASCII}/u.test(paths.join()) ? inUtf8 : paths),
    '%VIVIM_COMMAND% %*',
  ]
  return lines.map((one) => `@${one}\r\n`).join('')
}

export function commandEdits(host: AgentHost): Edit[] {
  const {
    agentFolders: { commands },
    cliCommand,
    dataDirectory,
    platform,
  } = host
  const isWindows = platform === 'win32'
  const line = cliCommand.map((word) => shellWord(isWindows ? word.replaceAll('\\', '/') : word, 'linux')).join(' ')
  const data = `[ -n "$VIVIM_DATA" ] || export VIVIM_DATA=${shellWord(dataDirectory, 'linux')}`
  const script = fileEdit(join(commands, 'vivim'), `#!/bin/sh\n# ${OWN_FILE_MARK}\n${data}\nexec ${line} "$@"\n`)
  // Git Bash does not find a batch file by its bare name, so Windows gets both.
  return [
    ...(isWindows ? [fileEdit(join(commands, 'vivim.cmd'), batchFile(cliCommand, host))] : []),
    { ...script, executable: true },
  ]
}
