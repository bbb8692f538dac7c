/** After a home folder has moved, the watched folders and the backup folder that were inside it follow. */
import { dirname, join, sep } from 'node:path'
import { isFolder } from '../../../adapters/optional-file.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { NodeClient } from '../../client/client.ts'
import type { Context } from '../context.ts'
import { oneLine } from '../format.ts'

/** Where a folder of an earlier home is now. A folder on an unplugged disk is missing too, and must not match. */
async function movedTo(path: string, home: string): Promise<string | undefined> {
  if (await isFolder(path)) return undefined
  const names = path.split(/[\\/]/)
  for (let at = 2; at < names.length; at++) {
    const former = names.slice(0, at).join(sep)
    const wasHome = dirname(former) === dirname(home) || /(?:^.root|[\\/](?:home|Users)[\\/][^\\/]+)$/.test(former)
    const now = join(home, ...names.slice(at))
    if (wasHome && (await isFolder(now))) return now
  }
  return undefined
}

export async function followMovedHome({ terminal, signal, config }: Context, node: NodeClient): Promise<void> {
  const { home } = config().agentFolders
  for (const { path, kind } of (await node.call('watching.list', {}, signal)).items) {
    const now = await movedTo(path, home)
    if (!now) continue
    await node.call('watching.set', { path: now, kind }, signal).catch(ignoreErrors('already-there'))
    await node.call('watching.remove', { path }, signal)
  }
  const { folder, every, keep } = await node.call('backups.schedule', {}, signal)
  const now = folder && (await movedTo(folder, home))
  if (!now) return
  await node.call('backups.set-schedule', { folder: now, every, keep }, signal)
  if (!terminal.json) terminal.say(`Backups now go into ${oneLine(now)}.`)
}
