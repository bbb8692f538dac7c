/** The installed opencode, of version 1 or 2, against a mock model. */
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { newMachine } from '../kit/nodes/machine.ts'
import { ask, configureMockModel, requiresPrograms, runAgent } from '../kit/services/agent-programs.ts'

it('continues a conversation with its earlier messages and the brief', { timeout: 600_000 }, async (context) => {
  await requiresPrograms(context, 'opencode')
  await using machine = await newMachine()
  await configureMockModel(machine.folder)
  const place = { machine }
  await ask(place, 'opencode', 'Walnuts ripen in October.', 'When do walnuts ripen?')
  await machine.done(['import', join(machine.folder, 'home/.local/share/opencode/opencode.db')])
  await machine.done(['setup', 'opencode', '--yes'])
  await machine.serve()
  const [{ id }] = (await machine.done(['list', '--json'])).json().items

  const session = (await machine.done(['continue', id, '--in', 'opencode', '--json'])).json()
  const [, command = ''] = /opencode ((?:session )?import) /.exec(session.command) ?? []
  await runAgent(place, 'opencode', '', ...command.split(' '), session.path)
  const { messages } = (await ask(place, 'opencode', 'In September.', '--session', session.id, 'And hazelnuts?')).at(-1)

  const rolesOf = (text: string) => messages.filter((one) => JSON.stringify(one).includes(text)).map(({ role }) => role)
  expect(rolesOf('vivim-recall')).toEqual(['system'])
  // The brief also quotes the earlier session.
  expect(rolesOf('Walnuts ripen in October.')).toContain('assistant')
  expect(rolesOf('And hazelnuts?')).toEqual(['user'])
})
