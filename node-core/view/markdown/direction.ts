/** Text direction for blocks where `dir="auto"` fails because their children set `dir`. */

import type { Nodes } from 'mdast'
import { toString as textOf } from 'mdast-util-to-string'

const letter = /\p{L}/u
const rightToLeft = /[\p{Script=Arabic}\p{Script=Hebrew}\p{Script=Syriac}\p{Script=Thaana}\p{Script=Nko}\p{Script=Adlam}]/u

/** Uses the first letter, as browsers do. Undefined without letters. */
export function directionOf(node: Nodes): 'ltr' | 'rtl' | undefined {
  const first = letter.exec(textOf(node))?.[0]
  return first === undefined ? undefined : rightToLeft.test(first) ? 'rtl' : 'ltr'
}
