import { expect, it } from 'vitest'
import { commands } from '../../app/commands/commands.ts'
import english from '../../messages/en/index.ts'
import { matchCommands } from './match-commands.ts'
import type { PaletteCommand as Command } from './palette-commands.ts'

const match = (typed: string) => {
  const idsOf = (some: readonly Command[]) => some.map(({ id }) => id)
  const { named, others } = matchCommands(commands, typed, (id) => english[id])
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
