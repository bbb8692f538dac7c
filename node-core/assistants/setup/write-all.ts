/** Changes several files, or none of them. */
import { access, chmod, constants, lstat, mkdir, readlink, realpath, rm, rmdir, stat } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { syncFolder, writeAndRename, writeFlushed } from '../../adapters/durable-file.ts'
import { unlessMissing } from '../../adapters/optional-file.ts'
import { rename } from '../../adapters/rename.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Edit } from './settings-edits.ts'

/** A text is undefined for a file that does not exist. */
export interface Change extends Pick<Edit, 'path' | 'executable' | 'blank'> {
  before: string | undefined
  after: string | undefined
}

/** Many people link their settings into a repository, where the file may not exist yet. */
async function targetOf(path: string): Promise<string> {
  const real = await unlessMissing(realpath(path))
  if (real) return real
  const link = await readlink(path).catch(() => undefined)
  return link === undefined ? path : await targetOf(resolve(await realpath(dirname(path)), link))
}

/** Does all that can fail for lack of rights or space. Returns the step that is left. Each step adds its reversal to `undo`. */
async function prepare({ path, executable, blank, before, after }: Change, undo: AsyncDisposableStack) {
  const isRemoved = after === undefined || (after === blank && !(await lstat(path)).isSymbolicLink())
  const real = isRemoved ? path : await targetOf(path)
  // The folder is the user's, who may have a `settings.json.new`.
  const [folder, aside] = [dirname(real), `${real}.vivim-new`]
  const mode = (await unlessMissing(stat(real)))?.mode ?? (executable ? 0o755 : 0o600)
  // A rename would replace a read-only file.
  if (!(mode & 0o200)) throw Object.assign(new Error(), { code: 'EACCES' })
  const quietly = (step: () => Promise<unknown>): void => undo.defer(async () => void (await step().catch(() => {})))
  const first = await mkdir(folder, { recursive: true, mode: 0o700 })
  quietly(async () => {
    for (let made = folder; first && made.length >= first.length; made = dirname(made)) await rmdir(made)
  })
  await access(folder, constants.W_OK)
  if (!isRemoved) {
    quietly(() => rm(aside))
    await writeFlushed(aside, [Buffer.from(after)], 'w')
    await chmod(aside, mode)
  }
  return async (): Promise<void> => {
    await (isRemoved ? rm(real) : rename(aside, real))
    quietly(async () => {
      if (before === undefined) return await rm(real)
      await writeAndRename(aside, [Buffer.from(before)], 'w', async () => real)
      await chmod(real, mode)
    })
    await syncFolder(folder)
  }
}

const reasons: Readonly<Record<string, string>> = {
  EACCES: 'is read-only',
  EROFS: 'is read-only',
  ENOSPC: 'cannot be written, because the disk is full',
}

/** Error: `bad-request`, which names the file. */
export async function writeAll(changes: readonly Change[]): Promise<void> {
  await using undo = new AsyncDisposableStack()
  const failureOf = (path: string) => (cause: NodeJS.ErrnoException) => {
    const reason = reasons[cause.code ?? ''] ?? `cannot be written (${cause.code})`
    throw new VivimError('bad-request', `${path} ${reason}. Nothing was changed.`, { cause })
  }
  const steps: [string, () => Promise<void>][] = []
  for (const change of changes) steps.push([change.path, await prepare(change, undo).catch(failureOf(change.path))])
  for (const [path, step] of steps) await step().catch(failureOf(path))
  undo.move()
}
