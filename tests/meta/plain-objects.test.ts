/** An object literal spread into another only saves lines, and hides its keys from the excess-property check. */
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '../..')

/** `path:line` of every spread whose operand is an object literal. */
function literalSpreads(path: string, text: string): string[] {
  if (!text.includes('...{')) return []
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true)
  const found: string[] = []
  const visit = (node: ts.Node): void => {
    if ((ts.isSpreadAssignment(node) || ts.isJsxSpreadAttribute(node)) && ts.isObjectLiteralExpression(node.expression))
      found.push(`${path}:${file.getLineAndCharacterOfPosition(node.getStart()).line + 1}`)
    ts.forEachChild(node, visit)
  }
  visit(file)
  return found
}

it('the style check flags a spread of an object literal, but not a conditional or indexed spread', () => {
  const sample = ['x = { ...{ a, b } }', 'x = { ...(a && { a }), ...{ a: {} }[key] }', 'x = <A {...{ a }} />'].join('\n')
  expect(literalSpreads('a.tsx', sample)).toEqual(['a.tsx:1', 'a.tsx:3'])
})

it('no source file spreads an object literal, as in { ...{ a, b } }', () => {
  const paths = globSync('{node-core,main,preload,renderer,resources,tests}/**/*.{ts,tsx}', { cwd: root })
  expect(paths.flatMap((path) => literalSpreads(path, readFileSync(join(root, path), 'utf8')))).toEqual([])
})
