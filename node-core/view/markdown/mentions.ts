/** Mentions and tags in a comment or a reply. Mentions stay text unless the app provides `MentionLink`. */
import type { Nodes, RootContent } from 'mdast'
import { toString as textOf } from 'mdast-util-to-string'
import { createContext, Fragment, createElement as h, type ReactNode, use } from 'react'
import { foldTag, splitText } from '../../contract/social/post-text.ts'

/** Renders `name` or `name@host`. */
export const MentionLink = createContext((name: string): ReactNode => `@${name}`)

const Mention = ({ name }: { name: string }): ReactNode => use(MentionLink)(name)

/** Links the mentions in `text`, and its tags if `hashtags` gives the start of their URL. `rest` renders what is between them. */
export function withNames(text: string, hashtags: string | undefined, rest: (text: string) => ReactNode): ReactNode {
  const nodes: ReactNode[] = []
  let plain = ''
  for (const { kind, text: written } of splitText(text)) {
    const href = kind === 'tag' && hashtags && hashtags + encodeURIComponent(foldTag(written))
    if (href || kind === 'mention') {
      nodes.push(rest(plain), href ? h('a', { href, rel: 'tag' }, written) : h(Mention, { name: written.slice(1) }))
      plain = ''
    } else plain += written
  }
  return [...nodes, rest(plain)].map((node, key) => h(Fragment, { key }, node))
}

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
