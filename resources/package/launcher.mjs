#!/usr/bin/env node
// @ts-check
// The installed `vivim` command. On a Node before 26, it starts the packaged one.
import { spawn, spawnSync } from 'node:child_process'
import { createRequire } from 'node:module'
import { constants } from 'node:os'
import { fileURLToPath } from 'node:url'

const program = new URL('../../out/node/vivim.js', import.meta.url)

/** The Node binary that npm installed for this platform, if it runs here. */
function packagedNode() {
  const require = createRequire(import.meta.url)
  const binary = process.platform === 'win32' ? 'bin/node.exe' : 'bin/node'
  for (const name of Object.keys(require('../../package.json').optionalDependencies)) {
    try {
      const path = require.resolve(`${name}/${binary}`)
      if (spawnSync(path, ['--version']).status === 0) return path
    } catch {
      // The package is for another platform.
    }
  }
  return undefined
}

if (Number.parseInt(process.versions.node, 10) >= 26) await import(program.href)
else {
  const node = packagedNode()
  if (!node) {
    process.stderr.write(`vivim found no packaged Node for this system. Install Node 26 or newer; this is ${process.version}.\n`)
    process.exit(1)
  }
  const child = spawn(node, [fileURLToPath(program), ...process.argv.slice(2)], { stdio: 'inherit' })
  // On Windows the console signals both processes, and `kill` would end the child without a clean shutdown.
  for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP']))
    process.on(signal, () => process.platform === 'win32' || child.kill(signal))
  child.on('exit', (code, signal) => process.exit(code ?? 128 + (signal ? constants.signals[signal] : 0)))
}
