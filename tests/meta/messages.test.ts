/**
 * The page's catalogues: no word is missing, none is left over, and every language says the same. Ids that do not
 * exist are no concern here: the compiler refuses them.
 */
import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { createIntl, type MessageFormatElement } from 'react-intl'
import ts from 'typescript'
import { describe, expect, it } from 'vitest'
import { catalogue } from '../../node-core/contract/errors.ts'
import { importReasons } from '../../node-core/contract/library/import-reasons.ts'
import { languages } from '../../renderer/app/language/languages.ts'
import { pseudo } from '../../renderer/app/language/pseudo.ts'
import { loadMessages } from '../../renderer/messages/index.ts'

const root = join(import.meta.dirname, '../..')
const english: Readonly<Record<string, string>> = await loadMessages('en')
const parser = createIntl({ locale: 'en', messages: {} }).formatters
/** Throws where the message is not well formed. */
const parse = (message: string, locale: string) => parser.getMessageFormat(message, locale).getAst()

/** The parser's numbers for what a message is made of. */
const kind = { argument: 1, number: 2, date: 3, time: 4, select: 5, plural: 6, tag: 8 } as const

/** The values that a message needs: typed arguments, the choices of a select, and tags. */
function needsOf(message: string, locale: string): string[] {
  const needs = new Set<string>()
  const visit = (elements: readonly MessageFormatElement[]) => {
    for (const element of elements) {
      if (element.type === kind.select) needs.add(`${element.value}: one of ${Object.keys(element.options).sort().join(' ')}`)
      else if (element.type === kind.plural) needs.add(`${element.value}: ${element.pluralType}`)
      else if (element.type === kind.tag) needs.add(`<${element.value}>`)
      else if (element.type === kind.argument) needs.add(element.value)
      else if (element.type === kind.number || element.type === kind.date || element.type === kind.time)
        needs.add(`${element.value}: formatted`)
      if (element.type === kind.select || element.type === kind.plural)
        for (const option of Object.values(element.options)) visit(option.value)
      if (element.type === kind.tag) visit(element.children)
    }
  }
  visit(parse(message, locale))
  return [...needs].sort()
}

/** Numbers that a message with a plural says nothing of its own for, where the language would. */
function unsaid(message: string, locale: string): string[] {
  const missing = new Set<string>()
  const visit = (elements: readonly MessageFormatElement[]) => {
    for (const element of elements) {
      if (element.type === kind.plural) {
        const own = Object.keys(element.options).filter((option) => !option.startsWith('=') && option !== 'other')
        // Where nothing is inflected there is nothing to miss.
        if (own.length === 0) continue
        const rules = parser.getPluralRules(locale, { type: element.pluralType ?? 'cardinal' })
        for (let number = 0; number <= 120; number++) {
          const category = rules.select(number)
          if (!(`=${number}` in element.options) && !(category in element.options)) missing.add(category)
        }
      }
      if (element.type === kind.select || element.type === kind.plural)
        for (const option of Object.values(element.options)) visit(option.value)
      if (element.type === kind.tag) visit(element.children)
    }
  }
  visit(parse(message, locale))
  return [...missing]
}

/** Strings of the page's code, and patterns of those that are put together. */
function usedInCode(): { exact: Set<string>; patterns: RegExp[] } {
  const exact = new Set<string>()
  const patterns: RegExp[] = []
  const files = globSync(['renderer/**/*.{ts,tsx}', 'node-core/{view,render,social/links,social/sharing/outside}/**/*.ts'], {
    cwd: root,
  }).filter((path) => !/\.test\.|[\\/]messages[\\/]/.test(path))
  for (const path of files) {
    const source = ts.createSourceFile(path, readFileSync(join(root, path), 'utf8'), ts.ScriptTarget.Latest)
    const visit = (node: ts.Node): void => {
      if (ts.isStringLiteralLike(node)) exact.add(node.text)
      // Only what begins with a screen’s name: anything else would match everything.
      else if (ts.isTemplateExpression(node) && /^[a-z]+\./.test(node.head.text)) {
        const parts = [node.head.text, ...node.templateSpans.map((span) => span.literal.text)]
        patterns.push(new RegExp(`^${parts.map((part) => part.replaceAll('.', '\\.')).join('.+')}$`))
      }
      ts.forEachChild(node, visit)
    }
    visit(source)
  }
  return { exact, patterns }
}

describe('the UI translation files', () => {
  it('define each key once, in sorted order, in the file named after the key’s prefix', () => {
    const seen = new Map<string, string>()
    for (const path of globSync('renderer/messages/*/*.json', { cwd: root })) {
      const keys = Object.keys(JSON.parse(readFileSync(join(root, path), 'utf8')))
      expect(keys, path).toEqual([...keys].sort())
      const screen = basename(path, '.json')
      const prefixes = new Set(keys.map((key) => key.split('.')[0]))
      expect(
        [...prefixes].filter((prefix) => prefix !== screen && `${prefix}s` !== screen),
        path,
      ).toEqual([])
      const language = path.split(/[\\/]/).at(-2)
      for (const key of keys) {
        expect(seen.get(`${language} ${key}`), key).toBeUndefined()
        seen.set(`${language} ${key}`, path)
      }
    }
  })

  it('contain no unused message', () => {
    const { exact, patterns } = usedInCode()
    // `useText` picks a message with this prefix in place of the one without.
    const ids = Object.keys(english).map((id) => id.replace(/^server\.instead\./, ''))
    const isUsed = (id) => exact.has(id) || patterns.some((pattern) => pattern.test(id))
    // So does `usePlaceText` with this second part.
    const unused = ids.filter((id) => !isUsed(id) && !isUsed(id.replace(/^(\w+)\.hosted\./, '$1.')))
    expect(unused).toEqual([])
  })

  it('have a message for every API error code, and none for an unknown code', () => {
    const output = Object.keys(english).filter((id) => id.startsWith('error.'))
    expect(output.sort()).toEqual(
      Object.keys(catalogue)
        .map((code) => `error.${code}`)
        .sort(),
    )
  })

  it('have an English message with the same parameters for every import error reason, and none for an unknown reason', () => {
    const prefix = 'imports.reason.'
    const output = Object.keys(english).filter((id) => id.startsWith(prefix))
    expect(output.sort()).toEqual(
      Object.keys(importReasons)
        .map((code) => prefix + code)
        .sort(),
    )
    for (const [code, sentence] of Object.entries(importReasons))
      expect(needsOf(english[prefix + code] ?? '', 'en'), code).toEqual(needsOf(sentence, 'en'))
  })

  it.each(languages)('have every English key, with the same placeholders, in the language %s', async (language) => {
    const messages: Readonly<Record<string, string>> = await loadMessages(language)
    expect(Object.keys(messages).sort()).toEqual(Object.keys(english).sort())
    const wrong = Object.entries(messages).filter(
      ([id, message]) =>
        message.trim() === '' ||
        needsOf(message, language).join() !== needsOf(english[id] ?? '', 'en').join() ||
        unsaid(message, language).length > 0,
    )
    expect(wrong).toEqual([])
  })

  it('have the same placeholders in each English message before and after pseudo-localization', () => {
    for (const [id, message] of Object.entries(english))
      expect(needsOf(pseudo(message), 'en'), id).toEqual(needsOf(message, 'en'))
  })
})
