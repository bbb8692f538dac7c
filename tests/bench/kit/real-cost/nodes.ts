/** Built nodes that hold real conversations. Their folders are kept for the next run. Linux only. */
import { hash } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { NodeClient } from '../../../../node-core/bin/client/client.ts'
import { socketClient } from '../../../../node-core/bin/client/socket.ts'
import { localAddress } from '../../../../node-core/http/listeners/local.ts'
import { freePort } from '../../../../resources/cluster/service.ts'
import { benchFolder } from '../exports.ts'
import { say } from '../figures.ts'
import { cpuOf } from '../following.ts'
import { program, type Served, serve } from '../served.ts'

export interface Given {
  /** Folders of agents' sessions and of chats' exports. */
  sessions: string
  chats: string
  rounds: number
  /** The program of 0.6.0, with its UI. */
  release(): Promise<string>
}
/** It meets its target if `ours / against` is at most `target`. */
export interface Row {
  work: string
  unit: string
  ours: number
  against: number
  target: number
}
export type Measure = (given: Given) => Promise<Row[]>
export type RealNode = Served & Pick<NodeClient, 'call'> & AsyncDisposable

/** A folder that `seed` has filled, now or in an earlier run with the same `inputs`. */
export async function kept(name: string, inputs: readonly string[], seed: (folder: string) => Promise<void>): Promise<string> {
  const folder = join(benchFolder, `real-${name}-${hash('sha1', inputs.join('\0')).slice(0, 8)}`)
  if (existsSync(join(folder, 'seeded'))) return folder
  say(`Filling ${folder} …`)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  await seed(folder)
  writeFileSync(join(folder, 'seeded'), '')
  return folder
}

/** A folder keeps its port, because that is part of its user's address. */
export async function start(folder: string, built = program): Promise<RealNode> {
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  const file = join(folder, 'port')
  if (!existsSync(file)) writeFileSync(file, String(await freePort()))
  const port = readFileSync(file, 'utf8')
  const node = await serve(
    folder,
    [],
    ['--port', port, '--public-url', `http://127.0.0.1:${port}`, '--allow-loopback-peers'],
    built,
  )
  const shortDirectory = process.env.XDG_RUNTIME_DIR ?? tmpdir()
  const socket = localAddress({ dataDirectory: join(folder, 'data'), shortDirectory, platform: process.platform })
  return { ...node, call: socketClient(socket, undefined).call, [Symbol.asyncDispose]: node.stop }
}

/** The CPU time of the node and its child processes during `work`. The kernel counts it in steps of 10 ms. */
export async function cpuMs({ pid }: Pick<Served, 'pid'>, work: () => Promise<unknown>): Promise<number> {
  const before = cpuOf(pid)
  await work()
  return (cpuOf(pid) - before) * 1000
}
