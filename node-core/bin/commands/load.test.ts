import { expect, it } from 'vitest'
import { commands } from './index.ts'
import { loadCommands } from './load.ts'

it('loads every command and subcommand for the first word of its name', async () => {
  for (const command of commands) expect(await loadCommands(command.name.split(' ')), command.name).toContain(command)
})

it('loads no other command for a search', async () => {
  expect(await loadCommands(['search', 'serve'])).toMatchObject([{ name: 'search' }])
})
