import { expect, it } from 'vitest'
import { isErasing, type SourceRule } from './source-rule.ts'

it('counts only a rule with `withoutText` as erasing', () => {
  const conversations = () => []
  const rules: SourceRule<string>[] = ['none', { conversations }, { conversations, withoutText: () => '' }]
  expect(rules.map(isErasing)).toEqual([false, false, true])
})
