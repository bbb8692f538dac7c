/** The parser's extension for the formulas and addresses that `mask.ts` found. */

import type { Extension as TreeExtension } from 'mdast-util-from-markdown'
import type {} from 'mdast-util-math'
import type { math } from 'micromark-extension-math'
import { targetOf } from '../../text/links.ts'
import { FILLER, FIRST_NUMBER, PIECE, type Piece } from './mask.ts'

type Syntax = ReturnType<typeof math>
type Construct = Extract<NonNullable<Syntax['text']>[string], { tokenize: unknown }>
type State = ReturnType<Construct['tokenize']> & {}

const piece: Construct = {
  name: 'piece',
  tokenize(effects, ok) {
    let length = 0
    const next: State = (code) => {
      if (length === 0) effects.enter('mathText')
      if (length++ < 2 || code === FILLER) {
        effects.consume(code)
        return next
      }
      effects.exit('mathText')
      return ok(code)
    }
    return next
  },
}

export const pieceSyntax: Syntax = { text: { [PIECE]: piece } }

export const piecesToTree = (pieces: readonly Piece[]): TreeExtension => ({
  enter: {
    mathText(token) {
      const { kind, content = '' } = pieces[this.sliceSerialize(token).charCodeAt(1) - FIRST_NUMBER] ?? {}
      const text = { type: 'text', value: content, position: { start: { ...token.start }, end: { ...token.end } } } as const
      if (kind !== 'address')
        this.enter({ type: 'inlineMath', value: content.trim(), data: { display: kind === 'display' } }, token)
      else if (this.stack.some(({ type }) => type === 'link')) this.enter({ type: 'text', value: content }, token)
      else this.enter({ type: 'link', url: targetOf(content), children: [text] }, token)
    },
  },
  exit: {
    mathText(token) {
      this.exit(token)
    },
  },
})
