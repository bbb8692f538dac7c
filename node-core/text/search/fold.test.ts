import { expect, it } from 'vitest'
import { matchesTyped } from './fold.ts'

it.each([
  ['José', 'jose'],
  ['Zoë Müller', ' muller '],
  ['Søren Straße', 'soren strasse'],
  ['علی کریمی', 'علي كريمي'],
  ['Trip ٢٠٢٦', '2026'],
  ['O’Brien', "o'b"],
  ['ガイド', 'ｶﾞｲﾄﾞ'],
  ['한국', '한국'.normalize('NFD')],
  ['ΟΔΟΣ', 'οδός'],
])('shows “%s” in a list that is filtered by “%s”', (text, typed) => {
  expect(matchesTyped(text, typed)).toBe(true)
})

it.each([
  ['C#', 'c++'],
  ['कम', 'कुम'],
])('leaves “%s” out of a list that is filtered by “%s”', (text, typed) => {
  expect(matchesTyped(text, typed)).toBe(false)
})
