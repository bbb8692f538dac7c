/** The everyday commands leave their work to a running node. */
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { isLocked } from '../../node-core/adapters/storage-sqlite/lock.ts'
import { localAddress } from '../../node-core/http/listeners/local.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { requires } from '../kit/requires.ts'

/** Appends the address of every module that the process loads to a file. */
const recorder = (file: string): string => `
  import { appendFileSync } from 'node:fs'
  import { registerHooks } from 'node:module'
  registerHooks({ load(url, context, next) {
    if (url.startsWith('file:')) appendFileSync(${JSON.stringify(file)}, url + '\\n')
    return next(url, context)
  } })`

it('loads no more modules for an everyday command than for “vivim list”', async () => {
  await using machine = await newMachine()
  await using _ = await machine.serve()
  await machine.done(['profile', 'set', '--handle', 'ada'])
  const { id } = (await machine.done(['share', '--comment', 'Sow fennel', '--public', '--yes', '--json'])).json()
  const loaded = join(machine.folder, 'loaded')
  machine.environment['NODE_OPTIONS'] = `--import=data:text/javascript,${encodeURIComponent(recorder(loaded))}`
  async function run(...args: string[]) {
    writeFileSync(loaded, '')
    const { stdout } = await machine.done(args)
    return { stdout, modules: readFileSync(loaded, 'utf8').split('\n').sort() }
  }
  const { modules } = await run('list')
  expect(modules.join()).toContain('vivim.js')
  for (const [args, printed] of [
    [['reply', id, 'In May'], 'In May'],
    [['status'], 'running for'],
    [['status', '--json'], '"running":true'],
    [['feed'], 'Sow fennel'],
    [['feed', 'show', id], 'In May'],
    [['share', 'list'], id],
    [['notifications'], 'No notifications.'],
    [['message', 'chats'], 'No chats yet.'],
    [['circle', 'list'], 'No circles yet.'],
  ])
    expect(await run(...args), args.join(' ')).toEqual({ modules, stdout: expect.stringContaining(printed) })
})

it('keeps the store locked after the node has reported its own status', async () => {
  await using machine = await newMachine()
  await using _ = await machine.serve()
  await machine.done(['status'])
  expect(isLocked(machine.data)).toBe(true)
})

it('does not repeat a reply whose answer was lost', async (context) => {
  await requires(context, 'posix')
  await using machine = await newMachine()
  await (await machine.serve()).stop()
  const shortDirectory = machine.environment['XDG_RUNTIME_DIR']
  let connections = 0
  await using server = createServer((socket) => {
    connections++
    socket.once('data', () => socket.destroy())
  })
  await new Promise<void>((resolve) =>
    server.listen(localAddress({ dataDirectory: machine.data, shortDirectory, platform: process.platform }), resolve),
  )
  const { code, stderr } = await machine.vivim(['reply', 'ID', 'In May'])
  expect([code, connections, stderr]).toEqual([1, 1, expect.stringContaining('The connection to the node was lost.')])
})
