/** The text direction of a block, for `dir`. */

import type { Nodes } from 'mdast'
import { textDirection } from '../../text/direction.ts'

/** Code and formulas say nothing about the language around them. */
const wordsOf = (node: Nodes, depth = 0): string =>
  node.type === 'text'
    ? node.value
    : 'children' in node && depth < 20
      ? node.children.map((child) => wordsOf(child, depth + 1)).join(' ')
      : ''

/** The direction of a block whose children have their own `dir`, which `dir="auto"` would skip. Undefined without letters. */
export const directionOf = (node: Nodes): 'ltr' | 'rtl' | undefined => textDirection(wordsOf(node))

export const dirFor = (node: Nodes): 'rtl' | 'auto' => (directionOf(node) === 'rtl' ? 'rtl' : 'auto')
