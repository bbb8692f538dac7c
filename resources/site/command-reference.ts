/** Writes the list of commands, as Markdown, from their definitions. */
import type { Command } from '../../node-core/bin/cli/arguments.ts'
import { topics } from '../../node-core/bin/commands/index.ts'

function entryOf({ name, words = '', summary }: Command): string {
  const usage = `vivim ${name} ${words}`.trim()
  return `- \`${usage}\` ${summary}.\n`
}

export const commandReference = (): string =>
  topics.map(({ title, commands }) => `\n## ${title}\n\n${commands.map(entryOf).join('')}`).join('')
