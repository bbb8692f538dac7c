import type { Snippet } from '../../components/format/strip-markdown.ts'

/** A post's indexed text starts with its title, which a result already shows. A title that matched stays, set off by a dot. */
export function withoutTitle(snippet: Snippet, title: string | null): Snippet {
  const { text, marks } = snippet
  const gap = title && text.startsWith(title) ? /^\s+/.exec(text.slice(title.length))?.[0] : undefined
  if (!title || !gap) return snippet
  const end = title.length + gap.length
  const lead = marks.some(([from]) => from < end) ? `${title} · ` : ''
  const moved = (at: number): number => (at < end ? at : at - end + lead.length)
  return { text: lead + text.slice(end), marks: marks.map(([from, to]) => [moved(from), moved(to)] as const) }
}
