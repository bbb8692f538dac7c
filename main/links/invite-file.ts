import { open } from 'node:fs/promises'
import { basename } from 'node:path'
import type { InviteFileText } from '../../node-core/contract/desktop/shell.ts'
import { inviteInFile, MAX_FILE_BYTES, shareFileKind } from '../../node-core/contract/social/share-file.ts'

const HEAD_BYTES = 200

/** The file, if `paths` is one shared file with an invite. A file that cannot be read is left to the import, which says why. */
export async function readInviteFile([path, other]: readonly string[]): Promise<InviteFileText | undefined> {
  if (!path || other || !/\.html?$/i.test(path)) return undefined
  const file = await open(path).catch(() => undefined)
  try {
    if (!file || (await file.stat()).size > MAX_FILE_BYTES) return undefined
    const { buffer } = await file.read(Buffer.alloc(HEAD_BYTES), 0, HEAD_BYTES, 0)
    const html = shareFileKind(buffer.toString()) === 'plain' ? await file.readFile('utf8') : ''
    return inviteInFile(html)?.from ? { name: basename(path), html } : undefined
  } catch {
    return undefined
  } finally {
    await file?.close()
  }
}
