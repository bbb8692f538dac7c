/** Detects that an agent's program has confined this process, by what happens to a new file. */
import { existsSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { attempt } from '../contract/attempt.ts'
import { VivimError } from '../contract/errors.ts'

const PACKAGE_FOLDER = /[\\/]Packages[\\/][^\\/]+[\\/]LocalCache[\\/]/i

/** Writes a file in the folder, or in its nearest parent that exists. Returns where it really went. */
function probe(folder: string): string {
  if (!existsSync(folder) && dirname(folder) !== folder) return probe(dirname(folder))
  const path = join(folder, `.vivim-probe-${process.pid}`)
  writeFileSync(path, '', { flag: 'wx', mode: 0o600 })
  try {
    return realpathSync.native(path)
  } finally {
    rmSync(path, { force: true })
  }
}

/**
 * Windows gives the descendants of a packaged app a private copy of each new file under AppData. A store that is opened there
 * would get a second write-ahead log. Error: `forbidden`.
 */
export function assertNotRedirected(folder: string, platform = process.platform): void {
  if (platform === 'win32' && !PACKAGE_FOLDER.test(folder) && PACKAGE_FOLDER.test(attempt(() => probe(folder)) ?? ''))
    throw new VivimError(
      'forbidden',
      'This runs inside a packaged app, such as Claude Desktop, whose files Windows hides from other programs. Run the command, or “vivim start”, in an ordinary terminal.',
    )
}

/** The error to report if this process may not write in the data directory. */
export function sandboxError(dataDirectory: string): VivimError | undefined {
  try {
    return void probe(dataDirectory)
  } catch (cause) {
    if (!['EROFS', 'EPERM', 'EACCES'].includes((cause as NodeJS.ErrnoException).code ?? '')) return undefined
    const isCodex = Object.keys(process.env).some((name) => name.startsWith('CODEX_SANDBOX'))
    const why = isCodex ? 'Codex’s sandbox forbids it' : 'it is read-only, or an agent’s sandbox forbids it'
    return new VivimError(
      'forbidden',
      `VIVIM cannot write in ${dataDirectory}: ${why}. In a sandbox, use the vivim MCP tools. If those fail too, run “vivim start” outside it.`,
      { cause },
    )
  }
}
