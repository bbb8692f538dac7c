import { expect, it } from 'vitest'
import english from '../../messages/en/index.ts'
import { matchCommands } from './match-commands.ts'
import { type PaletteCommand as Command, commandsIn } from './palette-commands.ts'

const commands = commandsIn((id) => english[id], english, false)

const match = (typed: string) => {
  const idsOf = (some: readonly Command[]) => some.map(({ id }) => id)
  const { named, others } = matchCommands(commands, typed)
  return { named: idsOf(named), others: idsOf(others) }
}

it('returns commands whose name starts with the query separately from those that match only by keyword', () => {
  expect(match('sett')).toEqual({ named: ['settings'], others: [] })
  expect(match('dark').named).toEqual(['dark'])
  expect(match('colour')).toEqual({ named: [], others: ['light', 'dark', 'system'] })
  expect(match('deutsch')).toEqual({ named: [], others: ['language'] })
  expect(match('qqq')).toEqual({ named: [], others: [] })
  expect(match('').others).toContain('import')
})

it.each([
  ['Fediverse', 'node-fediverse'],
  ['server', 'node-server'],
  ['peer', 'node-peer'],
])('finds the part of the node that is named “%s”', (typed, id) => {
  expect(match(typed).named).toContain(id)
})

it('puts the dark theme first for “dark mode”', () => {
  expect(match('dark mode').named).toEqual(['dark'])
})

it.each([
  ['text size', 'settings-appearance'],
  ['serif', 'settings-appearance'],
  ['relay calls', 'settings-calls'],
  ['spelling', 'settings-computer'],
])('finds the section of Settings for “%s”', (typed, id) => {
  expect(Object.values(match(typed)).flat()).toContain(id)
})

it.each([
  ['node', 'vivim-node'],
  ['cafe', 'Café'],
  ['旅行', '京都旅行'],
])('finds “%s” in the name “%s”', (typed, name) => {
  expect(matchCommands([{ id: 'one', name, group: 'project', act: () => {} }], typed).named).toHaveLength(1)
})
