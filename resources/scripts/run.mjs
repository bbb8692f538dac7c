// @ts-check
// Entry point of every npm script. Runs on Node 26 or newer with nothing installed: it installs what is missing, then
// continues on the pinned Node. Usage: node run.mjs COMMAND [ARGUMENT…]
import { join } from 'node:path'
import { ensureInstalled } from './install.mjs'
import { fail, pinnedNode, root, run } from './runtime.mjs'

if (Number(process.versions.node.split('.')[0]) < 26) fail(`This needs Node 26 or newer; here is ${process.version}.`)
await ensureInstalled()
if (process.execPath === pinnedNode()) await import('./commands.mjs')
else {
  const commands = join(root, 'resources/scripts/commands.mjs')
  process.exitCode = await run(pinnedNode(), [commands, ...process.argv.slice(2)], { cwd: process.cwd() })
}
