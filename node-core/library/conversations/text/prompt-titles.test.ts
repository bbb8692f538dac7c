import { expect, it } from 'vitest'
import type { Message } from '../../../contract/content.ts'
import { isPlaceholderTitle } from '../../../contract/library/title.ts'
import { isFromPrompt, titleFromPrompts } from './prompt-titles.ts'

const TASK = 'Add a night ferry to the timetable'
const said = (role: Message['role'], text: string): Pick<Message, 'role' | 'parts'> => ({ role, parts: [{ type: 'text', text }] })
const answered = (...prompts: string[]) => prompts.flatMap((text) => [said('user', text), said('assistant', 'Done.')])

it.each([
  '수정해줘',
  '修正して',
  'mach weiter',
  'исправь это',
  'Application specification:',
  'https://example.org/a/12',
  '/compact',
])('prefers a later prompt or line to %s', (first) => {
  expect(titleFromPrompts(answered(first, TASK))).toBe(TASK)
  expect(titleFromPrompts(answered(`${first}\n${TASK}`))).toBe(TASK)
})

it.each(['Fix the cart', '添加夜间渡轮班次', 'Explain why this fare is wrong:', '/release-notes', '/fix-issue 12'])(
  'takes %s for a title',
  (first) => {
    const messages = answered(first, TASK)
    expect([titleFromPrompts(messages), isFromPrompt(first, messages)]).toEqual([first, true])
  },
)

it('keeps a slight prompt if there is no other', () => expect(titleFromPrompts(answered('hi', 'Tide table'))).toBe('Tide table'))

it('tells an exporter’s fixed heading from a title', () => {
  const titles = ['🤖 Copilot CLI Session', 'Codex conversation', 'Chat export', 'Yoga session', 'Claude session limits']
  expect(titles.filter(isPlaceholderTitle)).toEqual(titles.slice(0, 3))
})
