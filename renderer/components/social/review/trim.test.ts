import { expect, it } from 'vitest'
import type { MessageId, UnitId } from '../../../../node-core/contract/ids.ts'
import type { PostUnit } from '../../../../node-core/contract/social/post.ts'
import { trimmed } from './trim.ts'

const idOf = (message: number) => `c-${message}` as MessageId
/** Each turn has a prompt, and a step that the preview does not show. */
const previewOf = (turns: number) => ({
  content: { units: Array<PostUnit>(turns).fill({ role: 'user', kind: 'prose', text: 'Why?', first: true }), attachments: [] },
  unitIds: Array.from({ length: turns }, (_, turn) => `${idOf(2 * turn)}-0` as UnitId),
  messageIds: Array.from({ length: 2 * turns }, (_, message) => idOf(message)),
})

it.each([
  ['only', [0, 1, 4, 5]],
  ['from', [0, 1]],
  ['until', [4, 5]],
  ['out', [2, 3]],
] as const)('leaves out whole turns with their unshown steps for “%s”', (trim, messages) => {
  expect(trimmed({}, previewOf(3), 1, trim)).toEqual({ omit: messages.map(idOf) })
})

it('names the kept messages when there are too many to leave out', () => {
  const omit = ['c-2-1' as UnitId]
  expect(trimmed({ omit }, previewOf(1500), 1, 'only')).toEqual({ items: [idOf(2), idOf(3)], omit })
})

it('leaves out only its own passage of a message that is in two parts', () => {
  const units = ['heading', 'prose', 'heading', 'prose'].map((kind) => ({ role: 'assistant', kind, text: 'Yes' }) as PostUnit)
  const unitIds = [null, 'c-0-0', null, 'c-0-3'] as (UnitId | null)[]
  const preview = { content: { units, attachments: [] }, unitIds, messageIds: [idOf(0)] }
  expect([0, 1].map((turn) => trimmed({}, preview, turn, 'out'))).toEqual([{ omit: ['c-0-0'] }, { omit: ['c-0-3'] }])
})
