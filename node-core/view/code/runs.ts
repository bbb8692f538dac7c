/** Highlighted code as runs of one colour each. Pure. */
import type { ElementContent, Root } from 'hast'

/** A token span ending at UTF-16 offset `end`. An empty `kind` is plain text. */
export interface Run {
  readonly end: number
  readonly kind: string
}

/** Flattens the tree using each character's innermost class, without the `hljs-` prefix. */
export function runsOf(tree: Root): Run[] {
  const runs: Run[] = []
  let end = 0
  const walk = (nodes: readonly (Root['children'][number] | ElementContent)[], kind: string): void => {
    for (const node of nodes) {
      if (node.type === 'text') {
        end += node.value.length
        const last = runs.at(-1)
        if (last?.kind === kind) runs[runs.length - 1] = { end, kind }
        else runs.push({ end, kind })
      } else if (node.type === 'element') walk(node.children, kindOf(node.properties['className']) ?? kind)
    }
  }
  walk(tree.children, '')
  return runs
}

function kindOf(names: unknown): string | undefined {
  const first: unknown = Array.isArray(names) ? names[0] : undefined
  return typeof first === 'string' && first.startsWith('hljs-') ? first.slice('hljs-'.length) : undefined
}
