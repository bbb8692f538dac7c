/** The real opencode, in versions 1 and 2, against a mock model. */
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { newMachine } from '../kit/nodes/machine.ts'
import { requires, requiresPrograms } from '../kit/requires.ts'
import { ask, configureMockModel, runAgent } from '../kit/services/agent-programs.ts'

it.for([
  { executable: 'opencode', command: 'import' },
  { executable: 'opencode2', command: 'session import' },
])(
  'continues a conversation in $executable with its earlier messages and the brief',
  { timeout: 600_000 },
  async ({ executable, command }, context) => {
    await requires(context, 'network')
    requiresPrograms(context, executable)
    await using machine = await newMachine()
    await configureMockModel(machine.folder)
    const place = { machine, executable }
    await ask(place, 'opencode', 'Walnuts ripen in October.', 'When do walnuts ripen?')
    await machine.done(['import', join(machine.folder, 'home/.local/share/opencode/opencode.db')])
    await machine.done(['setup', 'opencode', '--yes'])
    await machine.serve()
    const [{ id }] = (await machine.done(['list', '--json'])).json().items

    const session = (await machine.done(['continue', id, '--in', 'opencode', '--json'])).json()
    expect(session.command).toContain(`opencode ${command} `)
    await runAgent(place, 'opencode', '', ...command.split(' '), session.path)
    const { messages } = (await ask(place, 'opencode', 'In September.', '--session', session.id, 'And hazelnuts?')).at(-1)

    const rolesOf = (text: string) => messages.filter((one) => JSON.stringify(one).includes(text)).map(({ role }) => role)
    expect(rolesOf('vivim-recall')).toEqual(['system'])
    // The brief also quotes the earlier session.
    expect(rolesOf('Walnuts ripen in October.').filter((role) => role !== 'system')).toEqual(['assistant'])
    expect(rolesOf('And hazelnuts?')).toEqual(['user'])
  },
)
