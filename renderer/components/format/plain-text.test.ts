import { expect, it } from 'vitest'
import { plainText } from './plain-text.ts'

it.each([
  ['## The **area** is $a + b$', 'The area is a + b'],
  ['So $\\frac{a}{b}$ and \\( x \\)', 'So [formula] and x'],
  ['$$\n\\int_0^1 x\\,dx\n$$', '[formula]'],
  ['Then \\[ \\sum_i x_i \\] follows', 'Then [formula] follows'],
  [`Cut off: $$${'\\alpha '.repeat(100)}$$`, 'Cut off: [formula]'],
  ['- Book *early*\n- Go', '• Book early\n• Go'],
  ['It costs $5 or $6', 'It costs $5 or $6'],
])('converts the Markdown %j to plain text', (markdown, expected) => expect(plainText(markdown, '[formula]')).toBe(expected))
