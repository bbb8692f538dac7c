/** Finds the store's SQL statements in the source, with their constants and the results of their helpers filled in. */
import { globSync, readFileSync } from 'node:fs'
import ts from 'typescript'

export interface SourceStatement {
  /** Below `node-core`. */
  readonly file: string
  readonly sql: string
}
/** Stands for a part of a statement that is only known when it runs. */
export const UNKNOWN = '§'

/** Importers read other programs' SQLite files, and a relay has a store of its own. */
const exclude = [
  '**/*.test.ts',
  '**/*.fixture.ts',
  '**/formats/**',
  '**/imports/reading/database.ts',
  '**/session-count.ts',
  '**/network/relay/store.ts',
]
const MAX_VARIANTS = 16
const MAX_DEPTH = 12

type Arguments = ReadonlyMap<ts.Node, string[]>
type Declaration = ts.VariableDeclaration | ts.ParameterDeclaration | ts.BindingElement

function descendants(node: ts.Node, found: ts.Node[] = []): ts.Node[] {
  found.push(node)
  node.forEachChild((child) => void descendants(child, found))
  return found
}

function declaredIn(scope: ts.Node): readonly Declaration[] {
  if (ts.isFunctionLike(scope)) return scope.parameters
  if (!ts.isBlock(scope) && !ts.isSourceFile(scope)) return []
  return scope.statements
    .filter(ts.isVariableStatement)
    .flatMap(({ declarationList }) => declarationList.declarations)
    .flatMap((one): Declaration[] => (ts.isArrayBindingPattern(one.name) ? one.name.elements.filter(ts.isBindingElement) : [one]))
}

export function sourceStatements(): SourceStatement[] {
  const files = globSync('node-core/{app,assistants,base,account,library,social,operations,log,network}/**/*.ts', { exclude })
    .map((path) => [path.replaceAll('\\', '/'), readFileSync(path, 'utf8')] as const)
    .filter(([, text]) => /\b(SELECT|INSERT|UPDATE|DELETE|WHERE|AND|TABLE)\b/.test(text))
    .map(([path, text]) => ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true))
  const exported = files.flatMap(declaredIn).filter((one) => ts.getCombinedModifierFlags(one) & ts.ModifierFlags.Export)
  const nodes = files.flatMap((file) => descendants(file))
  const identifiers = Map.groupBy(nodes.filter(ts.isIdentifier), ({ text }) => text)

  function declarationOf(use: ts.Identifier): Declaration | undefined {
    const isIt = ({ name }: Declaration): boolean => ts.isIdentifier(name) && name.text === use.text
    for (let scope: ts.Node = use; scope; scope = scope.parent) {
      const found = declaredIn(scope).find(isIt)
      if (found) return found
    }
    return exported.find(isIt)
  }

  /** The arguments that calls in the same file pass for a function's parameter. */
  function argumentsFor(parameter: ts.ParameterDeclaration): ts.Expression[] {
    const owner = parameter.parent
    return (identifiers.get(ts.getNameOfDeclaration(owner)?.getText() ?? '') ?? []).flatMap((use) =>
      use.getSourceFile() === owner.getSourceFile() && ts.isCallExpression(use.parent) && use.parent.expression === use
        ? (use.parent.arguments[owner.parameters.indexOf(parameter)] ?? parameter.initializer ?? [])
        : [],
    )
  }

  /** The texts that an expression can have. Of an array, they are those of its element at `index`. */
  function textsOf(node: ts.Node | undefined, given: Arguments = new Map(), depth = 0, index = -1): string[] {
    const of = (part: ts.Node | undefined, known = given, at = index): string[] => textsOf(part, known, depth + 1, at)
    if (!node || depth > MAX_DEPTH) return [UNKNOWN]
    if (ts.isStringLiteralLike(node) || ts.isNumericLiteral(node)) return [node.text]
    if (ts.isArrayLiteralExpression(node)) return of(node.elements[index], given, -1)
    if (ts.isParenthesizedExpression(node)) return of(node.expression)
    if (ts.isConditionalExpression(node)) return [...of(node.whenTrue), ...of(node.whenFalse)]
    if (ts.isTemplateExpression(node))
      return node.templateSpans.reduce(
        (starts, { expression, literal }) =>
          [...new Set(of(expression))]
            .flatMap((part) => starts.map((start) => start + part + literal.text))
            .slice(0, MAX_VARIANTS),
        [node.head.text],
      )
    if (ts.isCallExpression(node) && ts.isIdentifier(node.expression)) {
      const helper = declarationOf(node.expression)?.initializer
      if (helper && ts.isArrowFunction(helper))
        return of(helper.body, new Map(helper.parameters.map((one, n) => [one, of(node.arguments[n] ?? one.initializer)])))
    }
    const declaration = ts.isIdentifier(node) ? declarationOf(node) : undefined
    if (declaration && ts.isBindingElement(declaration))
      return of(declaration.parent.parent.initializer, given, declaration.parent.elements.indexOf(declaration))
    if (!declaration || !ts.isParameter(declaration)) return of(declaration?.initializer)
    const texts = given.get(declaration) ?? argumentsFor(declaration).flatMap((one) => of(one))
    return texts.length > 0 ? texts : [UNKNOWN]
  }

  /** Whether a constant is used only inside other statements. */
  function isFragment({ parent }: ts.Node): boolean {
    if (!ts.isVariableDeclaration(parent)) return false
    const uses = (identifiers.get(parent.name.getText()) ?? []).filter(
      (use) => use !== parent.name && !ts.isImportSpecifier(use.parent) && declarationOf(use) === parent,
    )
    return uses.length > 0 && uses.every((use) => ts.isTemplateSpan(use.parent))
  }

  return nodes
    .filter((node) => ts.isStringLiteralLike(node) || ts.isTemplateExpression(node))
    .flatMap((node) =>
      textsOf(node)
        .map((text) => text.replaceAll(/--.*/g, '').replaceAll(/\s+/g, ' ').trim())
        // The columns that are given to `selectEach`.
        .map((text) => (/^\(SELECT .*\bv\.name\b/.test(text) ? `SELECT ${text} FROM (VALUES (?::bytea), (NULL)) v (name)` : text))
        // The shared end of several statements.
        .map((text) => text.replace(/^FROM /, 'SELECT 1 FROM '))
        // Only migrations have semicolons.
        .filter((sql) => /^(SELECT|INSERT|UPDATE|DELETE|WITH) [^;]*$/.test(sql) && !isFragment(node))
        .map((sql) => ({ file: node.getSourceFile().fileName.replace('node-core/', ''), sql })),
    )
}
