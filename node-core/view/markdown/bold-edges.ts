/**
 * Standard Markdown refuses bold text that ends with punctuation right before a letter, as in `**(IBS)**가`. The serializer would
 * write that letter as a character reference, which is unreadable where the text is pasted. So the punctuation leaves the bold text.
 */
import type { PhrasingContent } from 'mdast'

const isMark = (character: string): boolean => /[\s\p{P}\p{S}]/u.test(character)
const isLetter = (character: string | undefined): boolean => character !== undefined && !isMark(character)

/** Changes the text nodes in place. The same applies to a bold text's start, and to italic and struck text. */
export function withMarksOutside(nodes: PhrasingContent[]): PhrasingContent[] {
  for (const [at, node] of nodes.entries()) {
    if (node.type !== 'strong' && node.type !== 'emphasis' && node.type !== 'delete') continue
    const [before, first, last, after] = [nodes[at - 1], node.children[0], node.children.at(-1), nodes[at + 1]]
    if (before?.type === 'text' && first?.type === 'text' && isLetter(before.value.at(-1))) {
      const characters = [...first.value]
      before.value += characters.splice(0, characters.findIndex(isLetter)).join('')
      first.value = characters.join('')
    }
    if (after?.type === 'text' && last?.type === 'text' && isLetter([...after.value][0])) {
      const characters = [...last.value]
      after.value = characters.splice(characters.findLastIndex(isLetter) + 1 || characters.length).join('') + after.value
      last.value = characters.join('')
    }
  }
  return nodes
}
