/** The commands have the app's defaults for deleted chats and for what a restore brings back. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testFolder } from '../kit/cleanup.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { plantedChat } from '../kit/social/planted-chat.ts'

it('leaves a deleted chat out of “vivim import”, until --restore-deleted asks for it', async () => {
  await using machine = await warmMachine()
  await machine.serve()
  const file = join(testFolder(), 'conversations.json')
  writeFileSync(file, plantedChat('bongo').exported)
  const listed = async () => (await machine.done(['list', '--json'])).json().items.map(({ id }) => id)
  await machine.done(['import', file])
  const [id] = await listed()
  await machine.done(['delete', id, '--yes'])
  const { stdout, stderr } = await machine.done(['import', file])
  expect(stdout + stderr).toMatch(/1 deleted before and left out.*--restore-deleted/s)
  expect(await listed()).toEqual([])
  expect((await machine.vivim(['import', file, '--restore-deleted', '--keep-deleted'])).code).toBe(2)
  await machine.done(['import', file, '--restore-deleted'])
  expect(await listed()).toEqual([id])
})

it('closes the links of a backup after “vivim restore”, and says what the backup lacks', async () => {
  await using machine = await warmMachine({ bare: true })
  const fixture = (name: string) => join(import.meta.dirname, '../compat/0.9.0/restrictions', name)
  const { stderr } = await machine.done(['restore', fixture('backup.vivim'), '--phrase-file', fixture('phrase.txt')])
  expect(stderr).toMatch(/lacks the blocks that you made and the words that you hid after .*links and pages stay closed/s)
  const restored = async (...flags: string[]) => (await machine.done(['share', 'restored', '--json', ...flags])).json()
  const { closed, items } = await restored()
  expect([closed, items.filter(({ link }) => link).length]).toEqual([true, 1])
  expect((await machine.done(['share', 'list'])).stdout.match(/closed since a restore/g)).toHaveLength(1)
  await restored('--keep')
  expect(await restored()).toMatchObject({ closed: false, items: [] })
})
