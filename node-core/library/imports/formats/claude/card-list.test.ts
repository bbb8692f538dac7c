import { expect, it } from 'vitest'
import { cardList } from './card-list.ts'

it('says what a recipe’s numbers mean', () => {
  const ingredients = [{ id: '0001', name: 'oats', amount: 250, unit: 'g' }]
  const steps = [{ id: 's1', content: 'Chill the {0001}.', timer_seconds: 2700 }]
  expect(cardList({ base_servings: 6, title: 'Biscuits', ingredients, steps }).split('\n')).toEqual([
    '- Biscuits · Servings: 6',
    '  - Ingredients',
    '    - oats · 250 g',
    '  - Steps',
    '    - Chill the oats. · Timer: 45 min',
  ])
})

it('names a quiz’s right answer after its options, and leaves out its settings', () => {
  const options = [
    { id: 'a', text: 'May' },
    { id: 'b', text: 'June' },
  ]
  const questions = [{ id: 'q', prompt: 'When?', correct_option_id: 'b', options, explanation: 'Frost.' }]
  expect(cardList({ initial_mode: 'quiz', questions })).toBe(
    '- When?\n  - May\n  - June\n  - Correct option: June · Explanation: Frost.',
  )
})
