import { expect, it } from 'vitest'
import { groups } from './groups.ts'
import { sectionIds } from './sections.ts'

it('puts every settings page in exactly one group', () => {
  expect(groups.flatMap(({ pages }) => pages).toSorted()).toEqual(sectionIds.toSorted())
})
