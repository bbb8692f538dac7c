import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { Message } from '../../../contract/content.ts'
import { wordsOf } from '../../../contract/library/import-reasons.ts'
import { orderTree, type TreeNode } from './tree.ts'

const message = (id: string): Message => ({ id, parent: null, role: 'user', parts: [] })
const node = (id: string, parent: string | null, children?: string[], empty = false): TreeNode => ({
  id,
  parent,
  message: empty ? null : message(id),
  ...(children ? { children } : {}),
})
const shown = (nodes: TreeNode[], current?: string) => {
  const tree = orderTree(nodes, current)
  return 'reason' in tree ? wordsOf(tree.reason) : tree.messages.map(({ id, parent }) => `${parent ?? ''}>${id}`).join(' ')
}

describe('ordering a message tree', () => {
  it('keeps the existing order when every parent already comes before its children', () => {
    expect(shown([node('a', null), node('b', 'a'), node('c', 'a'), node('d', 'b')])).toBe('>a a>b a>c b>d')
  })
  it('puts each parent before its children, and siblings in the order of their parent’s list of children', () => {
    expect(shown([node('d', 'b'), node('c', 'a'), node('b', 'a'), node('a', null, ['b', 'c'])])).toBe('>a a>b b>d a>c')
  })
  it('attaches a node’s children to their grandparent when the node has no message', () => {
    const nodes = [node('r', null, ['a'], true), node('a', 'r'), node('e', 'a', [], true), node('b', 'e')]
    expect(shown(nodes)).toBe('>a a>b')
    expect(orderTree(nodes, 'e')).toMatchObject({ current: 'a' })
    expect(orderTree(nodes, 'r')).toMatchObject({ current: undefined })
  })
  it('treats a node whose parent is missing as a root', () => {
    expect(shown([node('a', 'gone'), node('b', 'a')])).toBe('>a a>b')
  })
  it('makes message A the parent of message B when B names no parent and A lists B as a child', () => {
    expect(shown([node('a', null, ['b']), node('b', null)])).toBe('>a a>b')
    expect(shown([node('a', null), node('b', 'a', ['a'])])).toBe('>a a>b')
  })
  it('returns an error that names a message when the parent links form a cycle', () => {
    expect(shown([node('a', null), node('b', 'c'), node('c', 'b')])).toMatch(/cycle \(at b\)/)
    expect(shown([node('a', 'a')])).toMatch(/cycle/)
  })
  it('returns every message exactly once and after its parent, for random trees in random order', async () => {
    const seed = 20261104
    await fc.assert(
      fc.property(fc.array(fc.nat(), { maxLength: 40 }), fc.iterator(fc.nat(), { minLength: Infinity }), (parents, shuffle) => {
        const nodes = parents.map((pick, index) =>
          node(String(index), index === 0 || pick % 7 === 0 ? null : String(pick % index)),
        )
        const expected = new Map(nodes.map(({ id, parent }) => [id, parent]))
        for (let i = nodes.length - 1; i > 0; i--) {
          const j = (shuffle.next().value ?? 0) % (i + 1)
          const [a, b] = [nodes[i], nodes[j]]
          if (a && b) [nodes[i], nodes[j]] = [b, a]
        }
        const tree = orderTree(nodes)
        if ('reason' in tree) throw new Error(wordsOf(tree.reason))
        const seen = new Set<string>()
        for (const { id, parent } of tree.messages) {
          expect(parent).toBe(expected.get(id))
          if (parent !== null) expect(seen.has(parent)).toBe(true)
          seen.add(id)
        }
        expect(seen.size).toBe(parents.length)
      }),
      { seed, numRuns: 200 },
    )
  })
  it('returns all messages of a chain 200,000 deep without a stack overflow', () => {
    const nodes = Array.from({ length: 200_000 }, (_, index) =>
      node(String(index), index === 0 ? null : String(index - 1)),
    ).reverse()
    const tree = orderTree(nodes)
    expect('messages' in tree && tree.messages.length).toBe(200_000)
  })
})
