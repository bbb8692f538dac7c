/** Builds the text of the recovery phrase dialog. */
import type { Words } from '../messages/index.ts'

/** Fits the narrowest dialog, which would otherwise wrap between a number and its word. */
const perLine = 2
/** Keeps the English words in order in right-to-left locales. */
const leftToRight = '\u200e'

/** Words are numbered because screen readers do not convey layout. */
export function phraseDialog(say: Words, phrase: string): { message: string; detail: string; buttons: string[] } {
  const numbered = phrase.split(' ').map((word, index) => `${index + 1}. ${word}`)
  const lines = Array.from(
    { length: Math.ceil(numbered.length / perLine) },
    (_, line) => leftToRight + numbered.slice(line * perLine, (line + 1) * perLine).join('   '),
  )
  return {
    message: say('phrase.title'),
    detail: [say('phrase.text'), '', ...lines].join('\n'),
    buttons: [say('phrase.close'), say('phrase.sheet'), say('phrase.sheet.print')],
  }
}
