import { describe, expect, it } from 'vitest'
import type { Note } from '../../../queries/library/notes.ts'
import type { Unit } from '../../../queries/library/units.ts'
import { isEditable, unitForDisplay, unitForExport, versionOf } from './edits.ts'

const unit = (text: string, kind: Unit['kind'] = 'prose') =>
  ({ id: 'u', message: 'm', role: 'user', kind, text, part: 0 }) as Unit
const edit = (original: string, text: string, updated = 1) => ({ id: `${updated}`, text, updated, edits: { original } }) as Note

describe('the user’s edit of a message’s text', () => {
  it('is merged into the message’s new text when the message changes, unless a separate edit of the new text exists', () => {
    expect(versionOf(unit('now'), [edit('before', 'x', 9), edit('now', 'mine')])?.text).toBe('mine')
    expect(versionOf(unit('one two, three'), [edit('one two', 'one 2')])?.text).toBe('one 2, three')
    expect(versionOf(unit('now'), [edit('now', 'now')])).toBeUndefined()
    expect(versionOf(unit('now'), [])).toBeUndefined()
  })

  it('is exported with the same trailing blank lines as the original text', () => {
    expect(unitForExport(unit('one\n\n'), [edit('one\n\n', 'two')]).text).toBe('two\n\n')
    const plain = unit('one\n\n')
    expect(unitForExport(plain, [])).toBe(plain)
  })

  it('keeps each citation at its own copy of a repeated marker', () => {
    const citations = [3, 10].map((start) => ({ number: 1, start, end: start + 3 }))
    const cited = { ...unit('One【1】 two【1】'), citations }
    expect(unitForDisplay(cited, [edit(cited.text, 'First【1】 second【1】')]).citations?.map(({ start }) => start)).toEqual([
      5, 15,
    ])
  })

  it('is allowed for prose, code and reasoning, but not for tool calls or attachments', () => {
    expect(isEditable(unit('a'))).toBe(true)
    expect(isEditable(unit(''))).toBe(false)
    for (const kind of ['code', 'reasoning'] as const) expect(isEditable(unit('a', kind))).toBe(true)
    for (const kind of ['tool-call', 'attachment'] as const) expect(isEditable(unit('a', kind))).toBe(false)
  })
})
