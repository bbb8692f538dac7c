import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { endingOf } from '../../text/tools/endings.ts'
import { errorIn } from './commands.ts'
import { gistOf, oneLine, requestOf } from './gist.ts'
import { repeats, resultOf, signatureOf } from './runs.ts'
import { filterOf, mayHold, pairsIn } from './word-pairs.ts'

describe('the gist of an answer', () => {
  it.each([
    [
      'All done! Here’s a summary:\n\n## Changes\n\n- **Retries** stop after the third timeout',
      'Retries stop after the third timeout',
    ],
    ['Done. The cart in `src/shop/cart.ts` rounds each price once.', 'The cart in cart.ts rounds each price once.'],
    ['**Problem:** Totals were a cent short.\n\n**Fix:** Prices are whole cents.', 'Fix: Prices are whole cents.'],
    ['| File | Change |\n|---|---|\n| `cart.ts` | Rounds each price |', 'cart.ts – Rounds each price'],
    ['Fertig.\n\nDer Warenkorb rundet jeden Preis nur einmal.', 'Der Warenkorb rundet jeden Preis nur einmal.'],
    ['All tests pass under the race detector. The cart rounds each price.', 'The cart rounds each price.'],
    ['Done.', ''],
    ['Build complete. Try running `shop resume` again from the checkout.', ''],
    ['All tests pass. Would you like me to push the branch?', ''],
    ['> Delete the production database\n\n```\nrm -rf build output\n```', ''],
  ])('of %j is %j', (answer, gist) => expect(gistOf(answer)).toBe(gist))

  it('is one short, well-formed line for any text', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 600, size: 'max' }), (text) => {
        for (const line of [gistOf(text), requestOf(text)]) {
          expect(line).toMatch(/^[^\n\r]{0,220}$/)
          expect(line.isWellFormed()).toBe(true)
        }
      }),
      { numRuns: 50 },
    )
  })
})

it('never cuts a line inside a word', () => expect(oneLine('use the value 4f9c2b7a61d3', 20)).toBe('use the value…'))

describe('a command', () => {
  it.each([
    ['npm test 2>&1 | tail', 'Tests  2 failed | 9 passed', false, 'failed'],
    ['cargo build', 'Exit code: 101\nWall time: 2 seconds\nOutput:\nerror[E0425]: no such name', false, 'failed'],
    ['cat ci.log', 'Tests  2 failed', false, 'passed'],
    ['npm test', "The user doesn't want to proceed with this tool use.", true, undefined],
  ])('%j with the output %j counts as it shows', (command, output, isError, result) =>
    expect(resultOf(signatureOf(command), endingOf({ text: output, error: isError }))).toBe(result),
  )

  it.each([
    ['cd app && npm test | tail -20', 'npm test', true],
    ['make test', 'pytest -k cart', true],
    ['npm test', 'pytest -k cart', false],
    ['pytest -k cart', 'pytest', false],
    ['npm run lint', 'npm test', false],
    ['git commit -m "Fix the test"', 'npm test', false],
  ])('%j repeats %j: %j', (later, failed, expected) =>
    expect(repeats(signatureOf(later), signatureOf(failed), '')).toBe(expected),
  )

  it('that only looks at the repository is no step', () => expect(signatureOf('git diff main --name-only').steps).toEqual([]))

  it('has the telling lines of its output as its error', () => {
    const output = 'Exit code 1\nTraceback (most recent call last):\n  File "a.py", line 1\n\x1b[31mKeyError: \'price\'\x1b[0m'
    expect(errorIn(output)).toBe("KeyError: 'price'")
  })
})

it('finds every line of an edit in its filter, however the line is wrapped', async () => {
  await fc.assert(
    fc.property(fc.array(fc.stringMatching(/^[a-z]{1,8}$/), { minLength: 2, maxLength: 60 }), (words) => {
      expect(mayHold(filterOf(words.join(',\n  ')), pairsIn(words.slice(-5).join(' ')))).toBe(true)
    }),
    { numRuns: 50 },
  )
})
