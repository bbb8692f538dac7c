/** What the commands say about damaged data, starting from a store that the last release wrote. */
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { put, sessionText } from '../kit/nodes/projects.ts'
import { releasedMachine } from '../kit/nodes/released-node.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { requires } from '../kit/requires.ts'
import { chunkOfType, flipValue, leavesOf, zeroPage } from '../kit/store/damage.ts'

it('opens, names and repairs a store that the rebuild of 0.6.0 has locked', async (context) => {
  requires(context, 'release')
  await using old = await releasedMachine({}, '75e879c4')
  await using machine = await warmMachine()
  const { data } = old
  const at = (name: string): string => join(machine.folder, name)
  const vivim = (...words: string[]) => machine.vivim(words, { data })
  const phrase = ['--phrase-file', at('phrase')]
  for (const title of ['heron', 'otter']) put(at(`sessions/${title}.jsonl`), sessionText('/code/app', title))
  {
    await using _node = await old.serve()
    put(at('phrase'), (await socketClient(socketOf(old), undefined).call('account.phrase', {})).phrase)
    await old.done(['import', at('sessions')])
    await old.done(['backup', at('good')])
  }
  rmSync(at('sessions'), { recursive: true })
  flipValue(data, chunkOfType('library.conversations-imported'))
  await old.done(['backup', at('old')])
  expect((await old.vivim(['doctor', '--rebuild'])).code).toBe(1)
  expect((await old.vivim(['list'])).code).toBe(1)
  zeroPage(data, leavesOf(data, 'import_started')[0] ?? 0)

  expect((await vivim('list', '--json')).json().items).toHaveLength(1)
  expect(await vivim('doctor', '--verify')).toMatchObject({ code: 1, stdout: expect.stringContaining('doctor --repair') })
  expect(await vivim('doctor')).toMatchObject({ code: 1, stdout: expect.stringContaining('The store is damaged') })
  for (const copy of ['export', 'backup', 'search'])
    expect(await vivim(copy, at(copy))).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/left it out:\s+Imported messages/),
    })
  for (const name of ['old', 'backup'])
    expect(await vivim('backup', '--verify', at(name), ...phrase)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('lacks 1 part'),
    })
  expect((await vivim('backup', '--verify', at('good'), ...phrase)).code).toBe(0)

  expect(await vivim('doctor', '--repair')).toMatchObject({ code: 1, stderr: expect.stringContaining('Still damaged') })
  expect((await vivim('doctor', '--accept-loss')).stderr).toContain('--yes')
  expect((await vivim('doctor', '--repair', '--from', at('good'), ...phrase, '--json')).json()).toMatchObject({
    repaired: 1,
    total: 0,
  })
  expect((await vivim('list', '--json')).json().items).toHaveLength(2)
  expect((await vivim('doctor', '--verify')).code).toBe(0)

  // The node reads this event while it starts.
  flipValue(data, chunkOfType('device.granted'))
  expect((await vivim('list', '--json')).json().items).toHaveLength(2)
}, 300_000)
