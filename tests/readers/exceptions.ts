/**
 * Two rules stand above the manual. Words reach only an audience that their own writer chose. Words that were taken back reach
 * nobody new. These are all the exceptions. Add one only if no software can prevent it.
 */
import { type Level, MAY } from './state.ts'

const exceptions = {
  'file': 'A file that has left the computer cannot be recalled, and whoever holds it can pass it on.',
  'public copy': 'Anyone on the web can copy a public post while it is up, and share that text later.',
  'lost disk':
    'A restriction that was made after the backup, and that no friend was told of, existed only on the lost disk. The restored computer shows the text to its owner and their programs, and to others once the owner confirms it.',
}

/** The level of words that only an exception lets a party read. */
export const allowedBy = (_exception: keyof typeof exceptions): Level => MAY
