// @ts-check
// Validates a staged app before packaging.
import { readFileSync, statSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { dirname, join, posix } from 'node:path'
import ts from 'typescript'
import { root } from '../scripts/runtime.mjs'
import { filesIn } from './stage.mjs'

/** Required files that are loaded by path, which the import check would miss. */
const entries = [
  'main/main.js',
  'main/tray/on-outlined.png',
  'main/tray/on-template.png',
  'preload/preload.cjs',
  'renderer/index.html',
  'node/child.js',
  'node/writer.js',
  'node/importer.js',
  'node/import-process.js',
  'node/search-thread.js',
  'node/model-process.js',
  'node/ort-wasm-simd-threaded.mjs',
  'node/ort-wasm-simd-threaded.wasm',
]
const forbidden =
  /\.(map|ts|tsx|test\.\w+|pem|key|p12|pfx|env|log|sqlite|db)$|(^|\/)(\.|tests?\/|fixtures\/|src\/|deps\/|coverage\/)/i
const mebibyte = 1 << 20
/** Size limit in bytes, excluding Electron. A little above the normal size, to catch accidental additions. */
const budget = 60 * mebibyte
/** The QUIC and WebRTC binaries, about 15 MiB per architecture, are pinned by the lockfile and left out of the budget. */
const peerBinary = /^node_modules\/(@node-datachannel\/|@chainsafe\/libp2p-quic-).*\.node$/
/** QUIC's loader names a binary for every platform, and loads only the one that fits. */
const quicCandidate = /^(\.\/libp2p-quic\.|@chainsafe\/libp2p-quic-)/

/**
 * Returns one message per problem.
 * @param {string} folder staged by stage.mjs
 */
export function inspectStaged(folder) {
  const files = filesIn(folder)
  const size = files.filter((path) => !peerBinary.test(path)).reduce((sum, path) => sum + statSync(join(folder, path)).size, 0)
  return [
    ...entries
      .map((path) => `out/${path}`)
      .filter((path) => !files.includes(path))
      .map((path) => `${path} is missing`),
    ...files.filter((path) => forbidden.test(path)).map((path) => `${path} must not be packed`),
    ...files
      .filter((path) => /\.[cm]?js$/.test(path) && path.startsWith('out/'))
      .flatMap((path) => inspectImports(folder, path, files)),
    ...files.filter((path) => /\.(c?js|json|html|css|txt)$/.test(path)).flatMap((path) => inspectText(folder, path)),
    ...(size > budget ? [`the app has ${(size / mebibyte).toFixed(1)} MiB, more than ${budget / mebibyte}`] : []),
  ]
}

/**
 * Imports by script text. Every system's package has the same scripts, and parsing them takes seconds.
 * @type {Map<string, string[]>}
 */
const parsed = new Map()

/**
 * The modules that a script imports or requires. It is parsed, because a tokenizer alone loses track of strings after some
 * regular expressions.
 * @param {string} path
 * @param {string} text
 */
function importsOf(path, text) {
  const known = parsed.get(text)
  if (known) return known
  /** @type {string[]} */
  const found = []
  /** @param {ts.Node} node */
  function visit(node) {
    const isCall =
      ts.isCallExpression(node) &&
      (node.expression.kind === ts.SyntaxKind.ImportKeyword ||
        (ts.isIdentifier(node.expression) && node.expression.text === 'require'))
    const name = isCall
      ? node.arguments[0]
      : (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) && node.moduleSpecifier
    if (name && ts.isStringLiteralLike(name)) found.push(name.text)
    ts.forEachChild(node, visit)
  }
  visit(
    ts.createSourceFile(path, text, { languageVersion: ts.ScriptTarget.Latest, jsDocParsingMode: ts.JSDocParsingMode.ParseNone }),
  )
  parsed.set(text, found)
  return found
}

/**
 * Checks that all main, preload and node imports are staged. The renderer is fully bundled.
 * @param {string} folder
 * @param {string} path
 * @param {readonly string[]} files
 */
function inspectImports(folder, path, files) {
  if (path.startsWith('out/renderer/')) return []
  const own = path.startsWith('out/node/') ? 'the node' : 'the app'
  return importsOf(path, readFileSync(join(folder, path), 'utf8')).flatMap((wanted) => {
    if (isBuiltin(wanted) || quicCandidate.test(wanted)) return []
    if (wanted === 'electron') return own === 'the app' ? [] : [`${path} imports electron: the node runs without it`]
    if (wanted.startsWith('.'))
      return files.includes(posix.join(dirname(path), wanted)) ? [] : [`${path} imports ${wanted}, which is not packed`]
    const name = wanted.split('/', wanted.startsWith('@') ? 2 : 1).join('/')
    return files.includes(`node_modules/${name}/package.json`) ? [] : [`${path} imports ${wanted}, which is not packed`]
  })
}

/**
 * @param {string} folder
 * @param {string} path
 */
function inspectText(folder, path) {
  const text = readFileSync(join(folder, path), 'utf8')
  return [
    ...(text.includes(root) ? [`${path} contains a path from the build machine`] : []),
    ...(/-----BEGIN [A-Z ]*PRIVATE KEY-----\s*[A-Za-z0-9+/]{40}/.test(text) ? [`${path} holds a private key`] : []),
  ]
}
