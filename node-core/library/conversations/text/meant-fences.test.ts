import { expect, it } from 'vitest'
import { withoutOuterFences } from '../../../text/markdown-fences.ts'
import { blocksOf } from './markdown.ts'
import { unitsOf } from './units.ts'

const shown = (text: string): string[] =>
  unitsOf({ parts: [{ type: 'text', text }] }).map((unit) => `${unit.kind}: ${(unit.code ?? withoutOuterFences(unit)).trim()}`)

it.each([
  [
    '```markdown\n# Shed\n```sh\nls\n```\nLock it.\n```\n\nThat is **all**.',
    ['prose: # Shed\n```sh\nls\n```', 'prose: Lock it.', 'prose: That is **all**.'],
  ],
  ['```md\nRun:\n```\nls\n```\nLock it.\n```\n\nDone.', ['prose: Run:', 'code: ls', 'prose: Lock it.', 'prose: Done.']],
  ['```sh\nls\n```\n```\n\nThen:\n```sh\npwd\n```', ['code: ls', 'prose: Then:\n```sh\npwd\n```']],
  ['```md\n# Shed\n```\n\nThen:\n\n```\nls\n```', ['code: # Shed', 'prose: Then:', 'code: ls']],
])('shows prose as prose and code as code in %j, within the same ranges', (text, units) => {
  expect(shown(text)).toEqual(units)
  expect(unitsOf({ parts: [{ type: 'text', text }] }).map(({ end }) => end)).toEqual(blocksOf(text).map(({ end }) => end))
})
