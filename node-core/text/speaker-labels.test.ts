import fc from 'fast-check'
import { expect, it } from 'vitest'
import { testSeed } from '../../tests/kit/soak.ts'
import { labelsToConfirm } from './speaker-labels.ts'

it('finds two unknown labels that take turns, on their own lines or before the text', () => {
  const words = fc.array(fc.constantFrom('Why is that?', 'Note: it rains.', '', '- a list'), { maxLength: 1 })
  fc.assert(
    fc.property(fc.array(words, { minLength: 6, maxLength: 12 }), fc.constantFrom(': ', ':\n', '\n', '：'), (turns, gap) => {
      const text = turns.map((more, at) => `${at % 2 ? 'Robo' : 'Ada'}${gap}${at} words\n${at < 2 ? more.join('\n') : ''}`)
      expect(labelsToConfirm(text.join('\n'))).toEqual(['Ada', 'Robo'])
    }),
    { seed: testSeed },
  )
})

it.each([
  ['known labels', 'You said:\n1\nChatGPT said:\n2\nYou said:\n3\nChatGPT said:\n4'],
  ['common labels', 'User: 1\nAssistant: 2\nUser: 3\nAssistant: 4'],
  ['labels that do not take turns', 'Ada: 1\nAda: 2\nRobo: 3\nRobo: 4'],
  ['one exchange', 'Ada: 1\nRobo: 2'],
])('asks nothing about %s', (_, text) => expect(labelsToConfirm(text)).toBeUndefined())
