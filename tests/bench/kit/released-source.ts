/** Loads modules of a release from the git history, with the installed dependencies. */
import { execFileSync } from 'node:child_process'
import { mkdtempDisposableSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

export function releasedSource(commit: string) {
  const root = join(import.meta.dirname, '../../..')
  const folder = mkdtempDisposableSync(join(tmpdir(), 'vivim-release-'))
  execFileSync('git', ['archive', '--output', join(folder.path, 'source.tar'), commit, 'node-core', 'package.json'], {
    cwd: root,
  })
  execFileSync('tar', ['-xf', 'source.tar'], { cwd: folder.path })
  symlinkSync(join(root, 'node_modules'), join(folder.path, 'node_modules'), 'junction')
  return {
    load: (path: string) => import(pathToFileURL(join(folder.path, path)).href),
    [Symbol.dispose]: () => folder.remove(),
  }
}
