/** `npm run demo`, and the social commands against its nodes. */

import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { withoutProxy } from '../../kit/network/without-proxy.ts'

it('“npm run demo” starts two connected nodes that the CLI can use, and deletes their data on Ctrl-C', {
  timeout: 180_000,
}, async () => {
  using demo = spawn(process.execPath, ['resources/demo/demo.ts'], { stdio: ['ignore', 'pipe', 'inherit'], env: withoutProxy() })
  const exited = once(demo, 'exit')
  let output = ''
  for await (const piece of demo.stdout.iterator({ destroyOnReturn: false })) {
    output += piece
    if (output.includes('Ctrl-C')) break
  }
  const links = output.match(/http:\/\/127\.0\.0\.1:\S+/g) ?? []
  expect(await Promise.all(links.map(async (link) => (await fetch(link)).status)), output).toEqual([200, 200])

  expect(output).toMatch(/\[1\/6\] Starting.*\[6\/6\].*Three things to try/s)

  const data = /--data "(.+)"/.exec(output)?.[1] ?? ''
  const vivim = async (...args: string[]): Promise<string> =>
    (await promisify(execFile)(process.execPath, ['out/node/vivim.js', ...args, '--data', data])).stdout
  const { items } = JSON.parse(await vivim('feed', '--circle', 'Lisbon trip', '--json'))
  expect(items).toMatchObject([
    { text: expect.stringContaining('Alfama'), replies: 2, content: { attachments: [{ kind: 'image' }] } },
  ])
  await vivim('reply', items[0].id, 'Booked\u001b[2J')
  const thread = await vivim('feed', 'show', items[0].id)
  expect(thread).toMatch(/Alice.*circle Lisbon trip.*before sunset.*Booked/s)
  expect(thread).not.toContain('\u001b')
  expect(await vivim('people')).toMatch(/Alice \(@alice@.*following, follows you/)

  expect(await vivim('status')).toMatch(/Friends +VIVIM runs on this computer only.*Peer +this computer only.*Accounts +1 on/s)
  expect(JSON.parse(await vivim('peers', '--json')).items).toHaveLength(3)
  const library = JSON.parse(await vivim('list', '--json')).items
  expect(library.filter(({ updated, created }) => !(updated ?? created))).toEqual([])

  demo.kill('SIGINT')
  expect([(await exited)[0], existsSync(data)]).toEqual([0, false])
})

it('“npm run demo -- --help” describes the demo without starting it', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, ['resources/demo/demo.ts', '--help'])
  expect(stdout).toMatch(/^Usage: npm run demo/)
})
