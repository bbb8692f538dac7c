/** The manual's pages that end with a list made from the source. `npm run docs` rewrites the lists. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { commandReference } from './command-reference.ts'
import { messageReference } from './message-reference.ts'
import { storageReference } from './storage-reference.ts'

/** The text above this line is written by hand. It is a link definition, which Markdown does not show. */
const MARKER = '[//]: # (Do not edit below this line. Run `npm run docs` instead.)\n'

export const generatedLists: Record<string, (checkout: string) => string | Promise<string>> = {
  'docs/reference/commands.md': commandReference,
  'docs/reference/message-types.md': messageReference,
  'docs/reference/storage.md': storageReference,
}

/** The page's text, with a list that matches the source. */
export async function withCurrentList(checkout: string, page: string): Promise<string> {
  const [introduction] = readFileSync(join(checkout, page), 'utf8').split(MARKER)
  const list = (await generatedLists[page]?.(checkout)) ?? ''
  return `${introduction?.trimEnd()}\n\n${MARKER}\n${list.trim()}\n`
}

export async function writeLists(checkout: string): Promise<void> {
  for (const page of Object.keys(generatedLists)) writeFileSync(join(checkout, page), await withCurrentList(checkout, page))
}
