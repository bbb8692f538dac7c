/** Verifies a backup selected in the desktop app. */
import type { FromNode, ToNode } from '../../contract/desktop/desktop.ts'
import { toProblem } from '../../contract/errors.ts'

/** Reads and verifies the whole backup. Zeroes the recovery phrase buffer. */
export async function checkBackup(
  { request, path, phrase: typed }: Extract<ToNode, { type: 'check-backup' }>,
  signal: AbortSignal,
): Promise<FromNode> {
  const phrase = new TextDecoder().decode(typed)
  typed.fill(0)
  try {
    const { verifyWholeBackup } = await import('../../account/backup/chain.ts')
    const created = await verifyWholeBackup(path, phrase, signal)
    return { type: 'backup-checked', request, answer: { created } }
  } catch (error) {
    const { code, title, detail } = toProblem(error)
    return { type: 'backup-checked', request, answer: { code, text: detail ?? title } }
  }
}
