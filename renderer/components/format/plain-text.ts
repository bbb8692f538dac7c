import { stripMarkdown } from '../../../node-core/text/strip-markdown.ts'

const MAX_LENGTH = 400
/** Between $$, \[ \], \( \) or $. A display formula may be cut off. A price such as “$5 or $6” is not a formula. */
const formula = /\$\$([\s\S]+?)(?:\$\$|$)|\\\[([\s\S]+?)(?:\\\]|$)|\\\(([\s\S]+?)\\\)|\$(?! )([^$\n]*[^$\s])\$(?!\d)/g
const bullet = /^[ \t]*[-*+] /gm

/** The start of `markdown` without its syntax. A formula that needs typesetting to be read becomes `placeholder`. */
export function plainText(markdown: string, placeholder: string): string {
  const text = markdown.slice(0, MAX_LENGTH).replaceAll(formula, (_, ...groups: (string | undefined)[]) => {
    const source = groups.find((group) => group !== undefined) ?? ''
    return /[\\{]/.test(source) ? placeholder : source.trim()
  })
  return stripMarkdown({ text, marks: [] }).text.replaceAll(bullet, '• ').trim()
}
