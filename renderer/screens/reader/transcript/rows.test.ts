import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { MessageId, UnitId } from '../../../../node-core/contract/ids.ts'
import type { Unit } from '../../../queries/library/units.ts'
import { type Row, rowsOf } from './rows.ts'

interface SampleMessage {
  role?: Unit['role']
  units?: number
  folded?: boolean
  hidden?: boolean
  author?: string
  text?: string
}
const messageId = (number: number) => `m-${number}` as MessageId

/** The units of messages, one after the other. */
const talk = (...output: SampleMessage[]): Unit[] =>
  output.flatMap(({ role = 'assistant', units = 1, folded, hidden, author, text = 'Words' }, number) =>
    Array.from({ length: units }, (_, index) => ({
      id: `${messageId(number)}-${index}` as UnitId,
      message: messageId(number),
      role,
      kind: 'prose' as const,
      text,
      part: 0,
      ...(index === 0
        ? { first: true, ...(folded ? { folded } : {}), ...(hidden ? { hidden } : {}), ...(author ? { author } : {}) }
        : {}),
    })),
  )
const rowsFor = (units: (Unit | undefined)[], opened: MessageId[] = [], showHidden = false) =>
  rowsOf({ total: units.length, at: (index) => units[index] }, { opened: new Set(opened), showHidden })
const kinds = (units: (Unit | undefined)[], ...rest: [MessageId[]?, boolean?]) => {
  const rows = rowsFor(units, ...rest)
  return units.map((_, index) => rows.at(index).kind)
}

it('collapses consecutive tool calls into one transcript row, but leaves a lone tool call and prose expanded', () => {
  const session = (...list: Unit['kind'][]) =>
    talk(...list.map((kind) => ({ folded: kind === 'tool-result' }))).map((unit, at) => ({ ...unit, kind: list[at] ?? 'prose' }))
  const units = session(
    'prose',
    'tool-call',
    'tool-result',
    'reasoning',
    'tool-call',
    'tool-result',
    'prose',
    'tool-call',
    'tool-result',
  )
  expect(kinds(units)).toEqual(['unit', 'fold', 'none', 'none', 'none', 'none', 'unit', 'unit', 'fold'])
  expect(rowsFor(units.slice(1)).at(5)).toMatchObject({ named: true })
  expect(kinds(units, [messageId(4)]).slice(0, 7)).toEqual(Array(7).fill('unit'))
})

describe('the end of an answer', () => {
  const ends = (units: (Unit | undefined)[]) =>
    units.flatMap((_, index) => {
      const row = rowsFor(units).at(index)
      return row.kind === 'unit' && row.ends === 'answer' ? index : []
    })

  it('is its last unit before the next prompt', () => {
    expect(ends(talk({ role: 'user' }, { units: 3 }, { role: 'user' }, {}))).toEqual([3, 5])
  })

  it('is an agent’s last words, whatever steps surround them', () => {
    const step = { role: 'user', folded: true } as const
    expect(ends(talk({ role: 'user' }, {}, step, {}, step, { hidden: true }, { role: 'user' }))).toEqual([3])
  })

  it('is unknown until what follows has loaded', () => {
    expect(ends([...talk({ role: 'user' }, {}), undefined])).toEqual([])
  })
})

describe('the row layout of a conversation transcript', () => {
  const units = talk(
    { role: 'user', units: 2 },
    { folded: true, units: 2, author: 'python' },
    { hidden: true },
    { folded: true },
    {},
  )

  it('groups consecutive collapsed messages into one row, even when a hidden message lies between them', () => {
    expect(kinds(units)).toEqual(['unit', 'unit', 'fold', 'none', 'none', 'none', 'unit'])
    const row = rowsFor(units).at(2)
    expect(row.kind === 'fold' && row.fold).toMatchObject({
      messages: ['m-1', 'm-3'],
      system: false,
      open: false,
    })
  })
  it('nests a #### heading only one level below a preceding ## heading of the same message', () => {
    const headings = ['## a', 'words', '#### b', 'c\n---', '### d', '###### e', '# f', '## g']
    const output: Unit[] = headings.map((text, index) => ({
      id: `m-1-${index}` as UnitId,
      message: messageId(1),
      role: 'assistant',
      kind: text === 'words' ? 'prose' : 'heading',
      text,
      part: 0,
      ...(index === 0 ? { first: true } : {}),
    }))
    const rows = rowsFor([...talk({ role: 'user' }), ...output])
    const under = headings.map((_, index) => {
      const row = rows.at(index + 1)
      return row.kind === 'unit' && row.under
    })
    expect(under).toEqual([0, 0, 1, 0, 1, 2, 0, 1])
  })
  it('shows all messages of a collapsed group once one of them is expanded', () => {
    expect(kinds(units, [messageId(3)])).toEqual(['unit', 'unit', 'unit', 'unit', 'none', 'unit', 'unit'])
    const rows = rowsFor(units, [messageId(3)])
    const lines = units.map((_, index) => rows.at(index)).map((row) => row.kind === 'unit' && row.fold !== undefined)
    expect(lines).toEqual([false, false, true, false, false, false, false])
  })
  it('shows hidden messages when the option to show them is on', () => {
    expect(kinds(units, [], true)).toEqual(['unit', 'unit', 'fold', 'none', 'unit', 'fold', 'unit'])
  })
  it('shows a placeholder row for content that is not loaded yet', () => {
    expect(kinds([units[0], undefined, ...units.slice(2)])).toEqual(['unit', 'missing', 'fold', 'none', 'none', 'none', 'unit'])
  })
  it('shows the speaker’s name only once for consecutive messages from the same speaker', () => {
    const rows = rowsFor(talk({ role: 'user' }, { units: 2 }, {}, { role: 'user' }))
    const reported = [0, 1, 2, 3, 4].map((index) => rows.at(index)).map((row) => row.kind === 'unit' && [row.named, row.last])
    expect(reported).toEqual([
      [true, true],
      [true, false],
      [false, true],
      [false, true],
      [true, true],
    ])
  })
  it('gives a row the Markdown link definitions from the rest of its message, but none from other messages', () => {
    const [first, second] = talk({ text: 'See [the notes][1]' }, { text: '[1]: https://example.org' })
    if (!first || !second) throw new Error('There are two.')
    const other = { ...second, id: `${first.message}-1` as UnitId, message: first.message, first: false }
    const around = (units: Unit[]) => {
      const row = rowsFor(units).at(0)
      return row.kind === 'unit' ? row.around : undefined
    }
    expect(around([first, other])).toEqual([other])
    expect(around([first, second])).toBeUndefined()
  })

  it('returns the same row for each index, in whatever order the indexes are requested', async () => {
    const output = fc.record({
      role: fc.constantFrom('user' as const, 'assistant' as const, 'tool' as const),
      units: fc.integer({ min: 1, max: 3 }),
      folded: fc.boolean(),
      hidden: fc.boolean(),
    })
    await fc.assert(
      fc.property(
        fc.array(output, { maxLength: 12 }),
        fc.boolean(),
        fc.iterator(fc.nat(), { minLength: Infinity }),
        (messages, showHidden, order) => {
          const units = talk(...messages)
          const forwards = rowsFor(units, [], showHidden)
          const there = units.map((_, index) => forwards.at(index))
          const mixed = rowsFor(units, [], showHidden)
          for (let n = 0; n < units.length; n++) mixed.at((order.next().value ?? 0) % units.length)
          expect(units.map((_, index) => mixed.at(index))).toEqual(there)
          const shown = new Set(
            there.flatMap((row: Row) =>
              row.kind === 'unit' ? [row.unit.message] : row.kind === 'fold' ? row.fold.messages : [],
            ),
          )
          const wanted = messages.flatMap(({ hidden }, number) => (hidden && !showHidden ? [] : [messageId(number)]))
          expect([...shown].sort()).toEqual([...wanted].sort())
        },
      ),
    )
  })
})

it('shows a tool’s result inside its call, unless the result needs a row of its own', () => {
  const list = ['prose', 'tool-call', 'tool-result', 'prose', 'tool-call', 'tool-result', 'tool-call', 'tool-result'] as const
  const units = talk(...list.map((kind) => ({ folded: kind === 'tool-result' }))).map((unit, at) => ({
    ...unit,
    kind: list[at] ?? 'prose',
  }))
  const source = { total: units.length, at: (index: number) => units[index] }
  const rows = rowsOf(source, { opened: new Set([messageId(4)]), showHidden: false, needsRow: (unit) => unit === units[7] })
  expect(units.map((_, at) => rows.at(at).kind)).toEqual(['unit', 'unit', 'none', 'unit', 'unit', 'none', 'unit', 'unit'])
  expect([1, 4, 6].map((at) => rows.at(at))).toMatchObject([{ result: units[2] }, { result: units[5] }, { result: undefined }])
})

it.each<Unit['kind']>(['prose', 'reasoning'])('names a prompt that interrupts tool calls which follow %s', (opening) => {
  const list: Unit['kind'][] = ['prose', opening, 'tool-call', 'tool-call', 'prose']
  const units = talk({ role: 'user' }, { units: 3 }, { role: 'user' }).map((unit, at) => ({ ...unit, kind: list[at] ?? 'prose' }))
  expect(rowsFor(units).at(4)).toMatchObject({ named: true })
})

it.each([
  ['in its own message', { role: 'tool', folded: true } as const],
  ['in the answer', {}],
])('leaves out a tool’s receipt for a document %s, unless it is an error', (_, receipt) => {
  const list = ['artifact', 'tool-result', 'artifact', 'tool-result', 'prose'] as const
  const units = talk({}, receipt, {}, receipt, {}).map((unit, at) => ({ ...unit, kind: list[at] ?? 'prose', error: at === 3 }))
  const source = { total: units.length, at: (index: number) => units[index] }
  const rows = rowsOf(source, { opened: new Set(), showHidden: false, needsRow: () => false })
  expect(units.map((_, at) => rows.at(at).kind !== 'none')).toEqual([true, false, true, true, true])
})
