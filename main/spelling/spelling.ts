/** Languages that what is written is checked in. Their words come from outside, so that there is none before a person chose it. */
import { readFileSync } from 'node:fs'
import { app, type Session } from 'electron'
import { shellMethods } from '../../node-core/contract/shell.ts'
import type { ShellHandlers } from '../shell/dispatch.ts'
import { writeSmallFile } from '../small-file.ts'

/** Electron loads the words of the system's language for every session, also where no page is checked: here it does not. */
export function disableDictionaryDownloads(): void {
  app.on('session-created', (session) => session.setSpellCheckerLanguages([]))
}

/** Checks in `session` what a person chose, which is kept in `file`. A Mac's system does all of it by itself. */
export function createSpelling(file: string, session: Session): Pick<ShellHandlers, 'spelling.get' | 'spelling.set'> {
  const available = process.platform === 'darwin' ? [] : session.availableSpellCheckerLanguages
  let languages: string[] = []
  const check = (wanted: readonly string[]) => {
    languages = wanted.filter((one) => available.includes(one))
    session.setSpellCheckerLanguages(languages)
  }
  try {
    check(shellMethods['spelling.set'].input.parse(JSON.parse(readFileSync(file, 'utf8'))).languages)
  } catch {
    // The first run, or a damaged file: nothing is checked, and nothing loaded.
  }
  const state = () => ({ languages, available })
  return {
    'spelling.get': state,
    'spelling.set': (wanted) => {
      check(wanted.languages)
      writeSmallFile(file, JSON.stringify({ languages }))
      return state()
    },
  }
}
