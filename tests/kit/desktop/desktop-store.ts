/** Fills the desktop app's store before it starts, and checks whether a process still holds the store. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Place } from '../../electron/launched.ts'
import { compileCache } from '../compile-cache.ts'

const program = join(import.meta.dirname, '../../../out/node/vivim.js')

/** Imports an export into the store of a stopped app. */
export async function importInto({ data, passphraseFile, folder }: Place, path: string): Promise<void> {
  const { PATH = '' } = process.env
  const child = spawn(process.execPath, [program, 'import', path, '--data', data, '--passphrase-file', passphraseFile], {
    env: { ...compileCache, PATH, HOME: folder, XDG_RUNTIME_DIR: join(folder, 'run') },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text))
  const [code] = await once(child, 'close')
  // Exit code 3: part of the export was unreadable, as in every generated export.
  if (code !== 0 && code !== 3) throw new Error(`The import ended with ${code}:\n${output}`)
}

/** Whether a node is running on this store. */
export const storeRuns = ({ data }: Pick<Place, 'data'>): boolean => existsSync(join(data, 'running'))
