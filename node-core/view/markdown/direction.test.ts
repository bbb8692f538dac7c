import { fromMarkdown } from 'mdast-util-from-markdown'
import { expect, it } from 'vitest'
import { directionOf } from './direction.ts'

it('takes the text direction from the first letter, ignoring Markdown syntax and digits', () => {
  const texts = ['- 1. اقرأ the manual', '- read الفصل', '**שלום** world', '1) 日本語', '- 12 …', '']
  expect(texts.map((text) => directionOf(fromMarkdown(text)))).toEqual(['rtl', 'ltr', 'rtl', 'ltr', undefined, undefined])
})

it('runs from right to left if most words do, although the first is Latin', () => {
  const texts = ['Python لغة سهلة للمبتدئين', '`npm install` ثم', 'React היא ספרייה', 'The word سلام means peace']
  expect(texts.map((text) => directionOf(fromMarkdown(text)))).toEqual(['rtl', 'rtl', 'rtl', 'ltr'])
})
