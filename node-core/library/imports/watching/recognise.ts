/** Detects the format of a file in a watched folder. */
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import { threadIn } from '../formats/codex/codex.ts'
import { dirName, headText } from '../formats/detect.ts'
import { lineShapes } from '../formats/heads.ts'
import { detectFormat } from '../formats/index.ts'
import type { Spool } from '../reading/archives/spool.ts'
import { defaultLimits } from '../reading/limits.ts'
import { openSource } from '../reading/source.ts'
import { isLooseAgent, type Recognised } from './rules.ts'

/** Stricter archive limits for auto-import. */
const limits = { ...defaultLimits, entries: 100_000, depth: 1 }
/** Detection never extracts nested archives. */
const none: Spool = {
  create: () => Promise.reject(new VivimError('import-unknown-format')),
}

/** `path` is relative to `folder`. */
async function recogniseFile(folder: string, path: string): Promise<Recognised> {
  try {
    await using source = await openSource([{ kind: 'files', folder, paths: [path] }], none, limits)
    const { name, source: service } = await detectFormat(source)
    // Generic message lists are often data sets, so they are only imported on request.
    if (service === 'transcript') return null
    const [file] = source.files
    if (!file || !isLooseAgent(path)) return { source: service, format: name }
    if (service === 'codex') {
      const { main, base } = threadIn(await headText(file))
      return { source: service, format: name, session: main, base }
    }
    const session = lineShapes(await headText(file), 1)[0]?.get('sessionId')
    return { source: service, format: name, session: session && dirName(path) + session }
  } catch (error) {
    if (isVivimError(error, 'import-damaged') && /\.zip$/i.test(path)) return { source: '', format: '', isBrokenArchive: true }
    const isUnreadable = isVivimError(error, 'not-found', 'bad-request') || (error instanceof Error && 'syscall' in error)
    return isUnreadable ? undefined : null
  }
}

/** Opens one file at a time, because a folder may have more than a process can keep open. */
export const recogniseEach = (folder: string, paths: readonly string[]): Promise<Recognised[]> =>
  Array.fromAsync(paths, (path) => recogniseFile(folder, path))
