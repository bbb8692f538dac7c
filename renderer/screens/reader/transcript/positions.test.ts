import { describe, expect, it } from 'vitest'
import { scrollAnchor } from './positions.ts'

const head = 100
/** A list of rows of the heights that are given, below a head. */
const listOf = (heights: readonly number[]) => {
  const getItemOffset = (index: number) => heights.slice(0, index).reduce((sum, height) => sum + height, 0)
  const findItemIndex = (offset: number) =>
    Math.max(
      0,
      heights.findLastIndex((_, index) => getItemOffset(index) <= offset - head),
    )
  return { getItemOffset, findItemIndex }
}
const place = (heights: readonly number[], scrollTop: number) =>
  scrollAnchor(listOf(heights), { scrollTop, clientHeight: 500 }, head, heights.length)

describe('the reading position in a scrolled conversation', () => {
  it('is the first content block that starts on the screen', () => {
    expect(place([80, 80, 80, 80], 270)).toEqual({ index: 3, above: -70 })
    expect(place([80, 80, 80, 80], 260)).toEqual({ index: 2, above: 0 })
  })

  it('is the content block that fills the screen when no block starts within the screen', () => {
    expect(place([80, 2000, 80], 400)).toEqual({ index: 1, above: 220 })
  })

  it('is -1 while the page header is in view, and the index of the last content block when scrolled to the end', () => {
    expect(place([80, 80], 99)).toEqual({ index: -1, above: 99 })
    expect(place([80, 80], 240)).toEqual({ index: 1, above: 60 })
  })

  it('restores a content block to the same screen offset after an earlier block grows taller', () => {
    const { index, above } = place([40, 40, 40, 40], 150)
    const grown = listOf([40, 108, 40, 40])
    const scrollTop = grown.getItemOffset(index) + above + head
    expect(grown.getItemOffset(index) + head - scrollTop).toBe(30)
  })
})
