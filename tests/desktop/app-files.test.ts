/** The app's own handler for `app://`, on the built UI. */
import { readdirSync } from 'node:fs'
import { join, relative } from 'node:path'
import { expect, it, vi } from 'vitest'
import { handleAppRequest } from '../../main/node/app-protocol.ts'

it('serves every file of the built UI, also the extension’s download', async () => {
  const folder = join(import.meta.dirname, '../../out/renderer')
  const paths = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(folder, join(parentPath, name)).replaceAll('\\', '/'))
    // Compressed copies are for the node's HTTP server.
    .filter((path) => !/\.(?:br|gz)$/.test(path))
  expect(paths).toContain('vivim-extension.zip')
  const [ui, node] = [
    { folder, probe: Promise.resolve(undefined) },
    { address: vi.fn(), refused: vi.fn() },
  ]
  const refused = []
  for (const path of paths)
    if (!(await handleAppRequest(new Request(`app://vivim/${path}`), ui, node, vi.fn())).ok) refused.push(path)
  expect(refused).toEqual([])
})
