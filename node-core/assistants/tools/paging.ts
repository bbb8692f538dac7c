/** Cuts a list of texts into the pages that the reading tools return. */
import { type AssistantText, fromChecked } from '../../library/redaction/index.ts'

const PAGE_CHARACTERS = 24_000

/** An index into the list, and an offset into that text. */
export type Position = readonly [index: number, offset: number]

/** `textOf` gives undefined for an element that is left out. `next` is undefined after the last page. */
export function pageOfTexts<Element>(
  elements: readonly Element[],
  textOf: (element: Element, index: number) => AssistantText | undefined,
  [first, offset]: Position,
  maxItems: number,
): { items: { element: Element; index: number; text: AssistantText }[]; next: Position | undefined } {
  const items: { element: Element; index: number; text: AssistantText }[] = []
  let room = PAGE_CHARACTERS
  for (let index = first; index < elements.length; index++) {
    const element = elements[index]
    const whole = element && textOf(element, index)
    if (!element || whole === undefined) continue
    if (room < 2 || items.length === maxItems) return { items, next: [index, 0] }
    const skip = index === first ? offset : 0
    const text = fromChecked(whole, (all) => all.slice(skip, skip + room).replace(/(?<=.)\p{Surrogate}$/su, ''))
    items.push({ element, index, text })
    room -= text.length
    if (skip + text.length < whole.length) return { items, next: [index, skip + text.length] }
  }
  return { items, next: undefined }
}
