/** Syntax highlighting. It is slow and large, so only worker threads import it. */
import { common, createLowlight } from 'lowlight'
import { attempt } from '../../contract/attempt.ts'
import { type Run, runsOf } from './runs.ts'

const lowlight = createLowlight(common)

/** Undefined if the language is not known, or its grammar throws. */
export function highlight(code: string, language: string): Run[] | undefined {
  return attempt(() => (lowlight.registered(language) ? runsOf(lowlight.highlight(language, code)) : undefined))
}
