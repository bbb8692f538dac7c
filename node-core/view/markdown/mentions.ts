/** Mentions in a comment or a reply. They stay text unless the app provides `MentionLink`. */
import type { Nodes, RootContent } from 'mdast'
import { toString as textOf } from 'mdast-util-to-string'
import { createContext, Fragment, createElement as h, type ReactNode, use } from 'react'
import { splitAtMentions } from '../../contract/social/post-text.ts'

/** Renders `name` or `name@host`. */
export const MentionLink = createContext((name: string): ReactNode => `@${name}`)

const Mention = ({ name }: { name: string }): ReactNode => use(MentionLink)(name)

export const withMentions = (text: string, rest: (piece: string) => ReactNode = (piece) => piece): ReactNode =>
  splitAtMentions(text).map((piece, key) =>
    key % 2 === 0 ? h(Fragment, { key }, rest(piece)) : h(Mention, { key, name: piece }),
  )

/** The parser reads `@name@host` as an @ and an email link. This makes them one text again. */
export function joinAddresses(children: readonly RootContent[]): Nodes[] {
  const joined: Nodes[] = []
  for (const node of children) {
    const last = joined.at(-1)
    const isEmail = node.type === 'link' && node.url === `mailto:${textOf(node)}`
    if (last?.type === 'text' && (node.type === 'text' || (isEmail && last.value.endsWith('@'))))
      joined[joined.length - 1] = { ...last, value: last.value + textOf(node) }
    else joined.push(node)
  }
  return joined
}
