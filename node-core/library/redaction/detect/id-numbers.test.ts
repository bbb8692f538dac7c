import { expect, it } from 'vitest'
import { findNumbers } from './personal.ts'

it.each(['CPF: NUMBER', 'Pix (CPF): `NUMBER`', '**CPF:** "NUMBER"'])('finds the identity number in %s', (line) => {
  const number = '529982247-25'
  const text = line.replace('NUMBER', number)
  expect(findNumbers(text).map(({ start, end }) => text.slice(start, end))).toEqual([number])
})
